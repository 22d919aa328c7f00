{{- /*
KOF reads rules only in its own namespace. A key of this ConfigMap is a group, and its value maps each alert's name to its rule:
https://github.com/k0rdent/kof/blob/v1.10.0/kof-operator/internal/controller/alerts_configmap_controller.go
*/}}
{{- if and .Values.metrics.enabled .Values.metrics.kofNamespace }}
{{- $rules := dict }}
{{- range include "audit-policy-operator.alertRules" . | fromYamlArray }}
{{- $_ := set $rules .alert (omit . "alert") }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-alerts
  namespace: {{ .Values.metrics.kofNamespace | quote }}
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
    k0rdent.mirantis.com/kof-alert-rules-cluster-name: ""
data:
  audit-policy-operator: |
    {{- toYaml $rules | nindent 4 }}
{{- end }}
