{{/*
The spec of the control plane that exists, as JSON. It is {} for a new cluster, and for `helm template` without a server.
The charts read it where a default that suits a new cluster would replace the nodes of an existing one.
*/}}
{{- define "live.spec" -}}
{{- $live := lookup "controlplane.cluster.x-k8s.io/v1beta2" .Chart.Annotations.controlPlaneKind .Release.Namespace .Release.Name }}
{{- $live.spec | default dict | toJson }}
{{- end }}
