apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: audit-policy-operator
      app.kubernetes.io/instance: audit-policy-operator
resources:
  - user_roles.yaml
