{{- define "controlPlane" -}}
{{- if include "audit.logDir" . }}
{{- fail (printf "audit.logPath: %s is a file, and the pods of a hosted control plane keep no files. Use \"-\" for the pods' own log, or audit.webhook." .Values.audit.logPath) }}
{{- end }}
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: K0smotronControlPlane
metadata:
  name: {{ .Release.Name | quote }}
  {{- include "live.annotations" . }}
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
    {{- if include "files.isMounted" . }}
      configMap:
        name: {{ include "files.name" . | quote }}
        optional: true # Removing the policy deletes the ConfigMap before the old pods.
    # Nothing reads this file. Its name shows the operator which revision the StatefulSet has.
    - path: {{ include "audit.dir" . }}/revision
    {{- end }}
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

{{- /* k0smotron stops a pod without signalling kube-apiserver, so the last batch is lost. A flag in controlPlane takes precedence. */}}
{{- $webhook := (.Values.audit).webhook }}
{{- if and $webhook (eq ($webhook.mode | default "batch") "batch") (not (contains "audit-webhook-batch-max-wait" (toJson .Values.controlPlane))) }}
{{- include "defaults.apply" (list . (dict "webhook" (dict "batch" (dict "maxWait" "1s")))) }}
{{- end }}
{{ include "merge.controlPlane" . }}
{{- if include "audit.enabled" . }}{{ include "files.configMap" . }}{{ end }}
