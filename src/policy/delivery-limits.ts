import { formatNumber } from '../text/format.ts';

/** A file in a KubeadmControlPlane has at most 10,240 characters, and the patch encodes the policy in base64. */
export const MAX_KUBEADM_POLICY_BYTES = 7_680;
/** RKE2 has no limit of its own, but all annotations of a Cluster must fit into 256 KiB. */
export const MAX_RKE2_POLICY_BYTES = 131_072;

/** Names the size of a rendered policy and the limits that it exceeds, if any. Such a policy is valid, because a HelmRelease delivers it. */
export function describeExcessSize(yaml = ''): string | undefined {
  const bytes = Buffer.byteLength(yaml);
  if (bytes <= MAX_KUBEADM_POLICY_BYTES) return undefined;
  const rke2 =
    bytes > MAX_RKE2_POLICY_BYTES ? `, and an RKE2 ClusterClass ${formatNumber(MAX_RKE2_POLICY_BYTES)}` : '';
  return `the rendered policy has ${formatNumber(bytes)} bytes, but injection and a kubeadm ClusterClass deliver at most ${formatNumber(MAX_KUBEADM_POLICY_BYTES)}${rke2}. For such clusters, merge or remove rules`;
}
