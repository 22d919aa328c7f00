{{/*
Turns the values under `audit` into flags of kube-apiserver. Copy this file into the templates/ of your own chart, the property
`audit` of values.schema.json into its schema, and the lines with "audit." from control-plane.yaml into its control plane.
*/}}

{{/* Not empty as soon as the operator has delivered a policy. */}}
{{- define "audit.enabled" -}}
{{- ((.Values.audit).policyRef).hash | default "" }}
{{- end }}

{{/*
kube-apiserver reads its files once, when it starts. A change of any setting changes this hash, and with it the paths below. That
makes every provider replace its API servers, also those that do not compare flags.
*/}}
{{- define "audit.settingsHash" -}}
{{- omit .Values.audit "policyRef" | toJson | sha256sum | trunc 8 }}
{{- end }}

{{- define "audit.dir" -}}
/etc/kubernetes/audit
{{- end }}

{{- define "audit.policyDir" -}}
{{ include "audit.dir" . }}/{{ include "audit.settingsHash" . }}
{{- end }}

{{/* The operator finds the policy by this name. */}}
{{- define "audit.policyFile" -}}
policy-{{ .Values.audit.policyRef.hash }}.yaml
{{- end }}

{{- define "audit.webhookDir" -}}
{{ include "audit.dir" . }}/webhook-{{ include "audit.settingsHash" . }}
{{- end }}

{{- define "audit.webhookFile" -}}
kubeconfig.yaml
{{- end }}

{{/* Without a log and a webhook, kube-apiserver would record nothing. */}}
{{- define "audit.logPath" -}}
{{- .Values.audit.logPath | default (ternary "" "-" (not (empty .Values.audit.webhook))) }}
{{- end }}

{{/* The directory of the log; empty when there is no file. */}}
{{- define "audit.logDir" -}}
{{- with .Values.audit.logPath }}{{ if ne . "-" }}{{ dir . }}{{ end }}{{ end }}
{{- end }}

{{/* The flags of kube-apiserver, as a map of strings. */}}
{{- define "audit.flags" -}}
{{- $audit := .Values.audit -}}
audit-policy-file: {{ include "audit.policyDir" . }}/{{ include "audit.policyFile" . }}
{{- with include "audit.logPath" . }}
audit-log-path: {{ . | quote }}
{{- end }}
{{- if include "audit.logDir" . }}
{{- /* The defaults of k0rdent. Without them, Kubernetes before 1.36 keeps every file for ever. */}}
{{- $rotation := merge (pick $audit "logMaxAge" "logMaxBackup" "logMaxSize") (dict "logMaxAge" 7 "logMaxBackup" 7 "logMaxSize" 50) }}
audit-log-maxage: {{ $rotation.logMaxAge | toJson | quote }}
audit-log-maxbackup: {{ $rotation.logMaxBackup | toJson | quote }}
audit-log-maxsize: {{ $rotation.logMaxSize | toJson | quote }}
{{- if hasKey $audit "logCompress" }}
audit-log-compress: {{ $audit.logCompress | quote }}
{{- end }}
{{- end }}
{{- with $audit.logFormat }}
audit-log-format: {{ . }}
{{- end }}
{{- include "audit.backendFlags" (dict "name" "log" "mode" $audit.logMode "batch" $audit.logBatch "truncate" $audit.logTruncate) }}
{{- with $audit.webhook }}
audit-webhook-config-file: {{ include "audit.webhookDir" $ }}/{{ include "audit.webhookFile" $ }}
{{- with .initialBackoff }}
audit-webhook-initial-backoff: {{ . }}
{{- end }}
{{- include "audit.backendFlags" (dict "name" "webhook" "mode" .mode "batch" .batch "truncate" .truncate) }}
{{- end }}
{{- end }}

{{/* The flags that both backends have. toJson writes 10485760, where quote alone would write 1.048576e+07. */}}
{{- define "audit.backendFlags" }}
{{- with .mode }}
audit-{{ $.name }}-mode: {{ . }}
{{- end }}
{{- range $key, $value := .batch }}
audit-{{ $.name }}-batch-{{ kebabcase $key }}: {{ $value | toJson | trimAll "\"" | quote }}
{{- end }}
{{- with .truncate }}
{{- $sizes := merge (dict) . (dict "maxEventSize" 102400 "maxBatchSize" 10485760) }}
{{- if gt (int64 $sizes.maxEventSize) (int64 $sizes.maxBatchSize) }}
{{- fail (printf "audit: maxEventSize (%d) is larger than maxBatchSize (%d), and kube-apiserver would not start. Raise maxBatchSize." (int64 $sizes.maxEventSize) (int64 $sizes.maxBatchSize)) }}
{{- end }}
audit-{{ $.name }}-truncate-enabled: "true"
audit-{{ $.name }}-truncate-max-event-size: {{ int64 $sizes.maxEventSize | quote }}
audit-{{ $.name }}-truncate-max-batch-size: {{ int64 $sizes.maxBatchSize | quote }}
{{- end }}
{{- end }}

{{/*
The policy itself, for providers that take no ConfigMap. A wrong or empty file would keep kube-apiserver from starting, so the
content must have the hash that the operator announced.
*/}}
{{- define "audit.policyContent" -}}
{{- $ref := .Values.audit.policyRef }}
{{- $content := dig "data" $ref.key "" (lookup "v1" "ConfigMap" .Release.Namespace $ref.name) }}
{{- if not (hasPrefix $ref.hash (sha256sum $content)) }}
{{- fail (printf "audit.policyRef: key %s of ConfigMap %s/%s has no policy with the hash %s. Wait for the operator to write it; on your machine, use `helm template --dry-run=server`." $ref.key .Release.Namespace $ref.name $ref.hash) }}
{{- end }}
{{- $content }}
{{- end }}
