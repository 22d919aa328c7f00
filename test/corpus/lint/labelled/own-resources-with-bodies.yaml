# Good: custom resources whose objects hold no secret: references to secrets, and encrypted ones.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    resources:
      - { group: coordination.k8s.io }
      - { group: events.k8s.io }
      - { group: discovery.k8s.io }
      - { group: '', resources: [events, endpoints, nodes/status] }
  - level: None
    nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', '/openapi*', /version]
  - level: None
    users: [system:kube-scheduler, system:kube-controller-manager]
    verbs: [create]
    resources: [{ group: authentication.k8s.io }, { group: authorization.k8s.io }]
  - level: Request
    verbs: [create, update, patch, delete]
    resources:
      - group: external-secrets.io
        resources: [externalsecrets]
      - group: bitnami.com
        resources: [sealedsecrets]
      - group: argoproj.io
      - group: rbac.authorization.k8s.io
  - level: Metadata
