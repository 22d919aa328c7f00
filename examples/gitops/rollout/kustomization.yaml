# Empty, because the Kustomization audit-rollout only runs a health check.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: []
