# What `kubectl audit-policy verify --child-kubeconfig` also needs in a cluster that ships its log.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: audit-policy-verify
  namespace: audit-log-shipping
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [list]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [holds]
    verbs: [get]
