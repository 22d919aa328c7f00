# The page had hyphens that do not break, and a blank of the same kind.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    # want: error: .*U\+2011.*write kube-system
    namespaces: [kube‑system]
  - level: Metadata
    # want: error: .*U\+00A0.*write jane@example\.com
    users: ["jane@example.com "]
  - level: Metadata
    resources:
      - resources: [configmaps]
        # want: error: .*U\+200B.*write cluster-settings
        resourceNames: [cluster-​settings]
