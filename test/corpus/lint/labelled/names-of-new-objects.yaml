# A create has no name in its URL: the object appears without a trace.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: (create.*name|name.*create)
  - level: Request
    verbs: [create, update, patch]
    resources:
      - group: admissionregistration.k8s.io
        resources: [validatingwebhookconfigurations]
        resourceNames: [image-check]
  - level: None
