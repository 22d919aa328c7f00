{{- /*
k0smotron passes the newest flags to every container that starts, even in an old pod. All pods therefore mount this ConfigMap as a
folder, which has the file for the newest flag. It also keeps earlier files, because k0s restarts kube-apiserver with its old flags.
*/}}
{{- define "files.name" -}}
{{ .Release.Name }}-audit-files
{{- end }}

{{/* The policy that has the announced hash. Empty without a server, for a hash of the user's own, and above 128 KiB. */}}
{{- define "files.policy" -}}
{{- $ref := .Values.audit.policyRef }}
{{- $content := dig "data" $ref.key "" (lookup "v1" "ConfigMap" .Release.Namespace $ref.name) }}
{{- if not (hasPrefix $ref.hash (sha256sum $content)) }}
  {{- /* The operator writes its ConfigMap before the values, so it may already have the next revision. */}}
  {{- $content = dig "data" (include "audit.policyFile" .) "" (lookup "v1" "ConfigMap" .Release.Namespace (include "files.name" .)) }}
{{- end }}
{{- if and (hasPrefix $ref.hash (sha256sum $content)) (le (len $content) 131072) }}{{ $content }}{{ end }}
{{- end }}

{{/* Not empty if the pods mount the folder. Switching replaces them, so an existing cluster waits for its next change. */}}
{{- define "files.isMounted" -}}
{{- if and (include "files.policy" .) (ne (include "live.referencedFile" .) (include "audit.policyPath" .)) }}true{{ end }}
{{- end }}

{{- define "files.configMap" -}}
{{- $live := lookup "v1" "ConfigMap" .Release.Namespace (include "files.name" .) }}
{{- /* After the switch is reverted, the broken pod still mounts the folder. */}}
{{- if and (include "files.policy" .) (or $live (include "files.isMounted" .)) }}
  {{- $newest := include "audit.policyFile" . }}
  {{- $earlier := dig "metadata" "annotations" "charts.auditpolicy.dev/files" "" $live | splitList " " }}
  {{- $names := prepend $earlier $newest | compact | uniq | chunk 4 | first }}
  {{- $data := dict $newest (include "files.policy" .) }}
  {{- range rest $names }}{{ $_ := set $data . (dig "data" . "" $live) }}{{ end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "files.name" . | quote }}
  annotations:
    charts.auditpolicy.dev/files: {{ join " " $names | quote }}
data: {{ toJson $data }}
{{- end }}
{{- end }}
