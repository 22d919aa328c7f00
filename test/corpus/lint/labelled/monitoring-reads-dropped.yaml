# Good: a scraper's reads of what it scrapes. Whatever else its account does is recorded.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    users:
      ['system:serviceaccount:monitoring:prometheus', 'system:serviceaccount:monitoring:kube-state-metrics']
    verbs: [get, list, watch]
    resources:
      - { group: '', resources: [endpoints, namespaces, nodes, pods, services] }
      - { group: apps }
      - { group: batch }
  - level: None
    nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', /version, '/openapi*', /metrics]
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
  - level: RequestResponse
    verbs: [create, update, patch]
    resources: [{ group: rbac.authorization.k8s.io }]
  - level: Metadata
