# The first rule takes everything. The mistakes below it are for later.
apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  # want: never match
  # may: (noise|lease)
  # may: two events
  # may: rbac
  - level: Metadata
  - level: RequestResponse
    verbs: [POST, update]
    resources:
      - resources: [deploy, secrets]
  # want: write userGroups
  - level: None
    users: [system:nodes]
