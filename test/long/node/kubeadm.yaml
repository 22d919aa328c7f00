# The configuration of the test node. The test appends kubernetesVersion and apiServer to the last document.
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: 10.244.0.1 }
nodeRegistration: { name: node-1, taints: [], imagePullPolicy: Never }
skipPhases: [addon/coredns, show-join-command]
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
oomScoreAdj: 0
conntrack: { maxPerCore: 0 } # Otherwise kube-proxy resizes a table of the whole kernel.
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
networking: { podSubnet: 10.244.0.0/24, serviceSubnet: 10.96.0.0/24 }
