# Each has the name and namespace of its Cluster.
apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterDeployment
metadata:
  name: staging
  annotations: { auditpolicy.dev/wave: '-1' }
spec: { auditPolicy: baseline }
---
apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterDeployment
metadata: { name: edge-1 }
spec: { auditPolicy: baseline }
