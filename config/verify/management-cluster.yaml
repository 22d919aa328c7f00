# Permissions that `kubectl audit-policy verify` needs in the management cluster. Put in your namespace and clusters, and bind the Role to a person.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: audit-policy-verify
  namespace: fleet
rules:
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterdeployments, clusterauditpolicies]
    verbs: [list]
  - apiGroups: [helm.toolkit.fluxcd.io]
    resources: [helmreleases]
    verbs: [list]
  - apiGroups: [cluster.x-k8s.io]
    resources: [clusters]
    verbs: [list]
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [get, list]
  # Optional. After a revert, these show whether an API server started before the reverted edit.
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [list]
  # This kubeconfig makes its reader an administrator of the cluster. An auditor does without it, and uses --child-kubeconfig.
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [edge-1-kubeconfig]
    verbs: [get]
