{{- define "controlPlane" -}}
{{- if include "audit.logDir" . }}
{{- fail (printf "audit.logPath: %s is a file, and the pods of a hosted control plane keep no files. Use \"-\" for the pods' own log, or audit.webhook." .Values.audit.logPath) }}
{{- end }}
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: K0smotronControlPlane
metadata:
  name: {{ .Release.Name | quote }}
spec:
  replicas: {{ .Values.replicas }}
  version: {{ .Values.version | quote }}
  {{- /* With k0smotron's default, ClusterIP, the Cluster gets no endpoint unless the user gives it an address. */}}
  {{- $live := include "live.spec" . | fromJson }}
  {{- $own := (.Values.controlPlane).spec | default dict }}
  {{- if or (eq (dig "service" "type" "" $live) "LoadBalancer") (not (or $live $own.externalAddress $own.ingress)) }}
  service:
    type: LoadBalancer
  {{- end }}
  {{- if include "audit.enabled" . }}
  # `mounts` belongs to the spec. Inside k0sConfig it is accepted, and nothing is mounted.
  mounts:
    - path: {{ include "audit.policyDir" . }}
      configMap:
        name: {{ .Values.audit.policyRef.name | quote }}
        items:
          - key: {{ .Values.audit.policyRef.key | quote }}
            path: {{ include "audit.policyFile" . }}
    {{- with .Values.audit.webhook }}
    - path: {{ include "audit.webhookDir" $ }}
      secret:
        secretName: {{ .secretName | quote }}
        items:
          - key: {{ .secretKey | quote }}
            path: {{ include "audit.webhookFile" $ }}
    {{- end }}
  {{- end }}
  k0sConfig:
    apiVersion: k0s.k0sproject.io/v1beta1
    kind: ClusterConfig
    metadata:
      name: k0s
    spec:
      {{- /* Null without a policy. That is harmless here, and any change of k0sConfig can replace the pods. */}}
      api:
        {{- if include "audit.enabled" . }}
        extraArgs:
          {{- include "audit.flags" . | nindent 10 }}
        {{- end }}
{{- end -}}

{{ include "merge.controlPlane" . }}
