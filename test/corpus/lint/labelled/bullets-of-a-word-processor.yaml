apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  # want: error: .*write - instead of the dash
  – level: None
    users: [system:kube-proxy]
  - level: Metadata
