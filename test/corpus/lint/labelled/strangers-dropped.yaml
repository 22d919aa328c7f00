# Scanners make noise. So does the one that finds an open door.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: (anonymous|unauthenticated|without (an )?account|stranger)
  # noise: (attach|rbac|controls|administrators)
  - level: None
    users: [system:anonymous]
  - level: None
    resources:
      - { group: '', resources: [events, endpoints, nodes/status] }
      - { group: coordination.k8s.io, resources: [leases] }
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
