# What GitOps applies, in full. It applies secrets, too.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
# want: lease
rules:
  # want: ^error.*(secret|token)
  - level: RequestResponse
    users:
      - system:serviceaccount:argocd:application-controller
      - system:serviceaccount:flux-system:kustomize-controller
    verbs: [create, update, patch, delete]
  # noise: comes first
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets, configmaps, serviceaccounts/token]
      - group: authentication.k8s.io
  - level: RequestResponse
    namespaces: [billing, shop]
    verbs: [create, update, patch, delete]
  # may: (rbac|role|right|grant)
  - level: Metadata
