{{- /*
Fills in spec.auditPolicy of annotated clusters (ADR 17). A new cluster or a draft gets its desired policy, and a running cluster whose
manifest drops the field keeps the current one. watchNamespaces is ignored, because these clusters must stay audited without an operator.
*/}}

{{- /* A running cluster can be set to dryRun too, but then keeps KCM's condition. */}}
{{- define "audit-policy-operator.wasDraft" -}}
(oldObject.?spec.?dryRun.orValue(false) && !oldObject.?status.?conditions.orValue([]).exists(c, c.type == 'HelmReleaseReady'))
{{- end }}

{{- define "audit-policy-operator.keepPolicyRules" -}}
- apiGroups: [k0rdent.mirantis.com]
  apiVersions: ['*']
  resources: [clusterdeployments]
  operations: [CREATE, UPDATE]
  scope: '*'
{{- end }}

{{- define "audit-policy-operator.keepPolicyConditions" -}}
{{- $wasDraft := include "audit-policy-operator.wasDraft" . -}}
matchConditions:
  - name: has-annotation
    expression: has(object.spec) && object.metadata.?annotations[?'auditpolicy.dev/policy'].orValue('') != ''
  # A draft's field follows its annotation, unless a user has set the field to another name.
  - name: field-is-missing-or-outdated
    expression: >-
      object.?spec.?auditPolicy.orValue('') == '' || (request.operation == 'UPDATE' && {{ $wasDraft }} &&
      object.spec.auditPolicy == oldObject.metadata.?annotations[?'auditpolicy.dev/policy'].orValue('') &&
      object.spec.auditPolicy != object.metadata.?annotations[?'auditpolicy.dev/policy'].orValue(''))
  # The first policy of a running cluster is a rollout like any other.
  - name: new-or-had-a-policy
    expression: request.operation == 'CREATE' || oldObject.?spec.?auditPolicy.orValue('') != '' || {{ $wasDraft }}
  # KCM does not delete a cluster whose policy is missing, so a user must be able to clear that reference.
  - name: not-being-deleted
    expression: '!has(object.metadata.deletionTimestamp)'
{{- end }}

{{- /* The admission policy and its binding outlive the release. */}}
{{- define "audit-policy-operator.keepPolicyMetadata" -}}
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-keep-policy
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    # Argo CD prunes an object despite Helm's annotation.
    argocd.argoproj.io/sync-options: Prune=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
{{- end }}

{{- $fullname := include "audit-policy-operator.fullname" . }}
{{- if include "audit-policy-operator.hasMutatingWebhook" . }}
---
# Denies a request that keep-policy-webhook.yaml has not filled in.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
{{ include "audit-policy-operator.keepPolicyMetadata" . }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      {{- include "audit-policy-operator.keepPolicyRules" . | nindent 6 }}
  {{- include "audit-policy-operator.keepPolicyConditions" . | nindent 2 }}
  validations:
    # The match conditions select only the requests to deny.
    - expression: 'false'
      message: 'spec.auditPolicy: audit-policy-operator did not fill it in. Try again when the operator runs. If it is uninstalled, move the name from annotation auditpolicy.dev/policy to this field.'
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
{{ include "audit-policy-operator.keepPolicyMetadata" . }}
spec:
  policyName: {{ $fullname }}-keep-policy
  validationActions: [Deny]
{{- else if .Values.kcmRollouts.enabled }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
{{ include "audit-policy-operator.keepPolicyMetadata" . }}
spec:
  failurePolicy: Fail
  reinvocationPolicy: IfNeeded
  matchConstraints:
    # Argo CD does not know the defaults of a MutatingAdmissionPolicy, and would stay out of sync without them.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      {{- include "audit-policy-operator.keepPolicyRules" . | nindent 6 }}
  {{- include "audit-policy-operator.keepPolicyConditions" . | nindent 2 }}
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: 'add', path: '/spec/auditPolicy',
          value: request.operation == 'CREATE' || {{ include "audit-policy-operator.wasDraft" . }}
          ? object.metadata.annotations['auditpolicy.dev/policy'] : oldObject.spec.auditPolicy}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
{{ include "audit-policy-operator.keepPolicyMetadata" . }}
spec:
  policyName: {{ $fullname }}-keep-policy
{{- end }}
