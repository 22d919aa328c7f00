import { getString } from '../../../api/json.ts';
import { ANNOTATION_INJECTED, LABEL_DELIVERY } from '../../../api/names.ts';
import type { CapiCluster } from './capi-cluster.ts';
import { MAX_KUBEADM_POLICY_BYTES } from '../../../policy/delivery-limits.ts';
import { buildReservedRef, hashContent, WITHOUT_FLUX } from './cluster-target.ts';
import { readMetadataWriteMs } from './managed-fields.ts';
import { getLabel, readObjectMeta, type ObjectMeta } from './object-meta.ts';
import { INJECTION_TERMS } from './target-terms.ts';
import type { DeliveryTarget } from './target.ts';

export const INJECTION_SELECTOR = `${LABEL_DELIVERY}=injection`;

/** The metadata of a KubeadmControlPlane that has opted in to injection (ADR 24). */
export interface LabelledControlPlane extends ObjectMeta {
  hash: string | undefined;
  injectedMs: number;
  labelledMs: number;
}

export function hasInjectionLabel(raw: unknown): boolean {
  return getLabel(raw, LABEL_DELIVERY) === 'injection';
}

export function readLabelledControlPlane(raw: unknown): LabelledControlPlane {
  // Admission cannot check the hash in the annotation, so only the content counts.
  const [, encoded = ''] = getString(raw, 'metadata', 'annotations', ANNOTATION_INJECTED)?.split(' ') ?? [];
  return {
    ...readObjectMeta(raw),
    hash: hashContent(Buffer.from(encoded, 'base64').toString()),
    injectedMs: readMetadataWriteMs(raw, 'annotations', ANNOTATION_INJECTED),
    labelledMs: readMetadataWriteMs(raw, 'labels', LABEL_DELIVERY),
  };
}

/** The target has the name of its Cluster. It is always settled, because admission changes the spec in the operator's own request. */
export function toInjectionTarget(
  { hash, injectedMs, labelledMs, ...controlPlane }: LabelledControlPlane,
  {
    deleting,
    isInitializing,
    key,
    name,
    nodes,
  }: Pick<CapiCluster, 'deleting' | 'isInitializing' | 'key' | 'name' | 'nodes'>,
): DeliveryTarget {
  return {
    ...controlPlane,
    key,
    name,
    deleting: deleting || controlPlane.deleting,
    terms: INJECTION_TERMS,
    ...buildReservedRef(name, hash, injectedMs),
    attemptedGeneration: controlPlane.generation,
    settled: true,
    installed: !(isInitializing && !nodes.present && !hash),
    maxPolicyBytes: MAX_KUBEADM_POLICY_BYTES,
    flux: WITHOUT_FLUX,
    injection: { controlPlane: controlPlane.name, labelledMs },
  };
}

/** Injection bypasses a ClusterClass, so the cluster neither waits for its topology nor proves anything about the patch of its class. */
export function withInjectionTarget(cluster: CapiCluster, target: DeliveryTarget): CapiCluster {
  const injected = { ...cluster, target };
  delete injected.classKey;
  delete injected.isTopologyPending;
  return injected;
}
