# A field one level too deep. kube-apiserver drops it, and with it every change of pods.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  # want: \bverbs\b
  - level: None
    resources:
      - group: ''
        resources: [pods]
        verbs: [get, list, watch]
  - level: Metadata
