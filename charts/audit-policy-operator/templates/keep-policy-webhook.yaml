{{- if include "audit-policy-operator.hasMutatingWebhook" . }}
{{- if not .Values.webhook.enabled }}
{{- fail "kcmRollouts.enabled: before Kubernetes 1.36, also set webhook.enabled" }}
{{- end }}
{{- $fullname := include "audit-policy-operator.fullname" . }}
# Does the work of the mutating admission policy in keep-policy.yaml, for the same requests.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ $fullname }}-keep-policy
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
  {{- if .Values.webhook.certManager.enabled }}
  annotations:
    cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/{{ $fullname }}-webhook
  {{- end }}
webhooks:
  - name: keep-policy.auditpolicy.dev
    admissionReviewVersions: [v1]
    sideEffects: None
    # The validating admission policy denies the request instead, with advice, and also after an uninstall.
    failurePolicy: Ignore
    reinvocationPolicy: IfNeeded
    timeoutSeconds: 5
    clientConfig:
      service:
        name: {{ $fullname }}-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-clusterdeployment
        port: 443
    rules:
      {{- include "audit-policy-operator.keepPolicyRules" . | nindent 6 }}
    {{- include "audit-policy-operator.keepPolicyConditions" . | nindent 4 }}
---
# Whoever can edit a mutating webhook can rewrite any object. So the operator, and a thief of its token, may change only the caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-mutating-webhook
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [admissionregistration.k8s.io]
        apiVersions: [v1]
        resources: [mutatingwebhookconfigurations]
        operations: [UPDATE]
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "audit-policy-operator.serviceAccountName" . }}'
  variables:
    - name: new
      expression: dyn(object.webhooks[0])
    - name: old
      expression: dyn(oldObject.webhooks[0])
  validations:
    - expression: >-
        object.?webhooks.orValue([]).size() == 1 &&
        object.metadata.?labels == oldObject.metadata.?labels &&
        object.metadata.?annotations == oldObject.metadata.?annotations &&
        dyn(object.metadata).?ownerReferences == dyn(oldObject.metadata).?ownerReferences &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers &&
        variables.new.size() == variables.old.size() &&
        variables.old.all(key, key == 'clientConfig' || variables.new[?key] == variables.old[?key]) &&
        variables.new.clientConfig.?service == variables.old.clientConfig.?service
      message: audit-policy-operator may change only the caBundle of its mutating webhook.
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-mutating-webhook
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
spec:
  policyName: {{ $fullname }}-mutating-webhook
  validationActions: [Deny]
{{- end }}
