# The version of the control plane, as its provider writes it: v1.36.3+k0s.0, v1.36.3-k0s.0 (k0smotron), v1.36.3 (kubeadm), v1.36.3+rke2r1.
version: ''
replicas: 3

# The infrastructure that the cluster and its control-plane machines use: {apiVersion, kind, name}. Hosted control planes have no machines.
infrastructureRef: {}
machineTemplateRef: {}

audit:
  # "-" is the standard output of kube-apiserver, a path is a file on the node, and '' is no log (then a webhook is needed).
  # values.schema.json describes the other settings. The operator adds policyRef.
  logPath: '-'
