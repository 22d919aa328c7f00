import { historyName } from '../../../api/names.ts';
import type { ClusterStore } from '../../../operator/controllers/cluster-store.ts';
import { extendHistory } from '../../../operator/plan/facts/history.ts';
import { NO_POLICY } from '../../../operator/plan/objects/changes.ts';
import { parseHistory, type Evidence, type HistoryEntry } from '../../../operator/plan/objects/history.ts';
import type { Observed } from '../../../operator/plan/types.ts';
import { formatTime } from '../../../text/format.ts';

/** A span of a cluster's past, as printed by `-o json`. Its times are in RFC 3339, and null if they are unknown. */
export interface Period {
  from: string | null;
  until: string | null;
  /** The period had certainly ended by this time, even if `until` is unknown. */
  endedBy: string;
  state: HistoryEntry['state'] | 'notRecorded';
  evidence: Evidence;
  /** The revisions that a node may have run, newest first. `none` stands for no policy. */
  hashes: readonly string[];
}

/** Returns a cluster's periods, newest first. Whatever the operator has not recorded yet has an unknown start. */
export function readPeriods({ revisions }: ClusterStore, observed: Observed): Period[] {
  const { name, namespace } = observed.deployment;
  const stored = parseHistory(revisions.get(`${namespace}/${historyName(name)}`)?.history?.text);
  return listPeriods(
    extendHistory(stored, observed, { fromMs: observed.now, untilMs: Infinity }),
    observed.now,
  );
}

/** The last period is always the time before the first record. */
export function listPeriods(history: readonly HistoryEntry[], nowMs: number): Period[] {
  const formatStart = (entry: HistoryEntry | undefined) =>
    entry?.isStartUnknown ? null : new Date(entry?.sinceMs ?? nowMs).toISOString();
  return [...history, undefined].map((entry, index) => {
    const next = history[index - 1];
    const { evidence = 'unknown', hashes = [], state = 'notRecorded' } = entry ?? {};
    return {
      from: entry ? formatStart(entry) : null,
      until: formatStart(next),
      endedBy: new Date(next?.sinceMs ?? nowMs).toISOString(),
      state,
      evidence,
      hashes: state === 'deleted' ? [] : hashes,
    };
  });
}

const STATE_LABELS: Readonly<Partial<Record<Period['state'], string>>> = {
  rolling: 'updating',
  stuck: 'update overdue',
  failed: 'update broke the control plane',
  notConsumed: 'not read, or nothing recorded',
  deleting: 'being deleted',
  notRecorded: 'before the first record',
};

export function describeNodes({ evidence, hashes, state }: Period): string {
  if (state === 'deleted') return 'no cluster';
  const isMixed = hashes.length > 1;
  const nodes = {
    confirmed: isMixed ? 'mixed nodes' : 'on all nodes',
    unconfirmed: 'nodes not visible',
    unknown: 'not known',
    none: isMixed ? 'some nodes without a policy' : 'no policy',
    noLog: 'no log file or webhook',
  }[evidence];
  return STATE_LABELS[state] ? `${nodes} (${STATE_LABELS[state]})` : nodes;
}

export const PERIOD_HEADERS = ['From', 'Until', 'Revision', 'Nodes'] as const;

/** Formats the cells for `PERIOD_HEADERS`. The period with the index 0 has not ended. */
export function formatPeriod(period: Period, index: number): string[] {
  const { from, hashes, until } = period;
  const revisions = hashes.some((hash) => hash !== NO_POLICY) ? hashes.toReversed().join('→') : '-';
  return [formatSince(from), index === 0 ? 'now' : formatSince(until), revisions, describeNodes(period)];
}

export function formatSince(time: string | null): string {
  return time === null ? 'unknown' : formatTime(Date.parse(time));
}
