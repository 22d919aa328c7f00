# Good: the same kind of policy, linted as what it is.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets, serviceaccounts/token]
  - level: None
