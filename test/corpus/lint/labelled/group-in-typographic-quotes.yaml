apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Request
    resources:
      # want: error: .*quote “.*write apps
      - group: “apps”
        resources: [deployments]
  # want: error: .*no namespace .*write prod
  - level: Metadata
    namespaces: [“prod”]
  - level: Metadata
