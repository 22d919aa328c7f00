apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: fleet
  namespace: flux-system
spec:
  # If Flux installs the operator, wait for it. A cluster that is created before the chart starts without auditing.
  # dependsOn: [{name: audit-policy-operator}]
  interval: 1h
  retryInterval: 1m
  timeout: 5m
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./fleet
  # A renamed policy is in use until its last cluster has moved, so its deletion would be denied.
  prune: false
  # No wait: a control plane takes long to roll out, and a revert would wait for it.
