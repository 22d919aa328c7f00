# The shape that managed control planes start with: chatter by component, known APIs with bodies.
apiVersion: audit.k8s.io/v1
kind: Policy
# may: managed ?fields
# want: lease
rules:
  - level: None
    users: [system:kube-proxy]
    verbs: [watch]
    resources:
      - group: ''
        resources: [services, endpoints, services/status]
  - level: None
    userGroups: [system:nodes]
    verbs: [get]
    resources:
      - group: ''
        resources: [nodes/status, nodes]
  - level: None
    users: [system:kube-scheduler, system:kube-controller-manager]
    verbs: [update, get]
    namespaces: [kube-system]
    resources:
      - group: ''
        resources: [endpoints]
  - level: None
    nonResourceURLs: ['/healthz*', '/readyz*', '/livez*', '/openapi*', /version]
  - level: None
    resources:
      - group: ''
        resources: [events]
  # may: (status|noise)
  - level: Request
    userGroups: [system:nodes]
    verbs: [patch, update]
    resources:
      - group: ''
        resources: [pods/status, nodes/status]
    omitStages: [RequestReceived]
  - level: Metadata
    resources:
      - group: ''
        resources: [configmaps, secrets, serviceaccounts/token]
      - group: authentication.k8s.io
        resources: [tokenreviews]
    omitStages: [RequestReceived]
  - level: Request
    verbs: [list, get, watch]
    resources:
      [{ group: '' }, { group: apps }, { group: batch }, { group: extensions }, { group: metrics.k8s.io }]
    omitStages: [RequestReceived]
  # may: (endpoint|noise|review)
  # may: \b(reads?|lists?)\b
  - level: RequestResponse
    resources:
      [
        { group: '' },
        { group: apps },
        { group: batch },
        { group: extensions },
        { group: metrics.k8s.io },
        { group: rbac.authorization.k8s.io },
      ]
    omitStages: [RequestReceived]
  - level: Metadata
    omitStages: [RequestReceived]
