{{/* The value of the variable `audit`, as class/kubeadm.yaml defines it. Empty if the Cluster needs none. */}}
{{- define "class.auditVariable" -}}
{{- if include "audit.enabled" . }}
{{- $flags := include "audit.flags" . | fromYaml }}
{{- $unsupported := omit $flags "audit-policy-file" "audit-log-path" "audit-log-maxage" "audit-log-maxbackup" "audit-log-maxsize" "audit-webhook-config-file" }}
{{- with keys $unsupported | sortAlpha }}
{{- fail (printf "audit: the patches of the ClusterClass cannot set %s. Remove these settings from the values, and set the flags in the class." (join ", " .)) }}
{{- end }}
{{- /* cloud-init decodes base64 only after it has evaluated Jinja, so any policy is safe here. */}}
{{- $content := include "audit.policyBytes" . }}
{{- /* KubeadmControlPlane takes 10240 characters for a file, which are 7680 bytes in base64. */}}
{{- if gt (len $content) 7680 }}
{{- fail (printf "audit.policyRef: the policy has %d bytes, and the variable takes at most 7680. Shorten the policy." (len $content)) }}
{{- end }}
enabled: true
policy:
  path: {{ get $flags "audit-policy-file" }}
  content: {{ b64enc $content | quote }}
{{- with get $flags "audit-log-path" }}
logPath: {{ quote . }}
{{- end }}
{{- if include "audit.logDir" . }}
logRotation:
  maxAge: {{ get $flags "audit-log-maxage" | quote }}
  maxBackup: {{ get $flags "audit-log-maxbackup" | quote }}
  maxSize: {{ get $flags "audit-log-maxsize" | quote }}
{{- end }}
{{- with .Values.audit.webhook }}
webhook:
  path: {{ get $flags "audit-webhook-config-file" }}
  secretName: {{ quote .secretName }}
  secretKey: {{ quote .secretKey }}
{{- end }}
{{- else if include "class.mustKeepClusterConfiguration" . }}
enabled: false
{{- end }}
{{- end }}

{{/*
Not empty if the running control plane has a clusterConfiguration that the patch audit-parents created. The webhook of
KubeadmControlPlane refuses to remove that field, so the patch must stay enabled after the policy is cleared.
Clusters that never had a policy get no variable, because the new field would replace their Machines.
*/}}
{{- define "class.mustKeepClusterConfiguration" -}}
{{- $cluster := lookup "cluster.x-k8s.io/v1beta2" "Cluster" .Release.Namespace .Release.Name }}
{{- $ref := dig "spec" "controlPlaneRef" dict $cluster }}
{{- if eq (get $ref "kind") "KubeadmControlPlane" }}
{{- $controlPlane := lookup "controlplane.cluster.x-k8s.io/v1beta2" $ref.kind .Release.Namespace $ref.name }}
{{- if dig "spec" "kubeadmConfigSpec" "clusterConfiguration" "" $controlPlane }}
{{- $class := include "class.lookup" . | fromJson }}
{{- $path := "/spec/template/spec/kubeadmConfigSpec/clusterConfiguration" }}
{{- if and (has $path $class.createdPaths) (not (include "class.hasPath" (list $class.template $path))) }}true{{ end }}
{{- end }}
{{- end }}
{{- end }}
