/**
 * The phases of a rollout; `rollout/phase.ts` decides them.
 * - `rolling`: written, and not finished
 * - `done`: all control-plane nodes run the revision
 * - `applied`: Flux has applied it, and the nodes cannot be seen
 * - `failed`: it broke the control plane, or Flux rolled it back
 * - `notConsumed`: Flux has applied it, but the control plane does not read it
 * - `stuck`: the deadline has passed, and no node is known to be broken by it
 */
const STATES = ['rolling', 'done', 'applied', 'failed', 'notConsumed', 'stuck'] as const;
export type Phase = (typeof STATES)[number];

/** One rollout in the record on a cluster's ConfigMap. */
export interface RecordEntry {
  /** The revision; `none` when the policy was removed. */
  hash: string;
  state: Phase;
  /** When it reached this state, epoch milliseconds. */
  sinceMs: number;
}

/** The hash of a change that removes the policy. */
export const NO_POLICY = 'none';

const MAX_CHANGES = 20;
const ENTRY = /^([0-9a-f]{8}|none)\/(\w+)\/(\S{20,24})$/;

/** Reads `<hash>/<state>/<RFC 3339>`, separated by spaces, the newest first. Everybody may write it, so other text is ignored. */
export function readChanges(text: string): RecordEntry[] {
  return text
    .slice(0, 50 * MAX_CHANGES)
    .split(' ', MAX_CHANGES)
    .flatMap((entry) => {
      const [, hash = '', found, time = ''] = ENTRY.exec(entry) ?? [];
      const state = STATES.find((each) => each === found);
      const sinceMs = Date.parse(time);
      return Number.isNaN(sinceMs) || state === undefined ? [] : [{ hash, state, sinceMs }];
    });
}

export function changesText(changes: readonly RecordEntry[]): string {
  return changes
    .slice(0, MAX_CHANGES)
    .map(({ hash, state, sinceMs }) => `${hash}/${state}/${secondsText(sinceMs)}`)
    .join(' ');
}

function secondsText(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, '');
}

/** Reports whether nothing of a change is left to do. */
export function isFinished(state: Phase): boolean {
  return state === 'done' || state === 'applied';
}

/** Reports whether a change can still go on by itself. */
export function isOpen(state: Phase): boolean {
  return state === 'rolling' || state === 'stuck';
}
