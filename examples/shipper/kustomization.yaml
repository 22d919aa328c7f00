apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [fleet.yaml]
configMapGenerator:
  - name: audit-log-shipper
    files: [daemonset.yaml, node-reader.yaml]
    options: {disableNameSuffixHash: true}
