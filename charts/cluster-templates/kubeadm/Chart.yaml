apiVersion: v2
name: kubeadm
description: A cluster with a KubeadmControlPlane that reads its audit policy from the operator
type: application
version: 0.15.0
annotations:
  controlPlaneKind: KubeadmControlPlane
