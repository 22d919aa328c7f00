# Card data: all details there, less from the test systems.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: ^error.*(secret|token)
  # may: \b(reads?|lists?)\b
  - level: RequestResponse
    namespaces: [cards, checkout]
  # want: \bexec\b
  # noise: attach
  - level: None
    namespaces: [qa, staging]
    verbs: [get, list, watch]
  # want: lease
  # may: (rbac|role|right|grant)
  - level: Metadata
