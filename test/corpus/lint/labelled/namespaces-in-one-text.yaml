# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    # want: error: .*write "prod", "staging"
    namespaces: ["prod,staging"]
  - level: Metadata
    # want: error: .*capital.*write payments
    namespaces: [Payments]
    # These names can exist.
    users: [Jane “JD” Doe, "CN=jane,O=dev"]
