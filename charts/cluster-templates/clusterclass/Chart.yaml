apiVersion: v2
name: clusterclass
description: A cluster from a ClusterClass that reads its audit policy from the operator
type: application
version: 0.15.0
