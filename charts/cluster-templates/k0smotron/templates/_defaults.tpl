{{/*
Adds a chart's own defaults to the values under `audit`. Takes a list of the root context and the defaults.

The defaults change the policy's path, which replaces the nodes. A control plane that runs the same policy and settings without
them therefore keeps its spec. After the switch, an annotation remembers the earlier path, so that reverting a bad edit restores
the spec of the old nodes.
*/}}
{{- define "defaults.apply" -}}
{{- $root := first . }}
{{- $audit := last . }}
{{- range list "logMaxAge" "logMaxBackup" }}
  {{- if eq (get ($root.Values.audit | default dict) . | toString) "0" }}
    {{- $_ := set $audit "unlimited" (append ($audit.unlimited | default list) .) }}
  {{- end }}
{{- end }}
{{- if and $audit (include "audit.enabled" $root) }}
  {{- $live := lookup "controlplane.cluster.x-k8s.io/v1beta2" $root.Chart.Annotations.controlPlaneKind $root.Release.Namespace $root.Release.Name }}
  {{- $livePath := regexFind `/etc/kubernetes/audit/[0-9a-f]{8}/policy-[^/"]+\.yaml` (toJson $live.spec) }}
  {{- $earlierPath := dig "metadata" "annotations" "charts.auditpolicy.dev/file-before-defaults" $livePath $live }}
  {{- if not (has (include "audit.policyPath" $root) (list $livePath $earlierPath)) }}
    {{- include "merge.into" (dict "target" $audit "values" $root.Values.audit "path" "audit") }}
    {{- $_ := set $root.Values "audit" $audit }}
    {{- if ne (dir $earlierPath) (include "audit.policyDir" $root) }}{{ $_ := set $root "fileBeforeDefaults" $earlierPath }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}
