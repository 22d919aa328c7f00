import { NONE, type SimulatedCluster } from './cluster.ts';
import type { Report } from './invariants.ts';
import type { RolloutModel } from './model.ts';
import { getSoakMinutes, getWave, isUnproven } from './observations.ts';

/** One revision on one cluster. */
interface Test {
  /** The earliest wave in which the cluster has had the revision. An update that a user has forced counts for every wave. */
  wave: number;
  /** When all nodes had the revision, and the shortest soak time that the cluster's policy has had since the write. */
  sinceMs?: number;
  soakMinutes: number;
}

/** The operator runs for a whole minute before each check, and again before its next write is seen. */
const SLACK_MINUTES = 2;

/** Checks the rule of the canary wave against what the nodes have really run. It remembers deleted clusters, which the operator cannot. */
export class ProofInvariants {
  readonly #model: RolloutModel;
  readonly #report: Report;
  readonly #tests = new Map<SimulatedCluster, Map<string, Test>>();
  #silentMinutes = 0;

  constructor(model: RolloutModel, report: Report) {
    this.#model = model;
    this.#report = report;
  }

  /** @param isOrdinary whether a healthy cluster has started a change that nobody forced, and that is not a fix or a restore */
  onValuesChange(
    cluster: SimulatedCluster,
    before: string,
    { isForced, isOrdinary }: { isForced: boolean; isOrdinary: boolean },
  ): void {
    this.#measure();
    const { consumesPolicy, name, values: hash } = cluster;
    const own = this.#tests.get(cluster) ?? new Map<string, Test>();
    const last = own.get(hash);
    const wave = Math.min(isForced ? -Infinity : getWave(this.#model, cluster), last?.wave ?? Infinity);
    this.#tests.set(cluster, own.set(hash, { soakMinutes: Infinity, ...last, wave }));
    const isReturn = last !== undefined && (before === NONE || last.sinceMs !== undefined);
    if (isReturn || !isOrdinary || !consumesPolicy || hash === NONE) return;
    const canaryWave = findCanaryWave(this.#model, hash, before);
    if (wave <= canaryWave || this.#hasProof(cluster, before, canaryWave)) return;
    this.#report(nameSkippedProof(cluster), name);
  }

  #hasProof(cluster: SimulatedCluster, before: string, canaryWave: number): boolean {
    const model = this.#model;
    const hash = cluster.values;
    const isSameKind = (other: SimulatedCluster) => getKind(other) === getKind(cluster);
    const needsSameKind =
      model.canaryWave !== undefined ||
      listFollowers(model, hash, before).some(
        (each) => isSameKind(each) && getWave(model, each) <= canaryWave,
      );
    const finished = [...this.#tests]
      .flatMap(([other, tests]) => (!needsSameKind || isSameKind(other) ? (tests.get(hash) ?? []) : []))
      .filter(({ sinceMs }) => sinceMs !== undefined);
    // A new cluster would otherwise stay unaudited, so it takes a revision that has finished anywhere.
    if (before === NONE && cluster.origin !== 'old' && finished.length > 0) return true;
    const hasSoaked = ({ sinceMs = 0, soakMinutes }: Test) =>
      soakMinutes === 0 || (model.clock.now() - sinceMs) / 60_000 + SLACK_MINUTES >= soakMinutes;
    return finished.some((test) => test.wave <= canaryWave && hasSoaked(test));
  }

  check(): void {
    const model = this.#model;
    this.#measure();
    const held = [...model.clusters.values()].find(
      (each) => isUnproven(model, each) && !model.isOutOfReach(each),
    );
    this.#silentMinutes = held && model.clustersAwaitingCanary === 0 ? this.#silentMinutes + 1 : 0;
    if (held && this.#silentMinutes > 10) this.#report('a wait for proof raises no alert', held.name);
  }

  /** Where nobody can see the nodes, an update ends when Flux has applied it. A soak time that has passed stays passed if the clock is set back. */
  #measure(): void {
    const model = this.#model;
    for (const cluster of model.clusters.values())
      for (const [hash, test] of this.#tests.get(cluster) ?? []) {
        const { consumesPolicy, isObservable, mountedHash, ran } = cluster;
        if (model.deployments.has(cluster.name)) test.wave = Math.min(test.wave, getWave(model, cluster));
        test.soakMinutes = Math.min(test.soakMinutes, getSoakMinutes(model, cluster) || 0);
        if (!ran.has(hash) && (isObservable || !consumesPolicy || mountedHash !== hash)) continue;
        test.sinceMs = Math.min(test.sinceMs ?? Infinity, model.clock.now());
        if (model.clock.now() >= test.sinceMs + test.soakMinutes * 60_000) test.soakMinutes = 0;
      }
  }
}

function nameSkippedProof({ flux, traits }: SimulatedCluster): Parameters<Report>[0] {
  if (traits.kind === 'dark' && flux.history.length === 0)
    return 'a cluster without Cluster API skips the proof, because its HelmRelease looks new';
  return traits.kind === 'dark' && ['gave up', 'retrying'].includes(flux.state)
    ? 'a cluster without Cluster API skips the proof, because its HelmRelease has failed'
    : 'a healthy cluster gets a revision that the canary wave has not passed';
}

/** Reports whether a cluster must wait for proof, because no cluster of its kind has the revision. Its condition may name another wait. */
export function isUntestedForKind(model: RolloutModel, cluster: SimulatedCluster, hash: string): boolean {
  const hasRevision = (each: SimulatedCluster) => each.values === hash || each.ran.has(hash);
  return (
    getWave(model, cluster) > findCanaryWave(model, hash, cluster.values) &&
    ![...model.clusters.values()].some((each) => getKind(each) === getKind(cluster) && hasRevision(each))
  );
}

/** Reports whether a cluster tests edits for later waves. */
export function isInCanaryWave(model: RolloutModel, cluster: SimulatedCluster): boolean {
  return (
    getWave(model, cluster) <=
    (model.canaryWave ?? model.stagingWave ?? findCanaryWave(model, cluster.values, NONE))
  );
}

/** Unless the history names it, the canary wave is the earliest one that desires the new revision, or runs the previous one. */
function findCanaryWave(model: RolloutModel, hash: string, before: string): number {
  const waves = listFollowers(model, hash, before).map((each) => getWave(model, each));
  return model.canaryWave ?? model.stagingWave ?? Math.min(...waves);
}

function listFollowers(model: RolloutModel, hash: string, before: string): SimulatedCluster[] {
  const follows = ({ name, values }: SimulatedCluster) =>
    model.getDesiredHash(name) === hash || (before !== NONE && values === before);
  return [...model.clusters.values()].filter(
    (each) => each.consumesPolicy && each.ran.size > 0 && model.deployments.has(each.name) && follows(each),
  );
}

function getKind({ plane, traits }: SimulatedCluster): string {
  if (traits.injection) return 'injected';
  return traits.kind === 'dark' ? 'dark' : plane.kind;
}
