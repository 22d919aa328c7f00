# From a course: fewer lines by dropping the secrets of the system, the others in full.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: secret
  - level: None
    namespaces: [kube-system]
    resources:
      - group: ''
        resources: [secrets]
  # may: secret
  - level: None
    users: [system:kube-controller-manager]
    resources:
      - group: ''
        resources: [configmaps, secrets]
  # want: ^error.*secret
  # noise: \b(reads?|lists?)\b
  - level: RequestResponse
    resources:
      - group: ''
        resources: [secrets]
  # want: lease
  # may: (rbac|role|right|grant)
  - level: Metadata
