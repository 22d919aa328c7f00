{{- if .Values.clusterClass.enabled }}
{{- $operator := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "audit-policy-operator.serviceAccountName" .) }}
# The operator, and a thief of its token, may change only two annotations, and only on Clusters that have opted in.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-clusters
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [cluster.x-k8s.io]
        apiVersions: ['*']
        resources: [clusters]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == '{{ $operator }}'
  variables:
    # Each entry has the new map, the old map, and the only key in which they may differ.
    - name: levels
      expression: >-
        [[dyn(object.metadata.?annotations.orValue({})), dyn(oldObject.metadata.?annotations.orValue({})), dyn('auditpolicy.dev/content')],
        [dyn(object.spec), dyn(oldObject.spec), dyn('topology')],
        [dyn(object.spec.topology), dyn(oldObject.spec.topology), dyn('controlPlane')],
        [dyn(object.spec.topology.?controlPlane.orValue({})), dyn(oldObject.spec.topology.?controlPlane.orValue({})), dyn('metadata')],
        [dyn(object.spec.topology.?controlPlane.?metadata.orValue({})), dyn(oldObject.spec.topology.?controlPlane.?metadata.orValue({})), dyn('annotations')],
        [dyn(object.spec.topology.?controlPlane.?metadata.?annotations.orValue({})), dyn(oldObject.spec.topology.?controlPlane.?metadata.?annotations.orValue({})), dyn('auditpolicy.dev/request')]]
  validations:
    - expression: oldObject != null && oldObject.metadata.?labels[?'auditpolicy.dev/delivery'] == optional.of('annotation')
      message: audit-policy-operator may change only Clusters with the label auditpolicy.dev/delivery=annotation.
      reason: Forbidden
    - expression: >-
        object.metadata.?labels == oldObject.metadata.?labels &&
        object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers &&
        variables.levels.all(level,
        level[0].all(key, key == level[2] || (key in level[1] && level[0][key] == level[1][key])) &&
        level[1].all(key, key == level[2] || key in level[0]))
      message: audit-policy-operator may change only its own two annotations of a Cluster.
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-clusters
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
spec:
  policyName: {{ include "audit-policy-operator.fullname" . }}-clusters
  validationActions: [Deny]
---
# Nobody else may write those annotations, because that would bypass the minimum and the canary. The patch of a ClusterClass ignores the
# label, so this policy covers Clusters without it too.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-cluster-annotations
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    {{- with .Values.watchNamespaces }}
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}
    {{- end }}
    resourceRules:
      - apiGroups: [cluster.x-k8s.io]
        apiVersions: ['*']
        resources: [clusters]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: by-another-user
      expression: request.userInfo.username != '{{ $operator }}'
  variables:
    - name: content
      expression: object.metadata.?annotations[?'auditpolicy.dev/content'].orValue('')
    - name: oldContent
      expression: "oldObject == null ? '' : oldObject.metadata.?annotations[?'auditpolicy.dev/content'].orValue('')"
    - name: marker
      expression: object.?spec.?topology.?controlPlane.?metadata.?annotations[?'auditpolicy.dev/request'].orValue('')
    - name: oldMarker
      expression: "oldObject == null ? '' : oldObject.?spec.?topology.?controlPlane.?metadata.?annotations[?'auditpolicy.dev/request'].orValue('')"
    # "clusterctl move" and backup tools create Clusters that already have a control plane. The permission is part of cluster-admin.
    - name: isRestore
      expression: >-
        oldObject == null && object.?spec.?controlPlaneRef.hasValue() &&
        authorizer.group('auditpolicy.dev').resource('deliveries').check('restore').allowed()
    # The field manager tells "kubectl audit-policy release" from an administrator's tool that replaces the whole object.
    # "clusterctl move" replaces all annotations of a paused Cluster just before it deletes that Cluster.
    - name: isRelease
      expression: >-
        variables.content == '' && (request.options.?fieldManager.orValue('') == 'audit-policy-operator' ||
        (object.?spec.?paused.orValue(false) && object.metadata.?annotations[?'clusterctl.cluster.x-k8s.io/delete-for-move'].hasValue())) &&
        authorizer.group('auditpolicy.dev').resource('deliveries').check('release').allowed()
  validations:
    - expression: variables.content == variables.oldContent || variables.isRestore || variables.isRelease
      message: Only audit-policy-operator may set, change or remove the annotation auditpolicy.dev/content. Leave it out of your manifest, apply that instead of replacing the Cluster, and choose the policy in the ClusterDeployment. If an earlier apply included the annotation, first run "kubectl apply set-last-applied" with your manifest.
      reason: Forbidden
    # A client-side apply deletes the marker together with controlPlane.metadata, which is harmless.
    - expression: variables.marker == '' || variables.marker == variables.oldMarker || variables.isRestore
      message: Only audit-policy-operator may set the annotation auditpolicy.dev/request. Leave it out of your manifest.
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ include "audit-policy-operator.fullname" . }}-cluster-annotations
  labels:
    {{- include "audit-policy-operator.labels" . | nindent 4 }}
spec:
  policyName: {{ include "audit-policy-operator.fullname" . }}-cluster-annotations
  validationActions: [Deny]
{{- end }}
