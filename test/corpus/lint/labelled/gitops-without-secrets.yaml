# Good: the same wish in the right order, and without the chatter.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    resources:
      - group: coordination.k8s.io
      - group: discovery.k8s.io
      - group: events.k8s.io
      - group: ''
        resources: [events, endpoints, nodes/status, pods/status]
  - level: None
    users: [system:kube-scheduler, system:kube-controller-manager]
    resources:
      - group: authentication.k8s.io
      - group: authorization.k8s.io
  - level: None
    nonResourceURLs: [/version, '/openapi*', '/livez*', '/readyz*', '/healthz*']
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets, serviceaccounts/token]
      - group: authentication.k8s.io
  - level: Request
    users:
      - system:serviceaccount:argocd:application-controller
      - system:serviceaccount:flux-system:kustomize-controller
    verbs: [create, update, patch, delete]
  - level: Request
    verbs: [create, update, patch]
    resources:
      - group: rbac.authorization.k8s.io
  - level: Metadata
