# The version of the control plane, such as v1.36.3.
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
#    kubeadmConfigSpec:
#      preKubeadmCommands: [swapoff -a]
#      clusterConfiguration:
#        apiServer: {certSANs: [edge-1.example.com]}

# Replaces a control-plane Machine that gets no Node in time, such as one whose API server refuses its policy.
# Without this, the provider waits for that Machine for ever, and a corrected policy does not arrive.
# The chart creates no MachineHealthCheck for one replica, because deleting the Machine can cost etcd its quorum.
machineHealthCheck:
  enabled: false
  # Longer than your slowest machine needs to start and join.
  nodeStartupTimeoutSeconds: 600

# Changing these settings restarts the control plane without a canary. Make one commit for each wave.
audit:
  # "-" is the standard output of kube-apiserver, a path is a file on the node, and '' is no log (then a webhook is needed).
  # values.schema.json describes the other settings. The operator adds policyRef.
  logPath: '-'
