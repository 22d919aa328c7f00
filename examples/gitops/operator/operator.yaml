apiVersion: v1
kind: Namespace
metadata:
  name: audit-policy-system
  annotations:
    # Helm stores the release here, and needs it to uninstall the webhooks.
    kustomize.toolkit.fluxcd.io/prune: disabled
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: audit-policy-operator
  namespace: audit-policy-system
spec:
  interval: 1h
  url: https://git.example.com/audit-policy-operator # Change: your clone of the project.
  ref: {branch: main}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: audit-policy-operator
  namespace: audit-policy-system
spec:
  interval: 1h
  chart:
    spec:
      chart: charts/audit-policy-operator
      reconcileStrategy: Revision
      sourceRef: {kind: GitRepository, name: audit-policy-operator}
  # An image that comes later heals the release; by default Flux would give up.
  install: {strategy: {name: RetryOnFailure, retryInterval: 1m}}
  upgrade: {strategy: {name: RetryOnFailure, retryInterval: 1m}}
  values:
    image:
      repository: registry.example.com/audit-policy-operator # Change: where you have pushed the image.
    crds:
      standaloneClusterDeployment: true # Change to false where KCM runs.
    injection: {enabled: false} # Change to true to inject policies into labelled KubeadmControlPlanes. That needs Kubernetes 1.36.
