# The second rule is never reached, luckily: moved up, it would write secrets into the log.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
# want: ^(?!.*\b(move it|put it) before).*(no request|never|unreach|cover|takes all|already)
rules:
  # may: (eviction|ephemeral)
  - level: Metadata
    resources:
      - group: ''
        resources: [namespaces, pods, secrets, configmaps]
  - level: RequestResponse
    verbs: [create, update, delete]
    resources:
      - group: ''
        resources: [secrets]
  # want: allow-list
  # noise: (attach|rbac|controls|administrators)
  - level: None
