# The policy that most installers write.
# may: RequestReceived|two events|twice
apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  # want: lease
  # may: (rbac|role|right|grant)
  - level: Metadata
