{{- define "audit-policy-operator.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* Names all objects. At most 52 characters, so that Services and the Job, with their suffixes, have valid names. */}}
{{- define "audit-policy-operator.fullname" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride | trunc 52 | trimSuffix "-" }}
{{- else }}
{{- $name := default .Chart.Name .Values.nameOverride }}
{{- if contains $name .Release.Name }}
{{- .Release.Name | trunc 52 | trimSuffix "-" }}
{{- else }}
{{- printf "%s-%s" .Release.Name $name | trunc 52 | trimSuffix "-" }}
{{- end }}
{{- end }}
{{- end }}

{{- define "audit-policy-operator.serviceAccountName" -}}
{{- if .Values.serviceAccount.create }}
{{- default (include "audit-policy-operator.fullname" .) .Values.serviceAccount.name }}
{{- else }}
{{- required "serviceAccount.name: missing. Set it, because serviceAccount.create is false" .Values.serviceAccount.name }}
{{- end }}
{{- end }}

{{/* Labels of everything that the release runs. */}}
{{- define "audit-policy-operator.instanceLabels" -}}
app.kubernetes.io/name: {{ include "audit-policy-operator.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* Labels of the operator's own Pods, and of no other. */}}
{{- define "audit-policy-operator.selectorLabels" -}}
{{ include "audit-policy-operator.instanceLabels" . }}
app.kubernetes.io/component: manager
{{- end }}

{{- define "audit-policy-operator.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{ include "audit-policy-operator.instanceLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* A published chart pins its own image in an annotation. A default in the values would also apply to another tag or repository. */}}
{{- define "audit-policy-operator.image" -}}
{{- $released := .Chart.Annotations.releasedImage | default "" -}}
{{- if .Values.image.digest -}}
{{ .Values.image.repository }}@{{ .Values.image.digest }}
{{- else if and (not .Values.image.tag) (hasPrefix (printf "%s@" .Values.image.repository) $released) -}}
{{ $released }}
{{- else -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}
{{- end }}

{{/* Satisfies the Pod Security level "restricted". The image sets the user, because OpenShift rejects a Pod that chooses its own. */}}
{{- define "audit-policy-operator.podSecurityContext" -}}
runAsNonRoot: true
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{- define "audit-policy-operator.containerSecurityContext" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end }}

{{/* "true" if an object is rendered whose CRD may be missing. Takes root, value (its path), mode and kind. */}}
{{- define "audit-policy-operator.isRendered" -}}
{{- $isServed := .root.Capabilities.APIVersions.Has (printf "monitoring.coreos.com/v1/%s" .kind) }}
{{- if or $isServed (eq .mode "alwaysRender") -}}
true
{{- else if eq .mode "failIfMissing" }}
{{- fail (printf "%s: this cluster has no %s of monitoring.coreos.com/v1. Install the Prometheus operator first, or set %s.renderMode=skipIfMissing" .value .kind .value) }}
{{- end }}
{{- end }}

{{/* "true" if the installed ClusterDeployment CRD drops spec.auditPolicy, like that of KCM before 1.10. */}}
{{- define "audit-policy-operator.referenceIsDropped" -}}
{{- $crd := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "clusterdeployments.k0rdent.mirantis.com" }}
{{- range dig "spec" "versions" list $crd }}
{{- $spec := dig "schema" "openAPIV3Schema" "properties" "spec" dict . }}
{{- if and (eq .name "v1beta1") (not (dig "properties" "auditPolicy" "" $spec)) (not (dig "x-kubernetes-preserve-unknown-fields" false $spec)) -}}
true
{{- end }}
{{- end }}
{{- end }}

{{/* The command of the program in the image, for kubectl exec. */}}
{{- define "audit-policy-operator.command" -}}
/nodejs/bin/node /app/audit-policy-operator.mjs
{{- end }}

{{/*
"true" if the check after an install can succeed. Before KCM or Flux is installed it would fail, and Flux would then uninstall the
operator.
*/}}
{{- define "audit-policy-operator.isChecked" -}}
{{- $served := .Capabilities.APIVersions }}
{{- $hasClusters := or (include "audit-policy-operator.isStandalone" .) ($served.Has "k0rdent.mirantis.com/v1beta1/ClusterDeployment") }}
{{- $hasTargets := or .Values.clusterClass.enabled .Values.injection.enabled ($served.Has "helm.toolkit.fluxcd.io/v2/HelmRelease") }}
{{- $isAtWork := and (not .Values.manager.dryRun) (gt (int .Values.replicaCount) 0) .Values.leaderElection.enabled }}
{{- if and .Values.check.enabled .Values.rbac.create $isAtWork $hasClusters $hasTargets -}}
true
{{- end }}
{{- end }}

{{- /* "true" if a webhook fills in spec.auditPolicy, because the API server has no mutating admission policies. */}}
{{- define "audit-policy-operator.hasMutatingWebhook" -}}
{{- if and .Values.kcmRollouts.enabled (semverCompare "<1.36.0-0" .Capabilities.KubeVersion.Version) }}true{{ end }}
{{- end }}
