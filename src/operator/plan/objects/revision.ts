import { isObject, getString } from '../../../api/json.ts';
import { ANNOTATION_BROKE, ANNOTATION_BROKE_AT, ANNOTATION_CANARY } from '../../../api/names.ts';
import { cutString } from '../../../text/escape.ts';
import { getAnnotation, readObjectMeta, type ObjectMeta } from './object-meta.ts';

/** A ControllerRevision that keeps a rendered policy. Its content is read only to restore it. */
export interface StoredRevision extends ObjectMeta {
  /** From the name. */
  sha256: string;
  createdMs: number;
  /** The revision has broken a cluster, so no other one gets it. */
  halt?: Halt;
  /** When a halt ended, epoch milliseconds. Halts of other namespaces that began no later have ended with it. */
  haltEndedMs?: number;
  canary?: Canary;
}

/** The cluster that a revision has broken first. */
export interface Halt {
  /** The namespace that has this record. */
  namespace: string;
  /** The name of the ClusterDeployment, or `ELSEWHERE`. */
  cluster: string;
  error: string;
  /** Epoch milliseconds; absent in records of version 0.1.0. */
  sinceMs?: number;
}

/** Stands for the cluster in the copy of another namespace's halt. No object can have this name, and older operators print it. */
export const OTHER_NAMESPACE = 'in another namespace';
/** Stands for that cluster in a message. */
export const HIDDEN_CLUSTER = `a cluster ${OTHER_NAMESPACE}`;

/** The cluster that gets a revision first. A cluster that is created again has the same key and another uid. */
export interface Canary {
  /** `namespace/name` of the ClusterDeployment. */
  key: string;
  /** The uid of its HelmRelease. */
  uid: string;
  /** The kind of its control plane; absent in records of version 0.3.0. */
  kind?: string;
}

/** A new halt begins after the last end. Later ends are ignored, because the next halt would have no valid time. */
const MAX_END_MS = Date.UTC(9000, 0);

export function readStoredRevision(raw: unknown): StoredRevision {
  const meta = readObjectMeta(raw);
  const created = Date.parse(getString(raw, 'metadata', 'creationTimestamp') ?? '');
  const atMs = Date.parse(getAnnotation(raw, ANNOTATION_BROKE_AT) ?? '');
  const halt = readHalt(raw, meta.namespace, atMs);
  const canary = readCanary(raw, meta.namespace);
  return {
    ...meta,
    sha256: /^audit-policy-([0-9a-f]{64})$/.exec(meta.name)?.[1] ?? '',
    createdMs: Number.isNaN(created) ? 0 : created,
    ...(halt ? { halt } : atMs < MAX_END_MS ? { haltEndedMs: atMs } : {}),
    ...(canary ? { canary } : {}),
  };
}

/** Whether a revision has an annotation about its rollout. Most have none. */
export function isAnnotated({ canary, halt, haltEndedMs }: StoredRevision): boolean {
  return (canary ?? halt ?? haltEndedMs) !== undefined;
}

/** A revision can name only a cluster of its own namespace. */
function readCanary(raw: unknown, namespace: string): Canary | undefined {
  const text = cutString(getString(raw, 'metadata', 'annotations', ANNOTATION_CANARY) ?? '', 512);
  const [found, name, uid, kind] = text.split('/');
  return found === namespace && name && uid
    ? { key: `${namespace}/${name}`, uid, ...(kind && { kind }) }
    : undefined;
}

/**
 * Reads the first cluster of a JSON object; version 0.1.0 has recorded several. Everybody who may write ControllerRevisions can set the
 * annotation: text that is no such object counts as none.
 */
function readHalt(raw: unknown, namespace: string, atMs: number): Halt | undefined {
  const text = getString(raw, 'metadata', 'annotations', ANNOTATION_BROKE);
  if (text === undefined || text.length > 16_384) return undefined;
  try {
    const found: unknown = JSON.parse(text);
    const [first] = Object.entries(isObject(found) ? found : {});
    return (
      first && {
        namespace,
        cluster: cutString(first[0], 253),
        error: cutString(String(first[1]), 200),
        ...(Number.isNaN(atMs) ? {} : { sinceMs: atMs }),
      }
    );
  } catch {
    return undefined;
  }
}
