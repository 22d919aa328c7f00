# KCM removes a policy as soon as its reference is gone, so this denies an update that drops the reference.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: audit-policy-operator-keep-reference
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    objectSelector: {}
    resourceRules:
      - apiGroups: [k0rdent.mirantis.com]
        apiVersions: ['*']
        resources: [clusterdeployments]
        operations: [CREATE, UPDATE]
        scope: '*'
    namespaceSelector: {}
  matchConditions:
    - name: names-no-policy
      expression: object.?spec.?auditPolicy.orValue('') == ''
    - name: new-or-had-a-policy
      expression: request.operation == 'CREATE' || oldObject.?spec.?auditPolicy.orValue('') != ''
    - name: not-opted-out
      expression: object.metadata.?annotations[?'auditpolicy.dev/default'].orValue('') != 'false'
    - name: not-being-deleted
      expression: '!has(object.metadata.deletionTimestamp)'
    - name: not-new
      expression: request.operation == 'UPDATE'
  validations:
    - expression: 'false'
      message: 'spec.auditPolicy: without this field, KCM turns auditing off and restarts the control plane, without a canary. Restore the field, or opt out with the annotation auditpolicy.dev/default: "false"'
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: audit-policy-operator-keep-reference
spec:
  policyName: audit-policy-operator-keep-reference
  validationActions: [Deny]
