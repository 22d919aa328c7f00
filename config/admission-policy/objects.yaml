# RBAC grants permissions on all ConfigMaps and ControllerRevisions, and cannot limit the creation of Secrets by name. This policy limits the
# operator's ServiceAccount, and a thief of its token, to the operator's own objects. It ignores other requests.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: audit-policy-operator-objects
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ['']
        apiVersions: [v1]
        resources: [configmaps, secrets]
        operations: [CREATE, UPDATE, DELETE]
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [controllerrevisions]
        operations: [CREATE, UPDATE, DELETE]
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:audit-policy-system:audit-policy-operator'
  variables:
    - name: metadata
      expression: "request.operation == 'DELETE' ? oldObject.metadata : object.metadata"
    - name: isSecret
      expression: request.resource.resource == 'secrets'
  validations:
    # The operator can read this Secret, so it must not create it as a token of another ServiceAccount. A Secret's type is immutable.
    - expression: >-
        !variables.isSecret || (
        variables.metadata.name == 'audit-policy-operator-webhook-tls' &&
        (request.operation != 'CREATE' || dyn(object).type == 'kubernetes.io/tls'))
      message: audit-policy-operator may write only the TLS Secret of its webhooks.
      reason: Forbidden
    - expression: >-
        variables.isSecret || (
        request.resource.resource == 'configmaps'
        ? variables.metadata.name.endsWith('-audit-policy')
        : variables.metadata.name.startsWith('audit-policy-'))
      message: audit-policy-operator may write only ConfigMaps named "*-audit-policy" and ControllerRevisions named "audit-policy-*".
      reason: Forbidden
    # An update may add the label: another writer removed it, or KCM made the ConfigMap.
    - expression: variables.isSecret || variables.metadata.?labels[?'app.kubernetes.io/managed-by'] == optional.of('audit-policy-operator')
      message: audit-policy-operator may write only objects with the label "app.kubernetes.io/managed-by=audit-policy-operator".
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: audit-policy-operator-objects
spec:
  policyName: audit-policy-operator-objects
  validationActions: [Deny]
