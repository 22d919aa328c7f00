apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  version: {{ .Values.version | quote }}
  machineTemplate:
    spec:
      infrastructureRef:
        {{- with .Values.machineTemplateRef }}
        apiGroup: {{ splitList "/" .apiVersion | first }}
        kind: {{ .kind }}
        name: {{ .name }}
        {{- end }}
  {{- if include "audit.enabled" . }}
  kubeadmConfigSpec:
    files:
      - path: {{ include "audit.policyDir" . }}/{{ include "audit.policyFile" . }}
        permissions: "0600"
        content: {{ include "audit.policyContent" . | toJson }}
      {{- with .Values.audit.webhook }}
      - path: {{ include "audit.webhookDir" $ }}/{{ include "audit.webhookFile" $ }}
        permissions: "0600"
        contentFrom:
          secret:
            name: {{ .secretName }}
            key: {{ .secretKey }}
      {{- end }}
    clusterConfiguration:
      apiServer:
        extraArgs:
          {{- range $name, $value := include "audit.flags" . | fromYaml }}
          - name: {{ $name }}
            value: {{ $value | quote }}
          {{- end }}
        extraVolumes:
          - name: audit
            hostPath: {{ include "audit.dir" . }}
            mountPath: {{ include "audit.dir" . }}
            readOnly: true
            pathType: Directory
          {{- with include "audit.logDir" . }}
          - name: audit-log
            hostPath: {{ . }}
            mountPath: {{ . }}
            readOnly: false
            pathType: DirectoryOrCreate
          {{- end }}
  {{- end }}
