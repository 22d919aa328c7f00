apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    users:
      # want: error: .*space.*write system:kube-scheduler
      - system: kube-scheduler
      # want: error: .*space.*write system:serviceaccount:argocd:argocd-server
      - system: serviceaccount:argocd:argocd-server
    verbs: [get, list]
  - level: Metadata
