# An exam's solution. Kubelets fetch a token for every pod, and the answer holds it.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets]
  # want: ^error.*token
  # may: \b(reads?|lists?)\b
  # may: (noise|lease)
  - level: RequestResponse
    userGroups: [system:nodes]
  # want: allow-list
  # noise: (attach|rbac|controls|administrators)
  - level: None
