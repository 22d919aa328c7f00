# What administrators do, in full: their secrets, too.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: ^error.*(secret|token)
  # may: \b(reads?|lists?)\b
  - level: RequestResponse
    userGroups: ['sso:cluster-admins']
  - level: None
