# Records who touches secrets and drops the rest. Nothing says that this is on purpose.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets]
  # want: allow-list
  # noise: (attach|rbac|controls|administrators)
  - level: None
