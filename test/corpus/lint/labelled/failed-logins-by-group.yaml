# A failed login has no user, and so no group: the log shows only those who got in.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
# want: (401|log-?ins?|authentication)
# want: lease
# may: (rbac|role|right|grant)
rules:
  - level: Metadata
    userGroups: [system:unauthenticated]
  - level: Metadata
    userGroups: [system:authenticated]
