# Good: chatter by its sender, where others who do the same are worth a line.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    userGroups: [system:nodes]
    verbs: [get, update, patch, create]
    resources:
      - { group: '', resources: [nodes, nodes/status, pods/status, events] }
      - { group: events.k8s.io, resources: [events] }
      - { group: coordination.k8s.io, resources: [leases] }
      - { group: authentication.k8s.io, resources: [tokenreviews] }
      - { group: authorization.k8s.io, resources: [subjectaccessreviews] }
  - level: None
    users:
      [
        system:kube-controller-manager,
        system:kube-scheduler,
        'system:serviceaccount:kube-system:endpoint-controller',
        'system:serviceaccount:kube-system:endpointslice-controller',
      ]
    resources:
      - { group: coordination.k8s.io, resources: [leases] }
      - { group: '', resources: [endpoints, events] }
      - { group: events.k8s.io, resources: [events] }
      - { group: discovery.k8s.io, resources: [endpointslices] }
      - { group: authentication.k8s.io, resources: [tokenreviews] }
      - { group: authorization.k8s.io, resources: [subjectaccessreviews] }
  - level: None
    nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', /version, '/openapi*']
  - level: Request
    verbs: [create, update, patch]
    resources: [{ group: rbac.authorization.k8s.io }]
  - level: Metadata
