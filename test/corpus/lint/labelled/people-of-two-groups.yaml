# Good: people only, with what they sent. Machines are left out on purpose.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Metadata
    userGroups: ['sso:operators', 'sso:developers']
    resources:
      - { group: '', resources: [secrets, serviceaccounts/token] }
      - { group: authentication.k8s.io, resources: [tokenreviews] }
  - level: Request
    userGroups: ['sso:operators', 'sso:developers']
    verbs: [create, update, patch, delete, deletecollection]
  - level: Metadata
    userGroups: ['sso:operators', 'sso:developers']
  - level: None
