/**
 * The ServiceAccounts of kube-controller-manager as of Kubernetes 1.36 (`bootstrappolicy/controller_policy.go`). An explicit list is needed
 * because add-ons in kube-system use similar names.
 */
const CONTROLLERS = `
  attachdetach-controller certificate-controller clusterrole-aggregation-controller cronjob-controller
  daemon-set-controller deployment-controller device-taint-eviction-controller disruption-controller endpoint-controller
  endpointslice-controller endpointslicemirroring-controller ephemeral-volume-controller expand-controller
  generic-garbage-collector horizontal-pod-autoscaler job-controller kube-apiserver-serving-clustertrustbundle-publisher
  legacy-service-account-token-cleaner namespace-controller node-controller persistent-volume-binder
  pod-garbage-collector podcertificaterequestcleaner podgroup-protection-controller pv-protection-controller
  pvc-protection-controller replicaset-controller replication-controller resource-claim-controller
  resourcepoolstatusrequest-controller resourcequota-controller root-ca-cert-publisher route-controller
  selinux-warning-controller service-account-controller service-cidrs-controller service-controller
  statefulset-controller storage-version-garbage-collector storage-version-migrator-controller
  ttl-after-finished-controller ttl-controller validatingadmissionpolicy-status-controller
  volumeattributesclass-protection-controller`;

export const BUILT_IN_CONTROLLERS: readonly string[] = CONTROLLERS.trim()
  .split(/\s+/)
  .map((name) => `system:serviceaccount:kube-system:${name}`);
