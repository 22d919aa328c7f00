import type { ClusterState } from '../state/cluster-state.ts';
import { count } from '../../../text/format.ts';
import { COLUMN_GAP, Table, type Section } from '../../output/table.ts';
import { FLEET_COLUMNS } from '../../output/wrap.ts';
import { describeActivity, findUrgentGroup, formatActivity, formatProgress } from './activity.ts';
import { formatAgeCell, formatRunningCell } from './cells.ts';
import { formatWave, listNames, qualifyName } from '../names.ts';
import type { Layout } from './notes.ts';

const MAX_FOLDED_WAVES = 5;

export function createWaveTable(): Table {
  return new Table(['CLUSTER', 'RUNNING', 'AGE', 'STATUS'], COLUMN_GAP, FLEET_COLUMNS);
}

/** Sorts by wave. Within a wave, the canary comes first, and then the clusters that have received the revision. */
export function sortByTurn(clusters: readonly ClusterState[]): ClusterState[] {
  const rank = ({ delivered, isCanary, ok }: ClusterState) => (isCanary ? 0 : ok ? 1 : delivered ? 2 : 3);
  return clusters.toSorted((a, b) => getWave(a) - getWave(b) || rank(a) - rank(b));
}

/** KCM ignores the wave of a cluster that KCM delivers to. */
function getWave({ mode, wave }: ClusterState): number {
  return mode === 'observer' ? -Infinity : wave;
}

/** Returns the rows of sorted clusters by wave. A single wave needs no title, because the heading has its progress. */
export function listWaves(clusters: readonly ClusterState[], layout: Layout): Section[] {
  const isFolded = layout.size === 'folded';
  const all = [...Map.groupBy(clusters, getWave).values()];
  const waves = isFolded && all.length > MAX_FOLDED_WAVES ? mergeWaves(all) : all;
  return waves.map((wave) => ({
    title: waves.length === 1 ? undefined : `${describeWaves(wave)}: ${formatProgress(wave)}`,
    rows: isFolded ? foldRows(wave, layout) : wave.map((cluster) => toRow(cluster, layout)),
  }));
}

/** Keeps the first wave that has the most urgent clusters, and merges the waves before it and the waves after it. */
function mergeWaves(waves: readonly ClusterState[][]): ClusterState[][] {
  const group = findUrgentGroup(waves.flat());
  const index = waves.findIndex((wave) => findUrgentGroup(wave) === group);
  return [waves.slice(0, index).flat(), waves[index] ?? [], waves.slice(index + 1).flat()].filter(
    ({ length }) => length > 0,
  );
}

function describeWaves(clusters: readonly ClusterState[]): string {
  const [first, ...later] = new Set(clusters.map(getWave).filter(Number.isFinite));
  if (first === undefined) return 'Delivered by KCM, without waves';
  return later.length === 0 ? formatWave(first) : `Waves ${first} to ${later.at(-1) ?? ''}`;
}

export function toRow(cluster: ClusterState, { isAcrossNamespaces, nowMs }: Layout): string[] {
  return [
    `${qualifyName(cluster, isAcrossNamespaces)}${cluster.isCanary ? ' (canary)' : ''}`,
    formatRunningCell(cluster),
    formatAgeCell(cluster, nowMs),
    formatActivity(describeActivity(cluster)),
  ];
}

/** Gives the clusters that do the same one row. The row shows a revision or a time only if all of them share it. */
function foldRows(clusters: readonly ClusterState[], layout: Layout): string[][] {
  const alike = Map.groupBy(clusters, (cluster) => {
    const { detail, group } = describeActivity(cluster);
    return [group, detail, cluster.isCanary].join();
  });
  return [...alike.values()].flatMap((members) =>
    members.slice(0, 1).map((first) => {
      if (members.length === 1) return toRow(first, layout);
      const activity = describeActivity(first);
      const isShared = (read: (cluster: ClusterState) => unknown) => new Set(members.map(read)).size === 1;
      return [
        activity.group === 'Needs you'
          ? listNames(members, layout.isAcrossNamespaces, 1)
          : count(members.length, 'cluster'),
        isShared(formatRunningCell) ? formatRunningCell(first) : 'various',
        '-',
        formatActivity(
          isShared((cluster) => describeActivity(cluster).until) ? activity : { ...activity, until: null },
        ),
      ];
    }),
  );
}
