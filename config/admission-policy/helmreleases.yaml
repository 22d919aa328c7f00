# The operator changes only spec.values.audit.policyRef of a HelmRelease. RBAC cannot express this, so this policy limits its ServiceAccount,
# and a thief of its token. It ignores other requests.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: audit-policy-operator-helmreleases
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [helm.toolkit.fluxcd.io]
        apiVersions: ['*']
        resources: [helmreleases]
        operations: [CREATE, UPDATE, DELETE]
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:audit-policy-system:audit-policy-operator'
  variables:
    - name: isUpdate
      expression: request.operation == 'UPDATE'
    # Helm treats missing, null and empty maps alike. Writing or clearing the reference can turn one into another.
    - name: values
      expression: 'object.spec.?values.orValue(null) == null ? {} : object.spec.values'
    - name: oldValues
      expression: 'oldObject.spec.?values.orValue(null) == null ? {} : oldObject.spec.values'
    - name: audit
      expression: 'variables.values.?audit.orValue(null) == null ? {} : variables.values.audit'
    - name: oldAudit
      expression: 'variables.oldValues.?audit.orValue(null) == null ? {} : variables.oldValues.audit'
    - name: policyRef
      expression: 'variables.audit.?policyRef.orValue(null) == null ? {} : variables.audit.policyRef'
    - name: oldPolicyRef
      expression: 'variables.oldAudit.?policyRef.orValue(null) == null ? {} : variables.oldAudit.policyRef'
  validations:
    - expression: variables.isUpdate
      message: audit-policy-operator may neither create nor delete a HelmRelease.
      reason: Forbidden
    - expression: >-
        !variables.isUpdate || (
        object.metadata.?labels == oldObject.metadata.?labels &&
        object.metadata.?annotations == oldObject.metadata.?annotations &&
        object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers)
      message: audit-policy-operator may not change the metadata of a HelmRelease.
      reason: Forbidden
    - expression: >-
        !variables.isUpdate || (
        object.spec.all(key, key == 'values' || (key in oldObject.spec && object.spec[key] == oldObject.spec[key])) &&
        oldObject.spec.all(key, key == 'values' || key in object.spec))
      message: audit-policy-operator may change only spec.values.audit.policyRef in the spec of a HelmRelease.
      reason: Forbidden
    - expression: >-
        !variables.isUpdate || (
        variables.values.all(key, key == 'audit' || (key in variables.oldValues && variables.values[key] == variables.oldValues[key])) &&
        variables.oldValues.all(key, key == 'audit' || key in variables.values))
      message: audit-policy-operator may change only audit.policyRef in the values of a HelmRelease.
      reason: Forbidden
    - expression: >-
        !variables.isUpdate || variables.audit == variables.oldAudit || (
        variables.audit.all(key, key == 'policyRef' || (key in variables.oldAudit && variables.audit[key] == variables.oldAudit[key])) &&
        variables.oldAudit.all(key, key == 'policyRef' || key in variables.audit))
      message: audit-policy-operator may change only policyRef in the audit values of a HelmRelease.
      reason: Forbidden
    - expression: >-
        !variables.isUpdate || variables.policyRef == variables.oldPolicyRef ||
        variables.policyRef.?name.orValue(object.metadata.name + '-audit-policy') == object.metadata.name + '-audit-policy'
      message: audit-policy-operator may name only ConfigMap "<name>-audit-policy" in a HelmRelease.
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: audit-policy-operator-helmreleases
spec:
  policyName: audit-policy-operator-helmreleases
  validationActions: [Deny]
