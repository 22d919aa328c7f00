# Optional: only the operator and the garbage collector may write ConfigMaps with audit policies. Tenants with permissions on ConfigMaps cannot
# change them, but cluster administrators (system:masters) can. Adapt the operator's namespace and ServiceAccount. Where KCM 1.10 or newer
# writes these ConfigMaps, add its account (system:serviceaccount:kcm-system:kcm-controller-manager), also with kcmRollouts.enabled.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: audit-policy-configmaps
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ['']
        apiVersions: [v1]
        resources: [configmaps]
        operations: [CREATE, UPDATE, DELETE]
  matchConditions:
    - name: holds-an-audit-policy
      expression: "(request.operation == 'DELETE' ? oldObject : object).metadata.name.endsWith('-audit-policy')"
    - name: written-by-another
      expression: >-
        !('system:masters' in request.userInfo.groups) && !(request.userInfo.username in [
        'system:serviceaccount:audit-policy-system:audit-policy-operator',
        'system:serviceaccount:kube-system:generic-garbage-collector',
        'system:serviceaccount:kube-system:namespace-controller'])
  validations:
    - expression: 'false'
      message: ConfigMaps named "*-audit-policy" hold the audit policies of clusters. Only audit-policy-operator may write them.
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: audit-policy-configmaps
spec:
  policyName: audit-policy-configmaps
  validationActions: [Deny]
