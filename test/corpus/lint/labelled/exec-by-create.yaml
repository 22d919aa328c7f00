# Shells by create alone: kubectl opens them by get.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    resources:
      - { group: coordination.k8s.io, resources: [leases] }
      - { group: '', resources: [events, endpoints, nodes/status] }
      - { group: events.k8s.io }
      - { group: discovery.k8s.io }
  - level: Metadata
    resources: [{ group: '', resources: [secrets] }]
  # want: \bexec\b.*get
  - level: Metadata
    verbs: [create]
    resources: [{ group: '', resources: [pods/exec, pods/attach] }]
  # noise: attach
  # may: (port-forward|proxy)
  - level: None
    verbs: [get, list, watch]
  # may: (noise|review)
  # may: (rbac|role|right|grant)
  - level: Metadata
