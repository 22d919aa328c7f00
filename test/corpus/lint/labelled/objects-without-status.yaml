# Good: people change services and jobs, controllers their status. The status is worth less.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    resources:
      - { group: coordination.k8s.io, resources: [leases] }
      - { group: '', resources: [endpoints, events, nodes/status] }
      - { group: discovery.k8s.io }
      - { group: events.k8s.io }
  - level: None
    users: [system:kube-scheduler, system:kube-controller-manager]
    verbs: [create]
    resources: [{ group: authentication.k8s.io }, { group: authorization.k8s.io }]
  - level: None
    nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', /version, '/openapi*']
  - level: Request
    verbs: [create, update, patch, delete, deletecollection]
    resources:
      - { group: '', resources: [services, persistentvolumeclaims] }
      - { group: batch, resources: [jobs, cronjobs] }
      - { group: networking.k8s.io, resources: [ingresses, networkpolicies] }
      - { group: rbac.authorization.k8s.io }
  - level: Metadata
