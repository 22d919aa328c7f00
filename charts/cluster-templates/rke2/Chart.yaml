apiVersion: v2
name: rke2
description: A cluster with a RKE2ControlPlane that reads its audit policy from the operator
type: application
version: 0.15.0
annotations:
  controlPlaneKind: RKE2ControlPlane
