# An allow-list for security alerts that misses nearly every shell.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Request
    verbs: [create, update, patch, delete, deletecollection]
    resources:
      - group: rbac.authorization.k8s.io
        resources: [clusterrolebindings, rolebindings]
  # want: \bexec\b
  - level: Metadata
    verbs: [create]
    resources:
      - group: ''
        resources: [pods/exec]
  - level: None
