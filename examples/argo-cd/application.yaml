apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: fleet
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/fleet # Change: your repository.
    targetRevision: main
    path: fleet # Change: the folder with your policies and clusters.
  destination: {server: 'https://kubernetes.default.svc', namespace: fleet}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    syncOptions:
      - CreateNamespace=true
      # A renamed policy can be deleted only after its references have moved.
      - PruneLast=true
