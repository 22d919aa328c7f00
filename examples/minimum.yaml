apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  # Teams may drop the noise of Kubernetes itself.
  - level: None
    users: [system:apiserver, system:kube-controller-manager, system:kube-scheduler, system:kube-proxy]
  - level: None
    userGroups: [system:nodes, system:serviceaccounts:kube-system]
  # Who opened a shell.
  - level: Metadata
    resources: [{ resources: [pods/exec, pods/attach, pods/portforward] }]
  # Who used a secret.
  - level: Metadata
    resources: [{ resources: [secrets] }]
  # Who changed permissions.
  - level: Metadata
    verbs: [create, update, patch, delete, deletecollection]
    resources:
      - group: rbac.authorization.k8s.io
        resources: [roles, rolebindings, clusterroles, clusterrolebindings]
