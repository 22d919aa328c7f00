# Bodies are expected where there are none: URLs, and an API that another server answers.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # want: (bod(y|ies)|Metadata)
  - level: RequestResponse
    nonResourceURLs: ['/metrics*', '/logs*']
  # want: (bod(y|ies)|Metadata)
  - level: RequestResponse
    resources: [{ group: metrics.k8s.io }]
  - level: None
