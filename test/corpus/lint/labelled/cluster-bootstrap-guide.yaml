# From a guide to install a cluster by hand.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Metadata
    resources:
      - group: ''
        resources: [configmaps, secrets]
  # may: \b(reads?|lists?)\b
  - level: RequestResponse
    resources:
      - group: rbac.authorization.k8s.io
        resources: [clusterrolebindings, clusterroles, rolebindings, roles]
  # want: authentication\.k8s\.io
  - level: RequestResponse
    verbs: [create]
    resources:
      - group: ''
        resources: [tokenreviews]
  # want: (bod(y|ies)|session|stream|Metadata)
  - level: RequestResponse
    verbs: [create, update, patch, delete]
    resources:
      - group: ''
        resources: [pods/portforward, pods/exec, pods/attach]
  # want: lease
  - level: Metadata
