/**
 * The phases of a rollout; `rollout/phase.ts` decides them.
 * - `rolling`: written, and not finished
 * - `done`: all control-plane nodes run the revision
 * - `applied`: Flux has applied it, and the nodes cannot be seen
 * - `failed`: it broke the control plane, or Flux rolled it back
 * - `notConsumed`: Flux has applied it, but the control plane does not read it
 * - `stuck`: the deadline has passed, and no node is known to be broken by it
 */
const PHASES = ['rolling', 'done', 'applied', 'failed', 'notConsumed', 'stuck'] as const;
export type Phase = (typeof PHASES)[number];

/** One rollout in the record on a cluster's ConfigMap. */
export interface RolloutEntry {
  /** The revision; `none` when the policy was removed. */
  hash: string;
  state: Phase;
  /** When it reached this state, epoch milliseconds. */
  sinceMs: number;
}

/** The hash of a change that removes the policy. */
export const NO_POLICY = 'none';

const MAX_ENTRIES = 20;
const ENTRY_PATTERN = /^([0-9a-f]{8}|none)\/(\w+)\/(\S{20,24})$/;

/** Reads `<hash>/<state>/<RFC 3339>`, separated by spaces, the newest first. Everybody may write it, so other text is ignored. */
export function parseRolloutEntries(text: string): RolloutEntry[] {
  return text
    .slice(0, 50 * MAX_ENTRIES)
    .split(' ', MAX_ENTRIES)
    .flatMap((entry) => {
      const [, hash = '', found, time = ''] = ENTRY_PATTERN.exec(entry) ?? [];
      const state = PHASES.find((each) => each === found);
      const sinceMs = Date.parse(time);
      return Number.isNaN(sinceMs) || state === undefined ? [] : [{ hash, state, sinceMs }];
    });
}

export function formatRolloutEntries(changes: readonly RolloutEntry[]): string {
  return changes
    .slice(0, MAX_ENTRIES)
    .map(({ hash, state, sinceMs }) => `${hash}/${state}/${formatTimestamp(sinceMs)}`)
    .join(' ');
}

function formatTimestamp(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, '');
}

/** Reports whether nothing of a change is left to do. */
export function isFinished(state: Phase): boolean {
  return state === 'done' || state === 'applied';
}

/** Reports whether a change can still go on by itself. */
export function isInProgress(state: Phase): boolean {
  return state === 'rolling' || state === 'stuck';
}
