# Good: all of it at Metadata, bodies of what grants rights, no chatter.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    resources:
      - group: coordination.k8s.io
        resources: [leases]
      - group: ''
        resources: [endpoints, events, nodes/status]
      - group: discovery.k8s.io
      - group: events.k8s.io
  - level: None
    nonResourceURLs: ['/livez*', '/readyz*', '/healthz*', '/openapi*', /version]
  - level: None
    users: [system:kube-controller-manager, system:kube-scheduler]
    verbs: [create]
    resources:
      - group: authorization.k8s.io
      - group: authentication.k8s.io
  - level: Request
    verbs: [create, update, patch]
    resources:
      - group: rbac.authorization.k8s.io
  - level: Metadata
