apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  # want: error: .*ordinary space instead of .*U\+00A0
  - level: None
    users: [system:kube-proxy]
  - level: Metadata
