# Controllers that fill the log, by the names of their ServiceAccounts.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    users:
      # want: system:serviceaccount:flux-system:kustomize-controller
      - flux-system/kustomize-controller
      # want: system:serviceaccount:kube-system:metrics-server
      - kube-system:metrics-server
      # want: system:serviceaccount:NAMESPACE:keda-operator
      - keda-operator
      # want: system:serviceaccount:velero:velero
      - serviceaccount:velero:velero
      - jenkins
      - sso:maria
  - level: Metadata
