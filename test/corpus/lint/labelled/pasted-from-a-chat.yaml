# The chat replaced every quote.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
# want: lease
# may: (rbac|role|right|grant)
rules:
  - level: None
    # want: error: .*quote “.*write system:kube-proxy
    users: [“system:kube-proxy”]
    # want: error: .*quote “.*write watch
    verbs: [“watch”]
    resources:
      # want: error: .*quote ‘.*write endpoints
      - resources: [‘endpoints’]
  - level: Metadata
