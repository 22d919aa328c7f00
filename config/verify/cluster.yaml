# Permissions that `kubectl audit-policy verify --child-kubeconfig` needs in the cluster itself. Bind these roles to the account of that kubeconfig.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: audit-policy-verify
rules:
  - nonResourceURLs: [/flagz, /statusz]
    verbs: [get]
  # Only for a cluster that ships its log.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: audit-policy-verify
  namespace: kube-system
rules:
  - apiGroups: ['', coordination.k8s.io]
    resources: [pods, leases]
    verbs: [list]
