# Only for the standalone CRD. With KCM, a ClusterDeployment creates infrastructure, and KCM's own roles decide who may write one.
# `status` also lists HelmReleases, which Flux aggregates to admin, edit and view itself.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: audit-policy-operator-clusterdeployments-creator
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterdeployments]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: audit-policy-operator-clusterdeployments-viewer
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
rules:
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterdeployments]
    verbs: [get, list, watch]
