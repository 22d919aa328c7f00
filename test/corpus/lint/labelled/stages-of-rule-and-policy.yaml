# The stages of the policy and of a rule add up: of changes to roles nothing is left.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: (nothing|never|no event|not recorded|outcome|how requests end|stage)
  - level: Request
    verbs: [create, update, patch, delete]
    resources: [{ group: rbac.authorization.k8s.io }]
    omitStages: [ResponseStarted, ResponseComplete]
  # want: lease
  - level: Metadata
