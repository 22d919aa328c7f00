apiVersion: v2
name: k0smotron
description: A cluster with a K0smotronControlPlane that reads its audit policy from the operator
type: application
version: 0.15.0
annotations:
  controlPlaneKind: K0smotronControlPlane
