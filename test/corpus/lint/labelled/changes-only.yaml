# "Reads are noise." Shells, port-forwards and stolen secrets are reads, too.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
# want: (no rule|deletecollection|401|login)
rules:
  # want: \bexec\b
  # want: \bsecrets?\b
  # noise: attach
  - level: None
    verbs: [get, list, watch]
  # may: (rbac|role|right|grant)
  # want: lease
  # want: all pods at once.*deletecollection
  - level: Metadata
    verbs: [create, update, patch, delete]
