{{- define "audit-policy-operator.checkMetadata" -}}
labels:
  {{- include "audit-policy-operator.labels" . | nindent 2 }}
  app.kubernetes.io/component: check
annotations:
  helm.sh/hook: post-install,post-upgrade
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{- if include "audit-policy-operator.isChecked" . }}
{{- $fullname := include "audit-policy-operator.fullname" . }}
{{- $name := printf "%s-check" $fullname }}
{{- /* Namespaces for a dry run that creates a policy. The webhook ignores the operator's own namespace. */}}
{{- $places := without (.Values.watchNamespaces | default (list "default" "kube-public")) .Release.Namespace }}
# The Job has its own ServiceAccount, because the operator itself may not create policies, not even by a dry run.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  {{- include "audit-policy-operator.checkMetadata" . | nindent 2 }}
    helm.sh/hook-weight: '-1'
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  {{- include "audit-policy-operator.checkMetadata" . | nindent 2 }}
    helm.sh/hook-weight: '-1'
rules:
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [list]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    verbs: [list]
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterdeployments, managements]
    verbs: [list]
  - apiGroups: [k0rdent.mirantis.com]
    resources: [releases]
    verbs: [get]
  - apiGroups: [helm.toolkit.fluxcd.io]
    resources: [helmreleases]
    verbs: [list]
  # To name the policies that have gaps, or that KCM's backup omits.
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterauditpolicies]
    verbs: [list]
  # To warn while requirePolicy is off.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicybindings]
    resourceNames: [{{ $fullname }}-required]
    verbs: [get]
  # To name the namespaces that lack the default policy.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicybindings]
    resourceNames: [{{ $fullname }}-default]
    verbs: [get]
  {{- with .Values.defaultPolicy }}
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterauditpolicies]
    resourceNames: [{{ quote . }}]
    verbs: [get]
  {{- end }}
  # To check the permissions of the operator's ServiceAccount.
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  {{- include "audit-policy-operator.checkMetadata" . | nindent 2 }}
    helm.sh/hook-weight: '-1'
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
# To check that the operator runs and has a leader, and that it can use the minimum.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  {{- include "audit-policy-operator.checkMetadata" . | nindent 2 }}
    helm.sh/hook-weight: '-1'
rules:
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [{{ $fullname }}]
    verbs: [get]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [audit-policy-minimum]
    verbs: [get]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ $fullname }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  {{- include "audit-policy-operator.checkMetadata" . | nindent 2 }}
    helm.sh/hook-weight: '-1'
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
{{- if and .Values.webhook.enabled $places }}
---
# For a creation by a dry run. RBAC does not distinguish it from a real one.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ first $places }}
  {{- include "audit-policy-operator.checkMetadata" . | nindent 2 }}
    helm.sh/hook-weight: '-1'
rules:
  - apiGroups: [k0rdent.mirantis.com]
    resources: [clusterauditpolicies]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ first $places }}
  {{- include "audit-policy-operator.checkMetadata" . | nindent 2 }}
    helm.sh/hook-weight: '-1'
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  {{- include "audit-policy-operator.checkMetadata" . | nindent 2 }}
spec:
  backoffLimit: 1
  template:
    metadata:
      labels:
        {{- include "audit-policy-operator.instanceLabels" . | nindent 8 }}
        app.kubernetes.io/component: check
        {{- with .Values.commonLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        {{- include "audit-policy-operator.podSecurityContext" . | nindent 8 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: check
          image: {{ include "audit-policy-operator.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - check
            - --accept-old-kcm
            - --wait={{ .Values.check.wait }}
            - --operator-name={{ $fullname }}
            - --operator-namespace={{ .Release.Namespace }}
            - --service-account={{ .Release.Namespace }}/{{ include "audit-policy-operator.serviceAccountName" . }}
            {{- range .Values.watchNamespaces }}
            - --namespace={{ . }}
            {{- end }}
            {{- if and .Values.webhook.enabled $places }}
            - --webhook-namespace={{ first $places }}
            - --require-webhook
            {{- end }}
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            {{- include "audit-policy-operator.containerSecurityContext" . | nindent 12 }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
