import { count } from '../../../text/format.ts';
import type { ClusterState } from '../../../operator/plan/status/cluster-state.ts';
import { formatState } from '../../../operator/plan/status/state-names.ts';
import { wrap } from '../../output/wrap.ts';

export interface Summary {
  clusters: number;
  inPlace: number;
  /** The numbers of all others, by state. */
  others: Readonly<Record<string, number>>;
}

export function summarize(items: readonly ClusterState[]): Summary {
  const others = new Map<string, number>();
  for (const { state } of items) {
    if (state !== 'InPlace') others.set(state, (others.get(state) ?? 0) + 1);
  }
  const sorted = [...others].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    clusters: items.length,
    inPlace: items.filter(({ state }) => state === 'InPlace').length,
    others: Object.fromEntries(sorted),
  };
}

export function formatSummary({ clusters, inPlace, others }: Summary): string {
  const counts = Object.entries(others).map(([state, number]) => `${number} ${formatState(state)}`);
  const parts = [`${count(clusters, 'cluster')}: ${inPlace} done`, ...counts];
  return wrap(parts.map((part, index) => (index < parts.length - 1 ? `${part},` : part)));
}
