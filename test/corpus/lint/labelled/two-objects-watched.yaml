# Good: an alert on two objects, and no more.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Request
    verbs: [update, patch, delete]
    resources:
      - group: ''
        resources: [configmaps]
        resourceNames: [aws-auth, coredns]
  - level: None
