apiVersion: v2
name: k0s
description: A cluster with a K0sControlPlane that reads its audit policy from the operator
type: application
version: 0.15.0
annotations:
  controlPlaneKind: K0sControlPlane
