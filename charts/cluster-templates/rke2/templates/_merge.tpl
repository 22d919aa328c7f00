{{/*
Renders an object of the chart together with the user's additions.
Takes `object` (YAML text), `values` (the additions) and `path` (their name in values.yaml).
*/}}
{{- define "merge.render" -}}
{{- $object := fromYaml .object }}
{{- with $object.Error }}{{ fail (printf "%s: %s" $.path .) }}{{ end }}
{{- include "merge.into" (dict "target" $object "values" .values "path" .path) }}
{{- /* Helm deletes this text from its output, even inside a policy. JSON escapes it. */}}
{{- if contains "<no value>" (toYaml $object) }}{{ toJson $object }}{{ else }}{{ toYaml $object }}{{ end }}
{{- end }}

{{/* Merges maps and appends to lists, so that the user's files and flags stand beside those for auditing. Ignores null. */}}
{{- define "merge.into" -}}
{{- range $key, $value := .values }}
  {{- $path := printf "%s.%s" $.path $key }}
  {{- $current := index $.target $key }}
  {{- if kindIs "invalid" $value }}
  {{- else if or (kindIs "map" $current) (kindIs "slice" $current) }}
    {{- if ne (kindOf $current) (kindOf $value) }}
      {{- fail (printf "%s: must be a %s." $path (ternary "map" "list" (kindIs "map" $current))) }}
    {{- else if kindIs "map" $current }}
      {{- include "merge.into" (dict "target" $current "values" $value "path" $path) }}
    {{- else }}
      {{- $_ := set $.target $key (concat $current $value) }}
    {{- end }}
  {{- else }}
    {{- $_ := set $.target $key $value }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Renders the template "controlPlane" with the value `controlPlane`. */}}
{{- define "merge.controlPlane" -}}
{{- if include "audit.enabled" . }}
  {{- range $flag, $_ := include "audit.flags" . | fromYaml }}
    {{- /* Providers write a flag as a key, as a name, or as "flag=value". */}}
    {{- if regexMatch (printf `[^\\]"(--)?%s["=]` $flag) (toJson $.Values.controlPlane) }}
      {{- fail (printf "controlPlane: the chart sets the flag %s from the value audit. Remove it from controlPlane." $flag) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- include "merge.render" (dict "object" (include "controlPlane" .) "values" .Values.controlPlane "path" "controlPlane") }}
{{- end }}
