import { readConditions, type Condition } from '../../../api/condition.ts';
import { at, getShortString, getNumber } from '../../../api/json.ts';
import {
  ANNOTATION_CHANGE_NOW,
  ANNOTATION_PAUSED,
  ANNOTATION_PROPAGATION,
  ANNOTATION_REQUESTED_AT,
  ANNOTATION_SOAK,
} from '../../../api/names.ts';
import { ROLLED_OUT } from '../../../api/rolled-out.ts';
import { readPolicySpec, type PolicyContent } from '../../../policy/content.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import { parseGoDuration } from '../../../text/format.ts';
import { getAnnotation, readObjectMeta, type ObjectMeta } from './object-meta.ts';

/** A ClusterAuditPolicy: decoded, checked and rendered once as it arrives, not once per cluster. */
export interface ClusterAuditPolicy extends ObjectMeta {
  paused: boolean;
  /** Annotation `auditpolicy.dev/propagation`, as written. */
  propagation?: string;
  /** Annotation `reconcile.fluxcd.io/requestedAt`, as written. */
  requestedAt?: string;
  /** Annotation `auditpolicy.dev/change-now`: a hash, or `none`. */
  changeNow?: string;
  /** Annotation `auditpolicy.dev/soak`, in milliseconds; undefined when it is no duration. */
  soakMs: number | undefined;
  content: PolicyContent;
  /** Identifies the bytes that `content` was read from. */
  specSha256: string;
  status: ClusterAuditPolicyStatus;
}

/** Its present status. Everything is absent under KCM's own CRD, which has no status. */
export interface ClusterAuditPolicyStatus {
  observedGeneration?: number;
  hash?: string;
  sha256?: string;
  rules?: number;
  /** ClusterDeployments that name it. */
  clusters?: number;
  /** Those of them that have exactly this revision. */
  clustersInPlace?: number;
  /** The last `requestedAt` that was handled. */
  lastHandledReconcileAt?: string;
  /** Those that the operator writes. */
  conditions: readonly Condition[];
}

/** Other writers may add their own. */
const OWNED_CONDITIONS: ReadonlySet<string> = new Set(['Ready', 'Stalled', ROLLED_OUT]);

/**
 * Reads a ClusterAuditPolicy.
 * @param previous an earlier version. Its content is reused if the spec has the same bytes: after a restore of etcd, uid and generation may
 * be those of another spec.
 */
export function readClusterAuditPolicy(raw: unknown, previous?: ClusterAuditPolicy): ClusterAuditPolicy {
  const meta = readObjectMeta(raw);
  const spec = at(raw, 'spec');
  const specSha256 = sha256Hex(JSON.stringify(spec ?? null));
  const observedGeneration = getNumber(raw, 'status', 'observedGeneration');
  const hash = getShortString(raw, 'status', 'hash');
  const sha256 = getShortString(raw, 'status', 'sha256');
  const rules = getNumber(raw, 'status', 'rules');
  const clusters = getNumber(raw, 'status', 'clusters');
  const clustersInPlace = getNumber(raw, 'status', 'clustersInPlace');
  const lastHandledReconcileAt = getShortString(raw, 'status', 'lastHandledReconcileAt');
  const propagation = getAnnotation(raw, ANNOTATION_PROPAGATION);
  const changeNow = getAnnotation(raw, ANNOTATION_CHANGE_NOW)?.slice(0, 64);
  const requestedAt = getAnnotation(raw, ANNOTATION_REQUESTED_AT);
  return {
    ...meta,
    paused: getAnnotation(raw, ANNOTATION_PAUSED) === 'true',
    ...(propagation !== undefined ? { propagation } : {}),
    ...(requestedAt ? { requestedAt } : {}),
    ...(changeNow ? { changeNow } : {}),
    soakMs: parseGoDuration(getAnnotation(raw, ANNOTATION_SOAK) ?? '0'),
    content: previous?.specSha256 === specSha256 ? previous.content : readPolicySpec(spec),
    specSha256,
    status: {
      ...(observedGeneration !== undefined ? { observedGeneration } : {}),
      ...(hash !== undefined ? { hash } : {}),
      ...(sha256 !== undefined ? { sha256 } : {}),
      ...(rules !== undefined ? { rules } : {}),
      ...(clusters !== undefined ? { clusters } : {}),
      ...(clustersInPlace !== undefined ? { clustersInPlace } : {}),
      ...(lastHandledReconcileAt !== undefined ? { lastHandledReconcileAt } : {}),
      conditions: readConditions(raw).filter(({ type }) => OWNED_CONDITIONS.has(type)),
    },
  };
}
