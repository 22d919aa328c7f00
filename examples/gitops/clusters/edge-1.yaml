apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterDeployment
metadata:
  name: edge-1
  namespace: fleet
  annotations: {auditpolicy.dev/wave: '-1'} # Only for staging, which tests each edit.
spec:
  auditPolicy: baseline
---
# Without KCM only: KCM makes this HelmRelease from spec.template of the ClusterDeployment.
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: edge-1
  namespace: fleet
spec:
  interval: 10m
  # Flux applies no values without a policy, even if this HelmRelease is replaced or rebuilt.
  dependsOn:
    - name: edge-1 # The name of this HelmRelease.
      readyExpr: has(self.spec.values.audit) && has(self.spec.values.audit.policyRef)
  chart:
    spec:
      chart: charts/cluster-templates/k0smotron # Change: the chart of your control plane.
      reconcileStrategy: Revision
      sourceRef: {kind: GitRepository, name: cluster-charts}
  values:
    version: v1.36.3-k0s.0
    infrastructureRef: # Change: the infrastructure of this cluster.
      apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
      kind: RemoteCluster
      name: edge-1
    audit:
      logPath: '-' # The operator adds policyRef here: leave it out.
