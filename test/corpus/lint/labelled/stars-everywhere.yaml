# Written like a Role: stars, methods and an API version.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: (wildcard|pattern|prefix|group|leave)
  - level: None
    users: ['system:serviceaccount:kube-system:*']
    verbs: [get]
    resources: [{ group: '', resources: [configmaps] }]
  # want: (wildcard|leave|remove)
  - level: Request
    verbs: ['*']
    resources: [{ group: rbac.authorization.k8s.io }]
  # want: \bcreate\b
  - level: Request
    verbs: [POST]
    resources: [{ group: apps, resources: [deployments] }]
  # want: \bapps\b(?!/v1)
  - level: Request
    resources: [{ group: v1, resources: [deployments] }]
  # may: (rbac|role|right|grant)
  # want: lease
  - level: Metadata
