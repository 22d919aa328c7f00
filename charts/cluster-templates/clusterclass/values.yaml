# spec.topology of the Cluster: classRef and version, and optionally controlPlane, workers and your own variables.
# The chart adds the variable `audit`. The class needs the variable and the patches in class/kubeadm.yaml.
topology: {}

# spec.clusterNetwork, labels and annotations of the Cluster.
clusterNetwork: {}
clusterLabels: {}
clusterAnnotations: {}

# Changing these settings restarts the control plane without a canary. Make one commit for each wave.
audit:
  # "-" is the standard output of kube-apiserver, a path is a file on the node, and '' is no log (then a webhook is needed).
  # The patches also take logMaxAge, logMaxBackup, logMaxSize, webhook.secretName and webhook.secretKey.
  # The operator adds policyRef.
  logPath: '-'
