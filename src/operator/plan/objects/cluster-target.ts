import { at, getNumber, getString, isObject } from '../../../api/json.ts';
import {
  ANNOTATION_CONTENT,
  ANNOTATION_REQUEST,
  ANNOTATION_REQUIRED,
  FIELD_MANAGER,
  LABEL_DELIVERY,
  POLICY_KEY,
  configMapName,
} from '../../../api/names.ts';
import { MAX_KUBEADM_POLICY_BYTES, MAX_RKE2_POLICY_BYTES } from '../../../policy/delivery-limits.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import { quoteCondition } from './condition-text.ts';
import { readMetadataWriteMs } from './managed-fields.ts';
import { getAnnotation, getLabel, readObjectMeta } from './object-meta.ts';
import { CLUSTER_TERMS } from './target-terms.ts';
import type { DeliveryTarget, FluxState } from './target.ts';

/** The error with which the patch of a ClusterClass stops a Cluster that requires a policy and has none. */
export const GUARD_ERROR = 'waiting for the audit policy';

/** The path of the request marker in `spec.topology`. */
export const MARKER_PATH = ['controlPlane', 'metadata', 'annotations', ANNOTATION_REQUEST];

/**
 * `clusterctl move` replaces all annotations with this one, and then deletes the Cluster.
 * https://github.com/kubernetes-sigs/cluster-api/blob/v1.14.2/cmd/clusterctl/client/cluster/mover.go#L1255
 */
const DELETE_FOR_MOVE = 'clusterctl.cluster.x-k8s.io/delete-for-move';

/** Errors of the network, of a webhook or extension that is down, and of a concurrent write. They say nothing about the class. */
const TRANSIENT_ERROR =
  /failed calling webhook|conversion webhook|http call failed|connection refused|deadline exceeded|etcdserver:|has been modified/;

export const WITHOUT_FLUX: FluxState = { managedByKcm: false, suspended: false, emptyContainers: [] };

/**
 * Parses a Cluster that has opted in to delivery by annotation (ADR 16). Returns undefined for any other Cluster.
 * @param condition its TopologyReconciled condition
 * @param hasNoMachines whether Cluster API reports that the first control-plane Machine does not exist yet
 */
export function readClusterTarget(
  raw: unknown,
  condition: unknown,
  hasNoMachines: boolean,
): DeliveryTarget | undefined {
  const topology = at(raw, 'spec', 'topology');
  if (getLabel(raw, LABEL_DELIVERY) !== 'annotation' || topology === undefined) return undefined;
  const meta = readObjectMeta(raw);
  // The patch also computes the hash from the content, so the two cannot disagree.
  const hash = hashContent(getString(raw, 'metadata', 'annotations', ANNOTATION_CONTENT));
  const attemptedGeneration = getNumber(condition, 'observedGeneration') ?? 0;
  const result = attemptedGeneration === meta.generation ? condition : undefined;
  // The guard waits for the operator, so the operator must not wait for the guard.
  const isGuarded = !hash && getString(result, 'message')?.includes(GUARD_ERROR) === true;
  const hasFailed = getString(result, 'reason') === 'ReconcileFailed' && !isGuarded;
  // A new Cluster has no controlPlaneRef yet, so only the version shows its provider.
  const isRke2 = getString(topology, 'version')?.includes('+rke2');
  return {
    ...meta,
    deleting: meta.deleting || getAnnotation(raw, DELETE_FOR_MOVE) !== undefined,
    terms: CLUSTER_TERMS,
    ...buildReservedRef(meta.name, hash, readMetadataWriteMs(raw, 'annotations', ANNOTATION_CONTENT)),
    attemptedGeneration,
    settled: getString(result, 'status') === 'True' || isGuarded,
    ...(hasFailed && { failure: quoteCondition('ReconcileFailed', result), isRetried: true }),
    ...(hasFailed && !TRANSIENT_ERROR.test(getString(result, 'message') ?? '') && { isFrozen: true }),
    installed: at(raw, 'spec', 'controlPlaneRef') !== undefined && !(hasNoMachines && !hash),
    maxPolicyBytes: isRke2 ? MAX_RKE2_POLICY_BYTES : MAX_KUBEADM_POLICY_BYTES,
    ...(getAnnotation(raw, ANNOTATION_REQUIRED) === 'true' && { isPolicyRequired: true }),
    flux: WITHOUT_FLUX,
    cluster: { apiVersion: getString(raw, 'apiVersion') ?? '', emptyLevels: countEmptyLevels(topology) },
  };
}

/** An admission policy reserves the annotation, so it is the operator's even if a restore has given it another field manager. */
export function buildReservedRef(
  cluster: string,
  hash: string | undefined,
  timeMs: number,
): Pick<DeliveryTarget, 'policyRef' | 'policyRefOwners'> {
  if (hash === undefined) return { policyRefOwners: [] };
  return {
    policyRef: { name: configMapName(cluster), key: POLICY_KEY, hash, isComplete: true },
    policyRefOwners: [{ manager: FIELD_MANAGER, applies: true, keys: ['name', 'key', 'hash'], timeMs }],
  };
}

export function hashContent(yaml: string | undefined): string | undefined {
  return yaml ? sha256Hex(yaml).slice(0, 8) : undefined;
}

/** Returns undefined if there is no marker. */
function countEmptyLevels(topology: unknown): number | undefined {
  if (at(topology, ...MARKER_PATH) === undefined) return undefined;
  return MARKER_PATH.findIndex((_, level) => {
    const map = at(topology, ...MARKER_PATH.slice(0, -1 - level));
    return isObject(map) && Object.keys(map).length > 1;
  });
}
