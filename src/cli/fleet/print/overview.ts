import type { ClusterState } from '../state/cluster-state.ts';
import { count } from '../../../text/format.ts';
import { formatParagraphs } from '../../output/paragraphs.ts';
import { describeActivity, explainQueue, formatProgress, GROUPS } from './activity.ts';
import type { HaltState } from '../state/halt-state.ts';
import { describeUnusedHalt } from './halt-text.ts';
import {
  describeStatus,
  describeSubject,
  findRolloutGroup,
  formatHeading,
  isHalted,
  type Rollout,
} from './heading.ts';
import { listNames, MAX_NAMES } from '../names.ts';
import type { Layout } from './notes.ts';
import { createWaveTable, listWaves, sortByTurn } from './wave-table.ts';

/** A larger fleet is folded, so that it fits the screen. */
export const MAX_LISTED_CLUSTERS = 25;
/** In a folded fleet, the rollouts that do not fit into these lines get one line each. */
const MAX_FOLDED_LINES = 20;

/** Groups the clusters by revision, because waves, canaries and halts span all policies with that revision. The most urgent comes first. */
export function groupByRevision(clusters: readonly ClusterState[], halts: readonly HaltState[]): Rollout[] {
  const groups = Map.groupBy(clusters, ({ policy }) => policy && (policy.hash ?? `/${policy.name}`));
  const used = halts.filter(({ policies }) => policies.length > 0);
  const rank = (rollout: Rollout) => (isHalted(rollout) ? -1 : GROUPS.indexOf(findRolloutGroup(rollout)));
  return [...new Set([...groups.keys(), ...used.map(({ hash }) => hash)])]
    .map((key) => ({
      clusters: sortByTurn(explainQueue(groups.get(key) ?? [])),
      halts: used.filter(({ hash }) => hash === key),
      fleet: clusters,
    }))
    .sort((a, b) => rank(a) - rank(b));
}

/**
 * Formats a heading and a table for each rollout.
 * @param table keeps the column widths, for the rows that a watch adds
 */
export function formatOverview(
  clusters: readonly ClusterState[],
  halts: readonly HaltState[],
  layout: Layout,
  table = createWaveTable(),
): string {
  const rollouts = groupByRevision(clusters, halts);
  const printed = new Set<string>();
  const parts: string[] = [];
  for (const rollout of rollouts) {
    const rows =
      rollout.clusters.length === 0 ? '' : `\n${table.withSections(listWaves(rollout.clusters, layout))}`;
    const part = formatHeading(rollout, layout, printed) + rows;
    const isFull =
      layout.size === 'folded' && [...parts, part].join('\n').split('\n').length > MAX_FOLDED_LINES;
    if (isFull && parts.length > 0) break;
    parts.push(part);
  }
  const hasTotal = rollouts.length > 1 || layout.size === 'folded';
  const footer = formatOthers(rollouts.slice(parts.length), layout) + formatTotal(clusters, layout);
  return [...parts, ...(hasTotal ? [footer] : [])].join('\n');
}

/** Formats the headings without their tables. `-o wide` also shows the halts that block nothing. */
export function formatHeadings(
  clusters: readonly ClusterState[],
  halts: readonly HaltState[],
  layout: Layout,
): string {
  const printed = new Set<string>();
  const unused = halts.filter(({ policies }) => layout.size === 'all' && policies.length === 0);
  return [
    ...groupByRevision(clusters, halts).map((rollout) => formatHeading(rollout, layout, printed)),
    ...unused.map((halt) => formatParagraphs('Note:    ', describeUnusedHalt(halt), printed)),
  ]
    .map((text) => `${text}\n`)
    .join('');
}

function formatOthers(rollouts: readonly Rollout[], layout: Layout): string {
  const more = rollouts.length - MAX_NAMES;
  return formatParagraphs('Others:  ', [
    ...rollouts
      .slice(0, MAX_NAMES)
      .map((rollout) => `${describeSubject(rollout, layout)}: ${describeStatus(rollout).join(' ')}`),
    more > 0 ? `and ${count(more, 'more rollout')}` : '',
  ]);
}

/** A terminal shows the end of a long output, so the total names the clusters that need a user. Those that only wait for one come last. */
export function formatTotal(clusters: readonly ClusterState[], { isAcrossNamespaces, size }: Layout): string {
  if (clusters.length === 0) return '';
  const isFollower = ({ state }: ClusterState) => Number(state === 'ChangeQueued');
  const urgent = clusters
    .filter((cluster) => describeActivity(cluster).group === 'Needs you')
    .sort((a, b) => isFollower(a) - isFollower(b));
  return formatParagraphs('Total:   ', [
    `${formatProgress(clusters, count(clusters.length, 'cluster'))}.`,
    urgent.length > 0 ? `Needs you: ${listNames(urgent, isAcrossNamespaces)}.` : '',
    size === 'folded' ? '-o wide lists every cluster.' : '',
  ]);
}
