apiVersion: v2
name: audit-policy-operator
description: Controls the audit policies of a fleet of Kubernetes clusters, on the k0rdent model
type: application
version: 0.15.0
appVersion: 0.15.0
# "-0" also accepts versions with a suffix, such as v1.33.4-eks-1. ValidatingAdmissionPolicy is stable since 1.30.
kubeVersion: '>=1.30.0-0'
keywords: [audit, audit-policy, compliance, fleet, k0rdent, operator, security]
annotations:
  artifacthub.io/category: security
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: 'true'
  artifacthub.io/operatorCapabilities: Seamless Upgrades
  artifacthub.io/prerelease: 'true'
  artifacthub.io/containsSecurityUpdates: 'false'
  artifacthub.io/images: |
    - name: audit-policy-operator
      image: audit-policy-operator:0.15.0
  artifacthub.io/crds: |
    - kind: ClusterAuditPolicy
      version: v1beta1
      name: clusterauditpolicies.k0rdent.mirantis.com
      displayName: Cluster audit policy
      description: An audit policy for the clusters of a namespace
    - kind: ClusterAuditReport
      version: v1alpha1
      name: clusterauditreports.auditpolicy.dev
      displayName: Cluster audit report
      description: Compares the audit policy that KCM has written for a cluster with the desired one
  artifacthub.io/crdsExamples: |
    - apiVersion: k0rdent.mirantis.com/v1beta1
      kind: ClusterAuditPolicy
      metadata:
        name: baseline
        namespace: fleet
      spec:
        policy:
          rules:
            - level: Metadata
