# The rules of a ClusterRole, with a level.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    # want: write resources.*group. batch, resources. \[cronjobs, jobs\]
    apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [create, delete, deletecollection]
  - level: Metadata
    resources:
      # want: group. argoproj\.io, resources. \[applications\]
      - apiGroups: [argoproj.io]
        resources: [applications]
      # want: group. networking\.k8s\.io, resources. \[ingresses\]
      - ingresses
