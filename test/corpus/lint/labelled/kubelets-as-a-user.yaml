# The same exam, with the group written as a user. kube-proxy and the tokens are right.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets, serviceaccounts/token]
  # want: \ba group\b|(under|as|to|write|in) userGroups
  # noise: matches no request
  - level: Request
    users: ['system:nodes']
  - level: None
