{{- if .Values.rbac.create }}
# Permissions of people. Aggregation adds them to the roles that people have already: those of k0rdent, and view, edit and admin of Kubernetes.
# The author of a policy decides what clusters record, so only administrators of a namespace may write one.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-clusterauditpolicies-creator
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
    k0rdent.mirantis.com/aggregate-to-namespace-admin: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterauditpolicies]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-clusterauditpolicies-viewer
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
    k0rdent.mirantis.com/aggregate-to-namespace-editor: 'true'
    k0rdent.mirantis.com/aggregate-to-namespace-viewer: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
rules:
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterauditpolicies]
    verbs: [get, list, watch]
---
# Only the operator writes reports.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-clusterauditreports-viewer
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
    k0rdent.mirantis.com/aggregate-to-namespace-admin: 'true'
    k0rdent.mirantis.com/aggregate-to-namespace-editor: 'true'
    k0rdent.mirantis.com/aggregate-to-namespace-viewer: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
rules:
  - apiGroups: [auditpolicy.dev]
    resources: [clusterauditreports]
    verbs: [get, list, watch]
{{- if include "audit-policy-operator.isStandalone" . }}
---
# Only for the standalone CRD. With KCM, a ClusterDeployment creates infrastructure, and KCM's own roles decide who may write one.
# `status` also lists HelmReleases, which Flux aggregates to admin, edit and view itself.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-clusterdeployments-creator
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterdeployments]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-clusterdeployments-viewer
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
rules:
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterdeployments]
    verbs: [get, list, watch]
{{- end }}
{{- end }}
