import { PHASES, formatTimestamp } from './changes.ts';

/**
 * What is known about a cluster's control-plane nodes.
 * - `confirmed`: every node runs one of the listed revisions
 * - `unconfirmed`: Flux has applied the values, but the nodes cannot be observed
 * - `unknown`: a node may run a different policy or no policy
 * - `none`: no policy was delivered, at least to some nodes
 * - `noLog`: the API servers read a policy but have no audit backend
 */
const EVIDENCE = ['confirmed', 'unconfirmed', 'unknown', 'none', 'noLog'] as const;
export type Evidence = (typeof EVIDENCE)[number];

const STATES = [...PHASES, 'deleting', 'deleted'] as const;

/** The state of a cluster's nodes until the next entry. Unlike the rollout record, a history is never rewritten, and decides nothing. */
export interface HistoryEntry {
  /** When the state began, in epoch milliseconds. */
  sinceMs: number;
  /** True if nobody saw the state begin. It began between the previous entry and `sinceMs`. */
  isStartUnknown: boolean;
  /** The phase of the latest update, or that of the cluster's deletion. */
  state: (typeof STATES)[number];
  evidence: Evidence;
  /** The revisions that a node may run, newest first. `none` stands for no policy. */
  hashes: readonly string[];
}

/** This holds about 600 updates. Older entries are dropped. */
export const MAX_HISTORY_BYTES = 65_536;
const LINE_PATTERN = /^(<?)(\S{20}) (\w+) (\w+) ((?:[0-9a-f]{8}|none)(?:,(?:[0-9a-f]{8}|none))*)$/;

/**
 * Parses lines of `<RFC 3339> <state> <evidence> <hashes>`, newest first. `<` before the time marks an unknown start. A damaged line ends
 * the history, because the entry before it would otherwise seem to have lasted longer.
 */
export function parseHistory(text = ''): HistoryEntry[] {
  const entries: HistoryEntry[] = [];
  for (const line of text.split('\n')) {
    const [, before, time = '', foundState, foundEvidence, hashes = ''] = LINE_PATTERN.exec(line) ?? [];
    const sinceMs = Date.parse(time);
    const state = STATES.find((each) => each === foundState);
    const evidence = EVIDENCE.find((each) => each === foundEvidence);
    if (!state || !evidence || !(sinceMs <= (entries.at(-1)?.sinceMs ?? Infinity))) break;
    entries.push({ sinceMs, isStartUnknown: before === '<', state, evidence, hashes: hashes.split(',') });
  }
  return entries;
}

export function formatHistory(entries: readonly HistoryEntry[]): string {
  const lines = entries.map(
    ({ evidence, hashes, isStartUnknown, sinceMs, state }) =>
      `${isStartUnknown ? '<' : ''}${formatTimestamp(sinceMs)} ${state} ${evidence} ${hashes.join(',')}\n`,
  );
  const text = lines.join('');
  return text.slice(0, text.lastIndexOf('\n', MAX_HISTORY_BYTES));
}
