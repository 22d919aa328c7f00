apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata:
  name: baseline
  annotations: {argocd.argoproj.io/sync-wave: '-1'}
spec:
  policy: # Change: "kubectl audit-policy generate baseline" prints a complete policy.
    omitStages: [RequestReceived]
    rules:
      - level: Metadata
