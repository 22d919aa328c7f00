# Flux applies the folders in this order. Each waits until the one before is ready.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: audit-policy-operator
  namespace: flux-system
spec:
  interval: 1h
  retryInterval: 1m
  timeout: 10m
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./operator
  prune: true
  wait: true
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: audit-policies
  namespace: flux-system
spec:
  dependsOn:
    - name: audit-policy-operator
  interval: 1h
  retryInterval: 1m
  timeout: 5m
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./policies
  # A renamed policy is still in use at this point. Its deletion would be denied, and that would block the clusters.
  prune: false
  wait: true
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: clusters
  namespace: flux-system
spec:
  dependsOn:
    - name: audit-policies
  interval: 1h
  retryInterval: 1m
  timeout: 5m
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./clusters
  prune: true
  # No wait: a control plane takes long to roll out, and the next commit would wait for it.
---
# Ready when all nodes run the policy. Keep it out of every dependsOn, or a failed rollout would block its own fix.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: audit-rollout
  namespace: flux-system
spec:
  dependsOn:
    - name: clusters
  interval: 10m
  retryInterval: 1m
  timeout: 5m
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./rollout
  prune: false
  healthChecks: # List each policy that clusters reference.
    - {apiVersion: k0rdent.mirantis.com/v1beta1, kind: ClusterAuditPolicy, namespace: fleet, name: baseline}
  healthCheckExprs:
    - apiVersion: k0rdent.mirantis.com/v1beta1
      kind: ClusterAuditPolicy
      failed: status.conditions.exists(c, c.type == 'RolledOut' && c.status == 'False')
      # The status is also True while no cluster references the policy.
      current: status.conditions.exists(c, c.type == 'RolledOut' && c.reason == 'Succeeded')
