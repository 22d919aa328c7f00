# A detection tool's sample: workloads are looked for in the core group.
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
  # want: \bapps\b
  # may: ephemeralcontainers
  - level: Request
    verbs: [create, update, patch, delete]
    resources:
      - group: ''
        resources: [pods, deployments]
  - level: Request
    verbs: [create, update, patch, delete]
    resources:
      - group: rbac.authorization.k8s.io
        resources: [clusterroles, clusterrolebindings, roles, rolebindings]
  # may: (noise|review|health)
  - level: Metadata
