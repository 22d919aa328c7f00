import { ANNOTATION_SEEN } from '../../../api/names.ts';
import { getAnnotation } from './object-meta.ts';

/**
 * The phases of a rollout. The transitions between them are defined in `progress/phase.ts`.
 * - `rolling`: the revision has been written, and the rollout is in progress.
 * - `done`: all control-plane nodes run the revision.
 * - `applied`: Flux has applied the revision, but the nodes cannot be observed.
 * - `failed`: the revision broke the control plane, or Flux rolled it back.
 * - `notConsumed`: Flux has applied the revision, but the control plane does not read the policy, no longer does, or has lost
 *   its audit backend.
 * - `stuck`: the deadline has passed, but the revision is not known to have broken any node.
 */
export const PHASES = ['rolling', 'done', 'applied', 'failed', 'notConsumed', 'stuck'] as const;
export type Phase = (typeof PHASES)[number];

/** One entry in the rollout record that is stored on a cluster's ConfigMap. */
export interface RolloutEntry {
  /** The hash of the revision, or `none` if the rollout removed the policy. */
  hash: string;
  phase: Phase;
  /** The time at which the rollout entered this phase, in epoch milliseconds. */
  sinceMs: number;
}

/** The placeholder hash for a rollout that removes the policy. */
export const NO_POLICY = 'none';

export const MAX_ENTRIES = 20;
const ENTRY_PATTERN = /^([0-9a-f]{8}|none)\/(\w+)\/(\S{20,24})$/;

/**
 * Parses space-separated `<hash>/<state>/<RFC 3339>` entries, newest first. The annotation is untrusted, so malformed entries are ignored.
 */
export function parseRolloutEntries(text: string): RolloutEntry[] {
  return text
    .slice(0, 50 * MAX_ENTRIES)
    .split(' ', MAX_ENTRIES)
    .flatMap((entry) => {
      const [, hash = '', found, time = ''] = ENTRY_PATTERN.exec(entry) ?? [];
      const phase = PHASES.find((phase) => phase === found);
      const sinceMs = Date.parse(time);
      return Number.isNaN(sinceMs) || phase === undefined ? [] : [{ hash, phase, sinceMs }];
    });
}

export function formatRolloutEntries(changes: readonly RolloutEntry[]): string {
  return changes
    .slice(0, MAX_ENTRIES)
    .map(({ hash, phase, sinceMs }) => `${hash}/${phase}/${formatTimestamp(sinceMs)}`)
    .join(' ');
}

export function formatTimestamp(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, '');
}

/**
 * Reports whether the control plane lost a revision after its rollout had finished. The loss and the return each get an entry of their own.
 * @param changes a rollout record, newest first
 */
export function wasLostAfterRollout(changes: readonly RolloutEntry[]): boolean {
  const index = changes[0]?.phase === 'notConsumed' ? 0 : 1;
  const [loss, before] = [changes[index], changes[index + 1]];
  return loss?.phase === 'notConsumed' && loss.hash === changes[0]?.hash && before?.hash === loss.hash;
}

/** Reports whether the control plane has lost a revision, and no rollout has finished since. Some nodes may then record nothing. */
export function hasOpenGap(changes: readonly RolloutEntry[]): boolean {
  if (changes[0]?.hash === NO_POLICY) return false;
  for (const [index, { hash, phase }] of changes.entries()) {
    if (isFinished(phase)) return false;
    if (phase === 'notConsumed' && hash !== NO_POLICY && changes[index + 1]?.hash === hash) return true;
  }
  return false;
}

export function isFinished(phase: Phase): boolean {
  return phase === 'done' || phase === 'applied';
}

/** Reports whether a rollout can still make progress without user intervention. */
export function isInProgress(phase: Phase): boolean {
  return phase === 'rolling' || phase === 'stuck';
}

/**
 * What the operator has seen of a control plane, beyond what the rollout record shows.
 * - `readable`: the spec could be read, although the provider confirms no update
 * - `unlogged`: not all nodes have had an audit backend yet. Without this value, a missing backend is a loss.
 */
export type Seen = 'readable' | 'unlogged';

export function readSeen(raw: unknown): { seen?: Seen } {
  const seen = getAnnotation(raw, ANNOTATION_SEEN);
  return seen === 'readable' || seen === 'unlogged' ? { seen } : {};
}

/** Reports whether no policy has finished on a cluster, or none since its last removal. A full rollout record may have dropped that entry. */
export function hasFirstPolicy(changes: readonly Pick<RolloutEntry, 'hash' | 'phase'>[]): boolean {
  const last = changes.find(({ phase }) => isFinished(phase));
  return last === undefined ? changes.length > 0 && changes.length < MAX_ENTRIES : last.hash === NO_POLICY;
}
