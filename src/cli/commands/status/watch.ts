import type { ClusterState } from '../../fleet/state/cluster-state.ts';
import { describeActivity, formatActivity } from '../../fleet/print/activity.ts';
import { formatRunningCell } from '../../fleet/print/cells.ts';
import { createChangeFilter } from '../../fleet/read/follow.ts';
import type { HaltState } from '../../fleet/state/halt-state.ts';
import { describeSubject, formatHeading, type Rollout } from '../../fleet/print/heading.ts';
import type { Layout } from '../../fleet/print/notes.ts';
import { formatOverview, groupByRevision } from '../../fleet/print/overview.ts';
import { createWaveTable, toRow } from '../../fleet/print/wave-table.ts';

/** Leaves room for the two revisions of an update that has not started yet. */
const WIDEST_ROW = ['', '00000000→00000000'];

/** Formats the overview, and after that only what has changed. */
export class WatchView {
  readonly #table = createWaveTable();
  readonly #selectChanged = createChangeFilter(identifyRow);
  readonly #headings = new Map<string, string>();
  #situations = new Set<string>();
  #commands = new Set<string>();

  formatStart(clusters: readonly ClusterState[], halts: readonly HaltState[], layout: Layout): string {
    this.formatChanges(clusters, halts, layout);
    this.#table.widen([WIDEST_ROW]);
    return `${formatOverview(clusters, halts, layout, this.#table)}\n`;
  }

  /** Formats the rows that have changed, and the heading of each rollout that is new or asks for another step or command. */
  formatChanges(clusters: readonly ClusterState[], halts: readonly HaltState[], layout: Layout): string {
    const rollouts = groupByRevision(clusters, halts);
    const headings = this.#formatHeadings(
      rollouts.filter(
        (rollout) =>
          !this.#situations.has(identifySituation(rollout)) ||
          listCommands(rollout, layout).some((command) => !this.#commands.has(command)),
      ),
      layout,
    );
    this.#situations = new Set(rollouts.map(identifySituation));
    this.#commands = new Set(rollouts.flatMap((rollout) => listCommands(rollout, layout)));
    const rows = this.#selectChanged(rollouts.flatMap((rollout) => rollout.clusters)).map((cluster) =>
      toRow(cluster, layout),
    );
    this.#table.widen(rows);
    return this.#table.formatRows(rows) + (headings && `${headings}\n`);
  }

  /** Formats the result of each rollout whose last heading is out of date. */
  formatEnd(clusters: readonly ClusterState[], halts: readonly HaltState[], layout: Layout): string {
    const isOutdated = (rollout: Rollout) =>
      this.#headings.get(describeSubject(rollout, layout)) !== formatHeading(rollout, layout);
    return this.#formatHeadings(groupByRevision(clusters, halts).filter(isOutdated), layout);
  }

  #formatHeadings(rollouts: readonly Rollout[], layout: Layout): string {
    for (const rollout of rollouts)
      this.#headings.set(describeSubject(rollout, layout), formatHeading(rollout, layout));
    return rollouts.map((rollout) => `\n${formatHeading(rollout, layout)}`).join('');
  }
}

/** An ordinary queue counts as one state. Otherwise each update would repeat the row of every queued cluster. */
function identifyRow(cluster: ClusterState): string[] {
  const activity = describeActivity(cluster);
  const isQueued = cluster.state === 'ChangeQueued' && activity.group === 'Waiting' && !activity.until;
  return [formatRunningCell(cluster), isQueued ? '' : formatActivity(activity)];
}

/** Lists the heading's commands that come from a message or a halt. General hints, such as `check`, come and go in every rollout. */
function listCommands(rollout: Rollout, layout: Layout): string[] {
  const commands = new Set<string>();
  formatHeading(rollout, layout, commands);
  return [...commands].filter(
    (command) =>
      rollout.halts.length > 0 || rollout.clusters.some(({ message }) => message.includes(command)),
  );
}

function identifySituation({ clusters, halts }: Rollout): string {
  // The clusters report a halt one by one, which must not repeat its heading.
  const steps = clusters
    .filter(({ state }) => state !== 'ChangeHalted' || halts.length === 0)
    .map(describeActivity)
    .flatMap(({ advice, detail }) => (advice === 'step' ? detail : []));
  return JSON.stringify([
    clusters[0]?.policy?.hash,
    halts.map(({ endsBy, hash }) => [hash, endsBy]),
    [...new Set(steps)].sort(),
  ]);
}
