# The version of the control plane, such as v1.36.3-k0s.0.
version: ''
replicas: 3

# The infrastructure of the cluster, as {apiVersion, kind, name}.
infrastructureRef: {}

# Additions to the Cluster and to its control plane: metadata.labels, metadata.annotations and any field of spec.
# Maps are merged, and lists are appended to those of the chart.
cluster: {}
#  spec:
#    clusterNetwork:
#      pods: {cidrBlocks: [192.168.0.0/16]}
controlPlane: {}
#  spec:
#    service: {type: NodePort} # A new cluster gets LoadBalancer, unless it has an externalAddress or an ingress.
#    externalAddress: edge-1.example.com

# Changing these settings restarts the control plane without a canary. Make one commit for each wave.
audit:
  # "-" is the standard output of kube-apiserver, and '' is no log (then a webhook is needed).
  # values.schema.json describes the other settings. The operator adds policyRef.
  logPath: '-'
