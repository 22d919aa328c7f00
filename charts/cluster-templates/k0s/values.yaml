# The version of the control plane, such as v1.36.3+k0s.0.
version: ''
replicas: 3

# The infrastructure of the cluster and of its control-plane machines, each as {apiVersion, kind, name}.
infrastructureRef: {}
machineTemplateRef: {}

# Additions to the Cluster and to its control plane: metadata.labels, metadata.annotations and any field of spec.
# Maps are merged, and lists are appended to those of the chart.
cluster: {}
#  spec:
#    clusterNetwork:
#      pods: {cidrBlocks: [192.168.0.0/16]}
controlPlane: {}
#  spec:
#    k0sConfigSpec:
#      args: [--enable-cloud-provider]
#      k0s: {spec: {network: {provider: calico}}}

# Whether controllers also run a kubelet. Without one, no Machine becomes Ready. A change replaces the Machines.
# If this is not set, a new cluster gets true, and an existing cluster stays as it is.
# enableWorker: true

# Whether the control plane holds the policy itself, instead of a reference to the ConfigMap. A change replaces the Machines.
# If this is not set, a new cluster gets true, and an existing cluster switches with its next change of the policy or of audit.
# inlinePolicy: true

# Changing these settings restarts the control plane without a canary. Make one commit for each wave.
audit:
  # "-" is the standard output of kube-apiserver, a path is a file on the node, and '' is no log (then a webhook is needed).
  # values.schema.json describes the other settings. The operator adds policyRef.
  logPath: '-'
