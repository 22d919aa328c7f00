import { CONTROLLER_REVISIONS } from '../../../api/kinds.ts';
import { affectsResult, type ClusterState } from '../../fleet/state/cluster-state.ts';
import { listHalts, type HaltState } from '../../fleet/state/halt-state.ts';
import type { Layout } from '../../fleet/print/notes.ts';
import {
  formatHeadings,
  formatOverview,
  groupByRevision,
  MAX_LISTED_CLUSTERS,
} from '../../fleet/print/overview.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';
import { listRollouts } from '../../fleet/state/rollout-state.ts';
import { listMissingNames } from '../../fleet/state/selection.ts';
import { show, watchItems, type ShowOptions } from '../../fleet/print/show.ts';
import type { Session } from '../../fleet/read/session.ts';
import type { Io } from '../../io.ts';
import { COLUMN_GAP } from '../../output/table.ts';
import { listColumns } from './columns.ts';
import type { StatusSource } from './source.ts';
import { summarize } from './summary.ts';
import { formatTrees } from './tree.ts';
import { HaltDetector } from './wait.ts';
import { WatchView } from './watch.ts';

const MISSING_HALTS_NOTE =
  'note: you have no permission to read ControllerRevisions. A halt is shown only if it blocks a cluster.\n';

/** Prints the clusters as an overview, as trees, or as `-o` and `--watch` select. Returns their final states, and why a wait failed. */
export async function showClusters(
  source: StatusSource & Pick<Session, 'outage'> & { probeOperator: () => Promise<Partial<Layout>> },
  names: readonly string[],
  options: ShowOptions,
  io: Io,
): Promise<{ items: readonly ClusterState[]; failure: string | undefined }> {
  const { headers = true, output, timeout, watch = false } = options;
  const { clock, fleet, probeOperator } = source;
  if (fleet?.unreadable.includes(CONTROLLER_REVISIONS.plural)) io.err(MISSING_HALTS_NOTE);
  const readHalts = (all: readonly ClusterState[]) =>
    selectHalts(fleet, all, names.length > 0 || options.selector !== undefined);
  const prepare = async (all: readonly ClusterState[]) =>
    [
      all,
      (await readHalts(all)) ?? [],
      { ...chooseLayout(all, options, clock.now()), ...(await probeOperator()) },
    ] as const;
  const detector = new HaltDetector();
  let failure: string | undefined;
  const ending = {
    isComplete: async (all: readonly ClusterState[]) => {
      await probeOperator();
      if (timeout === undefined) return false;
      const halted = detector.observe(all, await readHalts(all), clock.monotonic());
      if (halted) failure = `revision ${halted} broke a cluster. Run "status" for the way back.`;
      return halted !== undefined || isComplete(names, all);
    },
    onTimeout: () => {
      const cause = source.outage?.cause;
      const what =
        cause === undefined
          ? 'before every cluster had its policy'
          : `without a connection to the API server (${cause})`;
      failure ??= `timed out ${what}. The rollout is not cancelled.`;
    },
  };

  if (output !== undefined || !headers) {
    const columns = listColumns(output === 'wide', () => clock.now());
    const view = {
      list: 'clusters',
      resource: 'clusterdeployment.k0rdent.mirantis.com',
      gap: COLUMN_GAP,
      columns,
    };
    const readByTurn = async () =>
      groupByRevision(await source.read(), []).flatMap(({ clusters }) => clusters);
    const items = await show(
      view,
      output === 'wide' ? { ...source, read: readByTurn } : source,
      options,
      io,
      {
        summary: async (all) => ({
          summary: summarize(all),
          rollouts: listRollouts(all),
          halts: await readHalts(all),
        }),
        heading: async (all) => formatHeadings(...(await prepare(all))),
        ...ending,
      },
    );
    return { items, failure };
  }
  const first = await source.read();
  if (!watch) {
    io.out((names.length === 0 ? formatOverview : formatTrees)(...(await prepare(first))));
    return { items: first, failure };
  }
  const view = new WatchView();
  io.out(view.formatStart(...(await prepare(first))));
  const last = await watchItems(source, first, { ...options, ...ending }, io, async (_, all) =>
    io.out(view.formatChanges(...(await prepare(all)))),
  );
  if (timeout !== undefined) io.out(view.formatEnd(...(await prepare(last))));
  return { items: last, failure };
}

export function isComplete(names: readonly string[], all: readonly ClusterState[]): boolean {
  const items = all.filter(affectsResult);
  return items.length > 0 && listMissingNames(names, items).length === 0 && items.every(({ ok }) => ok);
}

export function chooseLayout(
  all: readonly ClusterState[],
  { allNamespaces, output }: ShowOptions,
  nowMs: number,
): Layout {
  const size = output === 'wide' ? 'all' : all.length > MAX_LISTED_CLUSTERS ? 'folded' : 'listed';
  return { size, isAcrossNamespaces: allNamespaces, nowMs };
}

/** Returns the halted rollouts, or null if they cannot be read. With `isSelection`, only the given clusters' policies are considered. */
async function selectHalts(
  fleet: Fleet | undefined,
  clusters: readonly ClusterState[],
  isSelection: boolean,
): Promise<HaltState[] | null> {
  const halts = fleet && (await listHalts(fleet, clusters));
  const hashes = new Set(clusters.map(({ policy }) => policy?.hash));
  return halts?.filter(({ hash }) => !isSelection || hashes.has(hash)) ?? null;
}
