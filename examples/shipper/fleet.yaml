# Installs the shipper in each present and future Cluster of one namespace. Apply it through kustomization.yaml.
apiVersion: addons.cluster.x-k8s.io/v1beta2
kind: ClusterResourceSet
metadata: {name: audit-log-shipper}
spec:
  strategy: Reconcile
  clusterSelector: # An empty selector would match no Cluster.
    matchExpressions: [{key: audit-log-shipper, operator: NotIn, values: [disabled]}]
  resources:
    - {kind: ConfigMap, name: audit-log-shipper}
    # - {kind: Secret, name: audit-store}
