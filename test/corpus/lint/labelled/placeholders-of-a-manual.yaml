# A manual's example, half filled in, with names as kubectl takes them.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    users:
      # want: error: .*real name instead of <namespace>
      - system:serviceaccount:<namespace>:<name>
      # want: error: .*write system:serviceaccount:shop:web
      - system:serviceaccount:Shop:web
      # want: write system:kube-scheduler
      - kube-scheduler
    verbs: [get]
  - level: Metadata
    # want: error: .*no exceptions.*Put a rule
    namespaces: ['!kube-system']
  - level: Metadata
    resources:
      - resources: [configmaps]
        # want: error: .*write aws-auth
        resourceNames: [kube-system/aws-auth]
      # want: write pods/log, pods/portforward
      - resources: [pods/logs, pods/port-forward]
  - level: None
    nonResourceURLs:
      # want: error: .*write /metrics\*
      - /metrics.*
  - level: Metadata
