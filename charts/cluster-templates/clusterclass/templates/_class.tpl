{{/*
Reads the ClusterClass from the API server. Returns JSON:
  id            namespace/name
  template      the template of its control plane; empty if the class or the template does not exist
  createdPaths  the fields that the patches audit-parents and audit-lists create
  precededBy    the other patches that run before those two
*/}}
{{- define "class.lookup" -}}
{{- $ref := .Values.topology.classRef }}
{{- $namespace := $ref.namespace | default .Release.Namespace }}
{{- $spec := lookup "cluster.x-k8s.io/v1beta2" "ClusterClass" $namespace $ref.name | dig "spec" dict }}
{{- $template := dict }}
{{- with ($spec.controlPlane).templateRef }}
{{- $template = lookup .apiVersion .kind $namespace .name }}
{{- end }}
{{- $createdPaths := list }}
{{- $others := list }}
{{- $precededBy := list }}
{{- range $spec.patches }}
{{- if has .name (list "audit-parents" "audit-lists") }}
{{- $precededBy = $others }}
{{- range .definitions }}{{ range .jsonPatches }}{{ $createdPaths = append $createdPaths .path }}{{ end }}{{ end }}
{{- else }}
{{- $others = append $others .name }}
{{- end }}
{{- end }}
{{- dict "id" (printf "%s/%s" $namespace $ref.name) "template" $template "createdPaths" $createdPaths "precededBy" $precededBy | toJson }}
{{- end }}

{{/* Takes a list of an object and a JSON pointer. Not empty if the object has a value there. */}}
{{- define "class.hasPath" -}}
{{- $value := first . }}
{{- range last . | splitList "/" | rest }}
{{- $value = get ($value | default dict) . }}
{{- end }}
{{- if $value }}true{{ end }}
{{- end }}

{{/*
A JSON patch that creates a field overwrites an existing one, and Cluster API has no operation that tests for it.
So the chart refuses to enable patches that would drop files or flags of the template or of an earlier patch.
*/}}
{{- define "class.checkPatches" -}}
{{- $class := include "class.lookup" . | fromJson }}
{{- if not $class.template }}
{{- fail (printf "ClusterClass %s: the class or the template of its control plane does not exist. Create it, or correct topology.classRef." $class.id) }}
{{- end }}
{{- with $class.precededBy }}
{{- fail (printf "ClusterClass %s: audit-parents and audit-lists could overwrite the changes of %s. Move them to the start of spec.patches." $class.id (join ", " .)) }}
{{- end }}
{{- $overwritten := list }}
{{- range $class.createdPaths }}
{{- if include "class.hasPath" (list $class.template .) }}{{ $overwritten = append $overwritten (base .) }}{{ end }}
{{- end }}
{{- with $overwritten }}
{{- fail (printf "ClusterClass %s: audit-parents and audit-lists would overwrite fields of the template %s. Remove their operations for %s." $class.id $class.template.metadata.name (join ", " .)) }}
{{- end }}
{{- end }}
