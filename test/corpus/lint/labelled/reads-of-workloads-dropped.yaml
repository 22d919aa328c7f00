# Good: reads go, but only after shells, secrets and tokens are taken.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Metadata
    resources:
      - group: ''
        resources:
          - secrets
          - serviceaccounts/token
          - pods/attach
          - pods/exec
          - pods/log
          - pods/portforward
          - pods/proxy
          - services/proxy
          - nodes/proxy
  # may: 401
  - level: None
    verbs: [get, list, watch]
    resources:
      - group: ''
      - group: apps
      - group: batch
  - level: None
    resources:
      - group: coordination.k8s.io
      - group: events.k8s.io
      - group: discovery.k8s.io
      - group: ''
        resources: [events, endpoints, nodes/status]
  - level: None
    nonResourceURLs: ['/livez*', '/readyz*', '/healthz*', '/openapi*', /version]
  - level: None
    users: [system:kube-scheduler, system:kube-controller-manager]
    verbs: [create]
    resources: [{ group: authentication.k8s.io }, { group: authorization.k8s.io }]
  - level: Request
    verbs: [create, update, patch]
    resources: [{ group: rbac.authorization.k8s.io }]
  - level: Metadata
