# Stand-in for the ClusterAuditPolicy CRD of KCM 1.13, made from its documented behaviour: no status, no columns,
# at least one rule, spec immutable, and a typed schema, so that unknown fields are pruned.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterauditpolicies.k0rdent.mirantis.com
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: k0rdent.mirantis.com
  scope: Namespaced
  names:
    kind: ClusterAuditPolicy
    listKind: ClusterAuditPolicyList
    plural: clusterauditpolicies
    singular: clusterauditpolicy
  versions:
    - name: v1beta1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: Spec is immutable
              properties:
                policy:
                  type: object
                  required: [rules]
                  properties:
                    omitManagedFields: { type: boolean }
                    omitStages: { type: array, items: { type: string } }
                    rules:
                      type: array
                      minItems: 1
                      items:
                        type: object
                        required: [level]
                        properties:
                          level: { type: string }
                          users: { type: array, items: { type: string } }
                          userGroups: { type: array, items: { type: string } }
                          verbs: { type: array, items: { type: string } }
                          resources:
                            type: array
                            items:
                              type: object
                              properties:
                                group: { type: string }
                                resources: { type: array, items: { type: string } }
                                resourceNames: { type: array, items: { type: string } }
                          namespaces: { type: array, items: { type: string } }
                          nonResourceURLs: { type: array, items: { type: string } }
                          omitStages: { type: array, items: { type: string } }
                          omitManagedFields: { type: boolean }
