{{- define "cluster" -}}
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: {{ .Release.Name | quote }}
spec:
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: {{ .Chart.Annotations.controlPlaneKind }}
    name: {{ .Release.Name | quote }}
  infrastructureRef:
    {{- with .Values.infrastructureRef }}
    apiGroup: {{ splitList "/" .apiVersion | first }}
    kind: {{ .kind }}
    name: {{ .name | quote }}
    {{- end }}
{{- end -}}

{{ include "merge.render" (dict "object" (include "cluster" .) "values" .Values.cluster "path" "cluster") }}
