# Good: kube-proxy can only look at services and nodes; a load balancer asks for health.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    users: [system:kube-proxy]
  - level: None
    users: [system:anonymous]
    nonResourceURLs: ['/healthz*', '/livez*', '/readyz*']
  - level: None
    nonResourceURLs: ['/openapi*', /version]
  - level: None
    users: [system:kube-scheduler, system:kube-controller-manager]
    verbs: [create]
    resources: [{ group: authentication.k8s.io }, { group: authorization.k8s.io }]
  - level: None
    resources:
      - { group: '', resources: [events, endpoints, nodes/status] }
      - { group: coordination.k8s.io }
      - { group: discovery.k8s.io }
      - { group: events.k8s.io }
  - level: Request
    verbs: [create, update, patch]
    resources: [{ group: rbac.authorization.k8s.io }]
  - level: Metadata
