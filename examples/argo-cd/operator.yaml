apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: audit-policy-operator
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/audit-policy-operator # Change: your clone of the project.
    targetRevision: main
    path: charts/audit-policy-operator
    helm:
      valuesObject:
        image:
          repository: registry.example.com/audit-policy-operator # Change: where you have pushed the image.
        # Change: without KCM, uncomment the next line. Beside KCM, it would replace KCM's ClusterDeployment CRD.
        # crds: {standaloneClusterDeployment: true}
        clusterClass: {enabled: true} # Change: false if all clusters have a HelmRelease.
        # Change: if your kube-prometheus-stack has another release name, uncomment these lines. Argo CD cannot look that name up.
        # metrics:
        #   serviceMonitor: {labels: {release: monitoring}}
        #   prometheusRule: {labels: {release: monitoring}}
  destination: {server: 'https://kubernetes.default.svc', namespace: audit-policy-system}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    retry: {limit: -1, refresh: true, backoff: {maxDuration: 30s}}
    syncOptions:
      - CreateNamespace=true
      - ServerSideApply=true
