apiVersion: v2
name: kcm-components
description: Stands in for every component that KCM installs. It only announces the providers of docker-hosted-cp.
version: 1.0.0
annotations:
  cluster.x-k8s.io/provider: infrastructure-docker, control-plane-k0sproject-k0smotron, bootstrap-k0sproject-k0smotron
  cluster.x-k8s.io/v1beta2: v1beta2
