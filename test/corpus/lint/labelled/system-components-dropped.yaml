# A platform's policy that leaves out "the system": most break-ins act as one of these accounts.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: (?=.*\bexec\b)(?=.*(rbac|role|right|permission))
  # noise: (attach|rbac|controls|administrators)
  - level: None
    userGroups: ['system:serviceaccounts:kube-system']
  # want: system:node\b(?!s)
  # may: secrets
  - level: None
    users: [system:apiserver, system:kube-scheduler, system:kube-controller-manager, system:node]
  # want: (?=.*\bexec\b)(?=.*(rbac|role|right|permission))
  # noise: (attach|rbac|controls|administrators)
  - level: None
    userGroups:
      - 'system:serviceaccounts:fleet-agents'
      - 'system:serviceaccounts:monitoring'
  # may: (rbac|role|right|grant)
  # want: lease
  - level: Metadata
