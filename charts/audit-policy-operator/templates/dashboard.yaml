{{- if .Values.metrics.enabled }}
{{- $fullname := include "audit-policy-operator.fullname" . }}
{{- $dashboard := .Values.metrics.grafanaDashboard }}
{{- $hasPrometheus := .Capabilities.APIVersions.Has "monitoring.coreos.com/v1/ServiceMonitor" }}
{{- if ternary $hasPrometheus $dashboard.enabled (eq (toString $dashboard.enabled) "auto") }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $fullname }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
    {{ $dashboard.sidecarLabel }}: {{ $dashboard.sidecarLabelValue | quote }}
  {{- with $dashboard.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  audit-policy-operator.json: |-
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
{{- end }}
