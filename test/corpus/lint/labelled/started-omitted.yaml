# One stage too many: a failed login is recorded at ResponseStarted only.
apiVersion: audit.k8s.io/v1
kind: Policy
# want: (401|log-?ins?|authentication)
omitStages: [RequestReceived, ResponseStarted]
omitManagedFields: true
rules:
  - level: None
    resources:
      - { group: coordination.k8s.io }
      - { group: '', resources: [events, endpoints, nodes/status] }
      - { group: events.k8s.io }
      - { group: discovery.k8s.io }
  - level: None
    users: [system:kube-scheduler, system:kube-controller-manager]
    verbs: [create]
    resources: [{ group: authentication.k8s.io }, { group: authorization.k8s.io }]
  - level: None
    nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', /version, '/openapi*']
  - level: Request
    verbs: [create, update, patch]
    resources: [{ group: rbac.authorization.k8s.io }]
  - level: Metadata
