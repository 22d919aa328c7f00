# config/default without the ClusterAuditPolicy CRD. It belongs to KCM, and ours would replace it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../default
  - keep-reference.yaml
patches:
  - patch: |
      $patch: delete
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata:
        name: clusterauditpolicies.k0rdent.mirantis.com
  # KCM delivers policies unchecked, so the webhook must check all of them.
  - patch: |
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata:
        name: audit-policy-operator
      webhooks:
        - name: policies.auditpolicy.dev
          failurePolicy: Fail
