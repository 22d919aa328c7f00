# Good: a certificate request holds a public key, and its answer a public certificate.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: RequestResponse
    verbs: [create, update, patch]
    resources:
      - group: certificates.k8s.io
      - group: rbac.authorization.k8s.io
  - level: None
    resources:
      - group: ''
        resources: [nodes/status, events, endpoints]
      - group: events.k8s.io
        resources: [events]
      - group: coordination.k8s.io
        resources: [leases]
      - group: discovery.k8s.io
        resources: [endpointslices]
  - level: None
    users: [system:kube-scheduler, system:kube-controller-manager]
    verbs: [create]
    resources: [{ group: authentication.k8s.io }, { group: authorization.k8s.io }]
  - level: None
    nonResourceURLs: ['/healthz*', '/readyz*', '/livez*', /version, '/openapi*']
  - level: Metadata
