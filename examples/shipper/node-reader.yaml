# Lets a shipper without --cluster read its cluster's name from the annotations that Cluster API writes on the Node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: audit-log-shipper}
rules:
  - {apiGroups: [''], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: audit-log-shipper}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: audit-log-shipper}
subjects:
  - {kind: ServiceAccount, name: audit-log-shipper, namespace: kube-system}
