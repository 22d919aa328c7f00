# "Watches are for controllers." A watch on secrets returns them all.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: \bsecrets?\b
  - level: None
    verbs: [watch]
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
    verbs: [create, update, patch, delete]
    resources: [{ group: rbac.authorization.k8s.io }]
  - level: Metadata
