# Deletions of volumes and claims. Whoever deletes all of them at once is not seen.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    # want: persistentvolume.*deletecollection
    verbs: [delete]
    resources:
      - resources: [persistentvolumes, persistentvolumeclaims]
  # Namespaces go one by one, and secrets are recorded below.
  - level: Metadata
    verbs: [delete]
    resources:
      - resources: [namespaces, secrets]
  - level: Metadata
    resources:
      - resources: [secrets]
