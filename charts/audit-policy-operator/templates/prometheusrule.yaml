{{- if .Values.metrics.enabled }}
{{- $fullname := include "audit-policy-operator.fullname" . }}
{{- $rule := .Values.metrics.prometheusRule }}
{{- if $rule.enabled }}
{{- if include "audit-policy-operator.isRendered" (dict "root" . "value" "metrics.prometheusRule" "mode" $rule.renderMode "kind" "PrometheusRule") }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $fullname }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
    {{- with $rule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    - name: audit-policy-operator
      rules:
        {{- $selector := printf "{namespace=%q,service=%q" .Release.Namespace (printf "%s-metrics" $fullname) }}
        {{- /* Flux is optional for a fleet that uses ClusterClasses. */}}
        {{- $targets := ternary `kind="clusters"` `kind="helmreleases"` (eq (.Values.clusterClass).enabled true) }}
        {{- $maxWait := printf "> %v * 86400" ($rule.maxWaitDays | default 15) }}
        {{- .Files.Get "files/alerts.yaml" | replace "{SELECTOR" $selector | replace `kind="helmreleases"` $targets | replace "> 15 * 86400" $maxWait | nindent 8 }}
{{- end }}
{{- end }}
{{- end }}
