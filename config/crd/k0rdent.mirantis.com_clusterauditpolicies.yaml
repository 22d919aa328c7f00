# Below spec.policy the schema accepts everything and keeps unknown fields. A stricter schema would silently drop a misspelled field, and the
# rule would match every user. So the policy arrives as written, and the operator and its webhook explain the mistakes.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterauditpolicies.k0rdent.mirantis.com
spec:
  group: k0rdent.mirantis.com
  scope: Namespaced
  names:
    kind: ClusterAuditPolicy
    listKind: ClusterAuditPolicyList
    plural: clusterauditpolicies
    singular: clusterauditpolicy
    shortNames: [cap]
    categories: [k0rdent]
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Ready
          type: string
          description: True if the policy is accepted. An invalid policy is delivered to no cluster.
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Rules
          type: integer
          description: Number of rules.
          jsonPath: .status.rules
        - name: Hash
          type: string
          description: Short hash, as in the clusters' file name policy-<hash>.yaml.
          jsonPath: .status.hash
        - name: Clusters
          type: integer
          description: ClusterDeployments that name the policy.
          jsonPath: .status.clusters
        - name: In Place
          type: integer
          description: Clusters to which exactly this content is delivered, and whose Audit Ready is True.
          jsonPath: .status.clustersInPlace
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Message
          type: string
          description: The errors of an invalid policy.
          priority: 1
          jsonPath: .status.conditions[?(@.type=="Ready")].message
        - name: Rolled Out
          type: string
          description: True if all control-plane nodes of all its clusters run this revision.
          jsonPath: .status.conditions[?(@.type=="RolledOut")].status
        - name: Status
          type: string
          description: The progress or the result of the rollout.
          jsonPath: .status.conditions[?(@.type=="RolledOut")].message
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            An audit policy for the clusters of this namespace. A ClusterDeployment names it in spec.auditPolicy.
          required: [spec]
          properties:
            apiVersion:
              type: string
              description: Version of this object's schema, k0rdent.mirantis.com/v1beta1.
            kind:
              type: string
              description: ClusterAuditPolicy.
            metadata:
              type: object
            spec:
              type: object
              description: >-
                The requests that the clusters record. A change reaches every cluster that names the policy.
              required: [policy]
              # Also keeps a field of the policy that is one level too high.
              x-kubernetes-preserve-unknown-fields: true
              properties:
                policy:
                  type: object
                  description: >-
                    The content of an audit.k8s.io/v1 Policy, without apiVersion, kind and metadata. It is delivered
                    only to clusters whose kube-apiserver reads it exactly as written.
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    omitManagedFields:
                      description: >-
                        Boolean. Leaves metadata.managedFields out of logged request and response bodies. A rule can
                        override it. Default false.
                      x-kubernetes-preserve-unknown-fields: true
                    omitStages:
                      description: >-
                        List of stages without events, for all rules: RequestReceived, ResponseStarted,
                        ResponseComplete, Panic. A rule can add stages, but not remove any.
                      x-kubernetes-preserve-unknown-fields: true
                    rules:
                      description: >-
                        List of rules, at least one. The first matching rule decides about a request. A request
                        without a matching rule is not logged.
                      x-kubernetes-preserve-unknown-fields: true
                      items:
                        description: One rule. It matches if all of its criteria match.
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          level:
                            description: >-
                              Required. The part of a request to log: None (nothing), Metadata (who, what and when,
                              without bodies), Request (also the request body), RequestResponse (also the response
                              body).
                            x-kubernetes-preserve-unknown-fields: true
                          users:
                            description: >-
                              List of user names, as authenticated. Absent or empty matches every user.
                            x-kubernetes-preserve-unknown-fields: true
                          userGroups:
                            description: >-
                              List of groups. The user must be in one of them. Absent or empty matches every user.
                            x-kubernetes-preserve-unknown-fields: true
                          verbs:
                            description: >-
                              List of verbs, such as get, list, watch, create, update, patch, delete,
                              deletecollection. Absent or empty matches every verb.
                            x-kubernetes-preserve-unknown-fields: true
                          resources:
                            description: >-
                              List of API groups with their resources. Cannot be combined with nonResourceURLs. A rule
                              without both matches resources and other URLs.
                            x-kubernetes-preserve-unknown-fields: true
                            items:
                              description: Resources of one API group.
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                group:
                                  description: >-
                                    API group without a version, such as apps. Empty or absent is the core group. An
                                    asterisk matches every group from Kubernetes 1.36 on.
                                  x-kubernetes-preserve-unknown-fields: true
                                resources:
                                  description: >-
                                    List of resources in plural and lower case: pods, pods/log (a subresource), pods/*
                                    (every subresource of pods), */scale (that subresource of every resource), * (all).
                                    Absent or empty matches everything in the group.
                                  x-kubernetes-preserve-unknown-fields: true
                                resourceNames:
                                  description: >-
                                    List of object names. Requires resources. Absent or empty matches every object.
                                  x-kubernetes-preserve-unknown-fields: true
                          namespaces:
                            description: >-
                              List of namespaces. The empty string matches cluster-scoped resources. Absent or empty
                              matches every namespace.
                            x-kubernetes-preserve-unknown-fields: true
                          nonResourceURLs:
                            description: >-
                              List of URL paths that are no resources, such as /healthz or /metrics*. An asterisk is
                              allowed only at the end. Cannot be combined with resources or namespaces.
                            x-kubernetes-preserve-unknown-fields: true
                          omitStages:
                            description: >-
                              List of stages without events for this rule, in addition to those of the policy.
                            x-kubernetes-preserve-unknown-fields: true
                          omitManagedFields:
                            description: >-
                              Boolean. Leaves metadata.managedFields out of the logged bodies. Overrides the setting
                              of the policy.
                            x-kubernetes-preserve-unknown-fields: true
            status:
              type: object
              description: The findings of the operator. Nobody else writes them.
              # Flux considers an object without a status ready.
              default: { observedGeneration: -1 }
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: -1
                  description: metadata.generation that this status belongs to, or -1 before the first status.
                rules:
                  type: integer
                  format: int32
                  minimum: 0
                  description: Number of rules. Absent while the policy is invalid.
                hash:
                  type: string
                  pattern: ^[0-9a-f]{8}$
                  description: >-
                    First 8 hex digits of sha256, as in the HelmRelease values and the file name. Absent while the
                    policy is invalid.
                sha256:
                  type: string
                  pattern: ^[0-9a-f]{64}$
                  description: >-
                    SHA-256 of the exact bytes that the clusters get, in hex. Absent while the policy is invalid.
                clusters:
                  type: integer
                  format: int32
                  minimum: 0
                  description: ClusterDeployments of this namespace that name the policy.
                clustersInPlace:
                  type: integer
                  format: int32
                  minimum: 0
                  description: >-
                    Clusters whose ConfigMap and HelmRelease values have exactly this content, and whose condition is
                    True. The operator updates the counts at most every 30 seconds.
                lastHandledReconcileAt:
                  type: string
                  description: >-
                    The last value of annotation reconcile.fluxcd.io/requestedAt that the operator has handled.
                conditions:
                  type: array
                  description: >-
                    Ready is True if the policy is accepted. Stalled is True while an invalid policy waits for a
                    fix, and otherwise absent. RolledOut is True when all control-plane nodes run this revision,
                    False when its rollout has failed or is halted, and otherwise Unknown.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, lastTransitionTime, reason, message]
                    properties:
                      type:
                        type: string
                        description: Type of the condition, in CamelCase.
                        maxLength: 316
                      status:
                        type: string
                        description: True, False or Unknown.
                        enum: ['True', 'False', Unknown]
                      observedGeneration:
                        type: integer
                        format: int64
                        minimum: 0
                        description: metadata.generation that the condition was set for.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status last changed.
                      reason:
                        type: string
                        description: Reason of the status, as one CamelCase word for programs.
                        minLength: 1
                        maxLength: 1024
                      message:
                        type: string
                        description: Explanation for people.
                        maxLength: 32768
