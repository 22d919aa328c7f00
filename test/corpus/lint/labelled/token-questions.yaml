# Good: who asks for a token, for which audience and how long. The token is in the answer, which is left out.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Request
    verbs: [create]
    resources:
      - group: ''
        resources: [serviceaccounts/token]
  - level: None
