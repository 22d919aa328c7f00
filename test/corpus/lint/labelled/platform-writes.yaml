# Good: a platform's default that records what was written, and credentials without their content.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    resources:
      - group: ''
        resources: [events, endpoints, nodes/status]
      - group: events.k8s.io
      - group: discovery.k8s.io
      - group: coordination.k8s.io
        resources: [leases]
  - level: None
    userGroups: [system:authenticated, system:unauthenticated]
    nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', '/openapi*', /version]
  - level: None
    users: [system:kube-controller-manager, system:kube-scheduler]
    verbs: [create]
    resources: [{ group: authorization.k8s.io }, { group: authentication.k8s.io }]
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets, serviceaccounts/token]
      - group: authentication.k8s.io
        resources: [tokenreviews]
      - group: oauth.openshift.io
  - level: Request
    verbs: [create, update, patch, delete, deletecollection]
    resources:
      - group: ''
      - group: apps
      - group: networking.k8s.io
      - group: rbac.authorization.k8s.io
      - group: route.openshift.io
  - level: Metadata
