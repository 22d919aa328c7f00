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
    # Prune manually. A policy in use cannot be deleted, and PruneLast waits for paused clusters, so either would block a revert.
    automated: {selfHeal: true}
    # Each retry takes the newest commit, so that a failed sync does not delay its own fix.
    retry: {limit: -1, refresh: true, backoff: {maxDuration: 30s}}
    syncOptions:
      - CreateNamespace=true
      # Otherwise a halted policy blocks commits that do not change it.
      - ApplyOutOfSyncOnly=true
      # A client-side apply deletes policyRef when Git drops the audit block of a HelmRelease.
      - ServerSideApply=true
