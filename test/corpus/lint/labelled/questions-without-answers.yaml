# The wrong one of two events was kept: whether a request was allowed is not in the log.
apiVersion: audit.k8s.io/v1
kind: Policy
# want: (end|outcome|result|status|ResponseComplete)
# may: 401
omitStages: [ResponseStarted, ResponseComplete]
rules:
  # may: (rbac|role|right|grant)
  # want: lease
  - level: Metadata
