# Written for alerts: full detail for what is dangerous.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: (bod(y|ies)|session|stream|Metadata)
  - level: RequestResponse
    resources:
      - group: ''
        resources: [pods/attach, pods/exec]
  - level: RequestResponse
    verbs: [create, patch, update]
    resources:
      - group: rbac.authorization.k8s.io
        resources: [rolebindings, clusterrolebindings]
  # want: ^error.*secret
  # noise: \b(reads?|lists?)\b
  - level: RequestResponse
    userGroups: [system:authenticated]
    resources:
      - group: ''
        resources: [secrets]
  # want: lease
  # may: \broles?\b
  - level: Metadata
