# kube-apiserver starts, and ignores the fields that it does not know.
# What does the first rule match then?
apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: None
    user: ['system:kube-proxy']
    verb: [watch]
  - level: Metadata
    resources:
      - group: ''
        resource: [secrets]
  - level: Request
