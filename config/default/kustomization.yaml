# Everything that the Helm chart installs by default: kubectl apply --server-side -k config/default. A test compares the two.
# Where KCM runs it owns ClusterAuditPolicy: see config/README.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: audit-policy-operator
      app.kubernetes.io/instance: audit-policy-operator
resources:
  - ../crd
  - ../rbac
  - ../admission-policy
  - ../manager
  - ../webhook
images:
  - name: audit-policy-operator
    newTag: 0.15.0
