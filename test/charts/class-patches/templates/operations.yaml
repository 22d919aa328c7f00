{{- $operations := list }}
{{- range .Values.patches }}
{{- if eq (tpl (.enabledIf | default "true") $.Values.variables) "true" }}
{{- range (first .definitions).jsonPatches }}
{{- $value := .value }}
{{- with .valueFrom }}{{ $value = tpl .template $.Values.variables | fromYaml }}{{ end }}
{{- $operations = append $operations (dict "op" .op "path" .path "value" $value) }}
{{- end }}
{{- end }}
{{- end }}
operations: {{ toJson $operations }}
