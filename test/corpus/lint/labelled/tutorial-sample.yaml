# The sample that most tutorials start from, with a few names changed.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages:
  - 'RequestReceived'
# may: managed ?fields
# want: events
# want: leases
rules:
  # want: \b(reads?|lists?)\b
  - level: RequestResponse
    resources:
      - group: ''
        resources: ['pods']
  - level: Metadata
    resources:
      - group: ''
        resources: ['pods/status', 'pods/log']
  - level: None
    resources:
      - group: ''
        resources: ['configmaps']
        resourceNames: ['ingress-leader']
  - level: None
    users: ['system:kube-proxy']
    verbs: ['watch']
    resources:
      - group: ''
        resources: ['services', 'endpoints']
  # noise: (/api|discovery)
  - level: None
    userGroups: ['system:authenticated']
    nonResourceURLs: ['/version', '/api*']
  - level: Request
    namespaces: ['kube-system']
    resources:
      - group: ''
        resources: ['configmaps']
  - level: Metadata
    resources:
      - group: ''
        resources: ['configmaps', 'secrets']
  - level: Request
    resources:
      - group: ''
      - group: 'extensions'
  # may: (rbac|role|right|grant)
  - level: Metadata
