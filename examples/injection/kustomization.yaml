# Applying this folder replaces the clusters' control-plane nodes, staging first. Label their KubeadmControlPlanes with
# auditpolicy.dev/delivery=injection in an earlier commit. See docs/injection.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: fleet
resources: [policy.yaml, deployments.yaml]
