import { NONE, type SimulatedCluster } from './cluster.ts';
import type { Report } from './invariants.ts';
import type { RolloutModel } from './model.ts';
import { getSoakMinutes, getWave } from './observations.ts';

/** Checks that a revision moves on because it has passed, and not because its test has disappeared. */
export class PendingTestsInvariants {
  readonly #model: RolloutModel;
  readonly #report: Report;
  /** The revision that an earlier wave has tried while each cluster was waiting. */
  readonly #awaited = new Map<SimulatedCluster, string>();
  /** The last ordinary change of each cluster. */
  readonly #tried = new Map<SimulatedCluster, string>();
  readonly #running = new Map<SimulatedCluster, { hash: string; sinceMs: number }>();
  readonly #passed = new Set<string>();

  constructor(model: RolloutModel, report: Report) {
    this.#model = model;
    this.#report = report;
  }

  /** A rebuild or a move loses the stored revisions of a namespace. */
  onRecordsLost(namespace: string): void {
    for (const cluster of this.#awaited.keys())
      if (cluster.namespace === namespace) this.#awaited.delete(cluster);
  }

  onValuesChange(cluster: SimulatedCluster, isOrdinary: boolean): void {
    const model = this.#model;
    const { name, values: hash } = cluster;
    this.#tried.delete(cluster);
    if (!isOrdinary || hash === NONE) return;
    this.#tried.set(cluster, hash);
    const isFix = !['done', 'applied'].includes(model.record(cluster, 1).state);
    if (isFix || this.#awaited.get(cluster) !== hash || this.#passed.has(hash)) return;
    if (![...model.clusters.values()].some((other) => other !== cluster && other.values === hash))
      this.#report('a revision moves on although its test was abandoned', name);
  }

  check(): void {
    const model = this.#model;
    const clusters = [...model.clusters.values()];
    for (const cluster of clusters) {
      this.#measureSoak(cluster);
      const hash = model.getDesiredHash(cluster.name);
      if (this.#awaited.get(cluster) !== hash || cluster.values === hash) this.#awaited.delete(cluster);
      if (
        !model.isUp ||
        model.isOutOfReach(cluster) ||
        [hash, NONE].includes(cluster.values) ||
        this.#passed.has(hash)
      )
        continue;
      const isTester = (other: SimulatedCluster) =>
        this.#tried.get(other) === hash &&
        model.getDesiredHash(other.name) === hash &&
        getWave(model, other) < getWave(model, cluster);
      if (!cluster.ran.has(hash) && clusters.some(isTester)) this.#awaited.set(cluster, hash);
    }
  }

  /** Where nobody can see the nodes, a rollout ends when Flux has applied it. Soak times follow the wall clock. */
  #measureSoak(cluster: SimulatedCluster): void {
    const { isObservable, mountedHash, ran, values: hash } = cluster;
    if (mountedHash !== hash || (isObservable && !ran.has(hash))) return;
    const nowMs = this.#model.clock.now();
    const last = this.#running.get(cluster);
    const sinceMs = last?.hash === hash ? Math.min(last.sinceMs, nowMs) : nowMs;
    this.#running.set(cluster, { hash, sinceMs });
    // The operator runs for a whole minute before each check.
    if ((nowMs - sinceMs) / 60_000 + 1 >= getSoakMinutes(this.#model, cluster)) this.#passed.add(hash);
  }
}
