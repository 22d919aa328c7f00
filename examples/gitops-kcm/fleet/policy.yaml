apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata:
  name: baseline-v1 # Use a new name for each change of the rules: KCM's policies are immutable.
  namespace: fleet
  labels:
    k0rdent.mirantis.com/component: kcm # Includes the policy in KCM's ManagementBackup.
spec:
  policy:
    rules:
      - level: Metadata
