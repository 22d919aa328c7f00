import { getString } from '../../src/api/json.ts';
import { CONTROLLER_REVISIONS } from '../../src/api/kinds.ts';
import { historyName } from '../../src/api/names.ts';
import { buildCoverage } from '../../src/cli/fleet/audit-coverage/coverage.ts';
import { readFleet } from '../../src/cli/fleet/read/read-fleet.ts';
import type { Period } from '../../src/cli/fleet/state/periods.ts';
import { readRunningPolicies, type RunningCluster } from '../../src/cli/fleet/state/running-policy.ts';
import { selectClusters } from '../../src/cli/fleet/state/selection.ts';
import { NONE } from './cluster.ts';
import type { Report } from './invariants.ts';
import { toPath, type RolloutModel } from './model.ts';
import { connect } from './status.ts';

/** What a cluster's nodes ran in one minute. A node whose spec was edited records nothing, and so counts as `none`. */
interface Sample {
  atMs: number;
  minute: number;
  hashes: string[];
  /** Whether another writer has changed the control plane while the operator could not see it. */
  wasUnseen: boolean;
}

/** Returns each cluster with its periods, as `status --minimum` reads them. */
export async function readPast(model: RolloutModel): Promise<RunningCluster[]> {
  const fleet = await readFleet(connect(model), { namespace: undefined, isReadOnly: true });
  return readRunningPolicies(
    fleet,
    await selectClusters(fleet, { namespace: undefined, names: [] }, model.settings),
  );
}

/** Compares what `status --minimum --since` reports at the end of a history with what the simulated nodes ran. */
export class PeriodInvariants {
  /** Called for each minute in which a period names the nodes' revisions, and for each period that passes. */
  onCheck: ((what: 'claims' | 'passes') => void) | undefined;
  readonly #model: RolloutModel;
  readonly #report: Report;
  readonly #samples = new Map<string, Sample[]>();
  #latestMs = 0;

  constructor(model: RolloutModel, report: Report) {
    this.#model = model;
    this.#report = report;
  }

  /** Call this after each minute. */
  sample(): void {
    const model = this.#model;
    const atMs = model.clock.now() - 30_000;
    const isRepeated = atMs < this.#latestMs + 60_000;
    this.#latestMs = Math.max(this.#latestMs, atMs);
    for (const cluster of [...model.clusters.values(), ...model.leaving.values()]) {
      const { editedSpecs, isInstalled, name, plane } = cluster;
      // A clock that was set back shows some times twice, so no report can say what ran then.
      let samples = this.#samples.get(name) ?? [];
      if (isRepeated) samples = samples.filter((sample) => sample.atMs < atMs - 60_000);
      this.#samples.set(name, samples);
      const isBlind =
        !model.isUp || model.isOutOfReach(cluster) || model.now <= (model.unreadableUntil.get(name) ?? 0);
      const hashes = (isInstalled ? plane.nodes : []).map(({ revision }) =>
        editedSpecs.has(revision.spec) ? NONE : (revision.hash ?? NONE),
      );
      const wasUnseen = isBlind || (hashes.includes(NONE) && samples.at(-1)?.wasUnseen === true);
      if (!isRepeated) samples.push({ atMs, minute: model.now, hashes, wasUnseen });
    }
  }

  async check(): Promise<void> {
    for (const cluster of await readPast(this.#model)) {
      const samples = this.#samples.get(cluster.name) ?? [];
      for (const sample of samples) this.#checkClaim(cluster, sample);
      this.#checkPasses(cluster, samples);
    }
  }

  #checkClaim(
    { name, namespace, periods }: RunningCluster,
    { atMs, hashes, minute, wasUnseen }: Sample,
  ): void {
    const all = periods.map(({ period }) => period);
    const index = all.findLastIndex(({ endedBy }) => atMs < Date.parse(endedBy));
    // If the end of a period is unknown, the next one may have begun.
    const candidates = all.slice(all[index]?.until === null ? index - 1 : index, index + 1);
    if (!candidates.every(isClaim)) return;
    this.onCheck?.('claims');
    if (hashes.every((hash) => candidates.some((period) => period.hashes.includes(hash)))) return;
    const history = this.#model.api.objects.get(
      toPath(CONTROLLER_REVISIONS, { namespace, name: historyName(name) }),
    );
    const wasLost = atMs < Date.parse(getString(history, 'metadata', 'creationTimestamp') ?? '');
    const excuse = wasLost && 'a period omits an interrupted update, because the history was lost';
    this.#report(
      wasUnseen
        ? 'a period omits a change that was made and undone while the operator could not see it'
        : excuse || 'a period claims a revision that the nodes did not have',
      `${name} ran ${hashes.join()} in minute ${minute}: ${JSON.stringify(candidates)}`,
    );
  }

  /** Each policy of the model records one user, so a minimum with the rules of one revision passes that revision alone. */
  #checkPasses(cluster: RunningCluster, samples: readonly Sample[]): void {
    const [current] = cluster.revisions;
    if (current?.policy === undefined) return;
    const minimum = { policy: current.policy, reasons: ['the latest rules'] };
    for (const { period } of cluster.periods.slice(0, 4)) {
      const sinceMs = Date.parse(period.endedBy) - 60_000;
      const [row] = buildCoverage([minimum], [cluster], this.#model.clock.now(), sinceMs).rows;
      if (row?.verdict !== 'Pass') continue;
      this.onCheck?.('passes');
      const wrong = samples.find(
        ({ atMs, hashes }) => atMs >= sinceMs && hashes.some((hash) => hash !== current.hash),
      );
      if (wrong && !wrong.wasUnseen)
        this.#report(
          'a period passes a minimum that the nodes did not meet',
          `${cluster.name} in minute ${wrong.minute}`,
        );
    }
  }
}

function isClaim({ evidence, state }: Period): boolean {
  return evidence === 'confirmed' || state === 'deleted';
}
