apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: {{ .Release.Name }}
spec:
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: {{ .Chart.Annotations.controlPlaneKind }}
    name: {{ .Release.Name }}
  infrastructureRef:
    {{- with .Values.infrastructureRef }}
    apiGroup: {{ splitList "/" .apiVersion | first }}
    kind: {{ .kind }}
    name: {{ .name }}
    {{- end }}
