# Conditions that only a filter of the log can have.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    users: [system:kube-scheduler]
    verbs: [get, update]
    resources: [{ group: coordination.k8s.io, resources: [leases] }]
    # want: when the request arrives.*responseStatus
    responseCodes: [200]
  # may: matches every request
  - level: Metadata
    # want: Put a rule.*before
    excludeNamespaces: [ci]
