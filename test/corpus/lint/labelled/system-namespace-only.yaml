# Nodes and cluster roles are in no namespace.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: nodes.*(""|namespace)
  # want: clusterroles.*(""|namespace)
  # want: deletecollection
  - level: Request
    namespaces: [kube-system, kube-public]
    verbs: [update, patch, delete]
    resources:
      - group: ''
        resources: [configmaps, nodes]
      - group: rbac.authorization.k8s.io
        resources: [clusterroles, roles]
  - level: None
