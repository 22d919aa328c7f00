# Good: the STIG wants exactly this.
# profile: stig
# may: (flag|--audit-log|max-?age)
apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  # may: secret
  - level: RequestResponse
