{{- /* A Machine without a Node may already be an etcd member. Deleting it would cost a single node its quorum. */}}
{{- if and (.Values.machineHealthCheck).enabled (gt (int .Values.replicas) 1) }}
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata:
  name: {{ .Release.Name }}-control-plane
spec:
  clusterName: {{ .Release.Name | quote }}
  selector:
    matchLabels:
      cluster.x-k8s.io/control-plane: ""
  checks:
    nodeStartupTimeoutSeconds: {{ .Values.machineHealthCheck.nodeStartupTimeoutSeconds | default 600 | int64 }}
{{- end }}
