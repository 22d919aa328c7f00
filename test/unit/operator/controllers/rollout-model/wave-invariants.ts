import { NONE, type SimulatedCluster } from './cluster.ts';
import type { Exception, Violation } from './invariants.ts';
import type { RolloutModel } from './model.ts';
import { isWindowOpen } from './windows.ts';

type Report = (what: Violation | Exception, detail: string) => void;

/** The roll deadline, less the time that the operator may notice something before this class does. */
const DEADLINE_MINUTES = 27;

/** An ordinary rollout. The times are the minutes at which it finished, and at which its API server went down. */
interface Rollout {
  hash: string;
  generation: number;
  soakMinutes: number;
  /** Whether the revision has completed this soak time on the cluster before, and so does not soak again. */
  hasSoaked: boolean;
  doneAt?: number;
  downAt?: number | undefined;
}

/** Checks that soak times watch, that waves keep their order, that sick clusters stop nobody, and that advice is harmless. */
export class WaveInvariants {
  readonly #model: RolloutModel;
  readonly #report: Report;
  readonly #rollouts = new Map<SimulatedCluster, Rollout>();
  /** The last minute in which each cluster could have taken a revision. */
  readonly #ready = new Map<SimulatedCluster, number>();
  /** For each cluster, the finished revision and the minute in which it finished. */
  readonly #finished = new Map<SimulatedCluster, { hash: string; since: number }>();
  /** For each cluster and revision, the longest time for which the revision has stayed finished. */
  readonly #soakedMinutes = new Map<SimulatedCluster, Map<string, number>>();
  readonly #clockOffset: number;
  #hasClockJumped = false;

  constructor(model: RolloutModel, report: Report) {
    this.#model = model;
    this.#report = report;
    this.#clockOffset = model.clock.now() - model.clock.monotonic();
  }

  /** Soak times and the deadlines of busy clusters follow the wall clock. */
  get #isClockSteady(): boolean {
    const { clock } = this.#model;
    this.#hasClockJumped ||= Math.abs(clock.now() - clock.monotonic() - this.#clockOffset) > 1000;
    return !this.#hasClockJumped;
  }

  /** @param isOrdinary whether a healthy cluster has started a change that nobody forced, and that is not a fix or a restore */
  onValuesChange(cluster: SimulatedCluster, isOrdinary: boolean): void {
    const wasReady = this.#ready.get(cluster) ?? -Infinity;
    this.#rollouts.delete(cluster);
    this.#ready.delete(cluster);
    const { generation, values: hash } = cluster;
    if (!isOrdinary || hash === NONE || wasReady < this.#model.now - 1) return;
    const soakMinutes = this.#getSoakMinutes(cluster);
    const hasSoaked = (this.#soakedMinutes.get(cluster)?.get(hash) ?? 0) >= soakMinutes;
    this.#rollouts.set(cluster, { hash, generation, soakMinutes, hasSoaked });
    this.#checkOrder(cluster, hash);
  }

  check(): void {
    const model = this.#model;
    for (const cluster of model.clusters.values()) {
      const { message, reason } = model.condition(cluster);
      const { hash, state } = model.record(cluster);
      const isDone = state === 'done' && hash === cluster.values;
      if (!isDone || !this.#isVisible(cluster) || cluster.generation !== cluster.flux.generation)
        this.#ready.delete(cluster);
      else if (
        cluster.runs(hash) &&
        cluster.flux.state === 'settled' &&
        !/Unwell|Pending|Paused|InProgress|Consent/.test(reason)
      )
        this.#ready.set(cluster, model.now);
      const isAsleep =
        reason === 'OutsideWindow' && isWindowOpen(model, cluster) && isWindowOpen(model, cluster, -1);
      if (this.#isClockSteady && isAsleep && this.#isVisible(cluster))
        this.#report('a cluster sleeps through its window', cluster.name);
      this.#measureSoak(cluster, state === 'done' ? hash : undefined);
      this.#checkSoak(cluster, isDone);
      this.#checkAdvice(cluster, reason, message);
    }
  }

  #isVisible(cluster: SimulatedCluster): boolean {
    const model = this.#model;
    const hiddenUntil = Math.max(
      model.unreadableUntil.get(cluster.name) ?? 0,
      model.frozenUntil,
      cluster.silentUntil,
      cluster.idleUntil,
    );
    return (
      model.isUp &&
      cluster.isObservable &&
      model.now > hiddenUntil &&
      !model.isOutOfReach(cluster) &&
      cluster.plane.pause === undefined
    );
  }

  #getSoakMinutes({ name }: SimulatedCluster): number {
    const policy = this.#model.deployments.get(name)?.policy;
    return Number.parseInt((policy && this.#model.policies.get(policy)?.soak) ?? '') || 0;
  }

  #getRollout(cluster: SimulatedCluster): Rollout | undefined {
    const rollout = this.#rollouts.get(cluster);
    const isUndisturbed =
      rollout?.generation === cluster.generation &&
      rollout.soakMinutes === this.#getSoakMinutes(cluster) &&
      this.#isVisible(cluster);
    if (isUndisturbed && this.#isClockSteady) return rollout;
    this.#rollouts.delete(cluster);
    return undefined;
  }

  /** Stops following a cluster whose rollout record was lost. */
  forget(cluster: SimulatedCluster): void {
    this.#rollouts.delete(cluster);
    this.#ready.delete(cluster);
  }

  #measureSoak(cluster: SimulatedCluster, hash: string | undefined): void {
    if (hash === undefined) return void this.#finished.delete(cluster);
    const { now } = this.#model;
    const last = this.#finished.get(cluster);
    const since = last?.hash === hash ? last.since : now;
    this.#finished.set(cluster, { hash, since });
    const soaked = this.#soakedMinutes.get(cluster) ?? new Map<string, number>();
    // The operator runs for a whole minute before each check, and again before its next write is seen.
    soaked.set(hash, Math.max(soaked.get(hash) ?? 0, now - since + 2));
    this.#soakedMinutes.set(cluster, soaked);
  }

  #checkSoak(cluster: SimulatedCluster, isDone: boolean): void {
    const { now } = this.#model;
    const rollout = this.#getRollout(cluster);
    if (rollout === undefined || rollout.hasSoaked || (!isDone && rollout.doneAt === undefined)) return;
    if (this.#model.isHalted(rollout.hash)) return void this.#rollouts.delete(cluster);
    rollout.doneAt ??= now;
    rollout.downAt = cluster.plane.isDown ? (rollout.downAt ?? now) : undefined;
    const { doneAt, downAt = Infinity, soakMinutes } = rollout;
    if (downAt < doneAt + soakMinutes - 1 && now > downAt + (cluster.plane.replicas === 1 ? 16 : 5))
      this.#report('an outage during the soak time does not halt the revision', cluster.name);
  }

  #checkOrder(cluster: SimulatedCluster, hash: string): void {
    const model = this.#model;
    const wave = model.deployments.get(cluster.name)?.wave ?? 0;
    for (const other of model.clusters.values()) {
      const wish = model.deployments.get(other.name);
      if (wish === undefined || wish.wave >= wave || !this.#isClockSteady) continue;
      const policy = model.committed.get(other.name) ?? wish.policy;
      // A cluster that already had its reference is not part of the commit.
      if (model.getPolicyHash(policy) !== hash || (policy !== wish.policy && !model.hasNewReference(cluster)))
        continue;
      const detail = `${cluster.name} before ${other.name}: ${model.condition(other).message}`;
      const { doneAt = -Infinity, hash: soaking, hasSoaked, soakMinutes = 0 } = this.#getRollout(other) ?? {};
      const soaksUntil =
        doneAt + soakMinutes - 1 + (other.plane.clusterReport.isReachable ? 0 : DEADLINE_MINUTES);
      if (soaking === hash && !hasSoaked && model.now < soaksUntil && policy === wish.policy)
        this.#report('a wave starts while an earlier cluster soaks or is down', detail);
      const isStopped =
        wish.isPaused ||
        other.isSuspended ||
        model.policies.get(policy ?? 'p')?.propagation === 'Hold' ||
        /Suspended|Reverted/.test(model.condition(other).reason);
      const until = this.#ready.get(other) ?? -Infinity;
      if (
        other.values !== hash &&
        !isStopped &&
        this.#isVisible(other) &&
        model.now < until + DEADLINE_MINUTES
      )
        this.#report('a cluster goes before an earlier wave that can take the revision', detail);
    }
  }

  #checkAdvice(cluster: SimulatedCluster, reason: string, message: string): void {
    if (!message.includes('"kubectl')) return;
    const model = this.#model;
    const detail = `${cluster.name}: ${message}`;
    const { policy } = model.deployments.get(cluster.name) ?? {};
    const skipsWaves = policy !== undefined && model.policies.get(policy)?.propagation === 'Immediate';
    if (
      reason === 'ConsentNeeded' &&
      message.includes('change-now=') &&
      !skipsWaves &&
      this.#isVisible(cluster)
    )
      this.#checkOrder(cluster, model.getDesiredHash(cluster.name));
    const isSafeFirst = reason !== 'ChangeHalted' || /^(Revert|Fix) /.test(message);
    if (message.includes('change-now=') && !(message.includes('can break') && isSafeFirst))
      this.#report('a command that can break a cluster has no warning, or comes first', detail);
    const [, advised] = /kubectl delete \w+ -n \S+ ([^"]+)"/.exec(message) ?? [];
    const node = cluster.plane.nodes.find(({ name }) => name === advised);
    if (node === undefined || !this.#isVisible(cluster) || node.state === 'dead' || node.state === 'deleting')
      return;
    const { hash = NONE } = node.revision;
    if (model.getFault(hash) === 'none' && !model.isHalted(hash) && !cluster.plane.isDown)
      this.#report(
        Math.max(model.frozenUntil, cluster.idleUntil) > 0
          ? 'a node looks broken, because Cluster API was down while it started'
          : 'a printed command deletes a healthy node',
        detail,
      );
  }

  /** Returns the healthy clusters that still wait for other clusters, although their revision is good. */
  listQueued(): SimulatedCluster[] {
    const model = this.#model;
    if (!this.#isClockSteady) return [];
    return [...model.clusters.values()].filter((cluster) => {
      const { message, reason } = model.condition(cluster);
      if (reason !== 'ChangeQueued' || !this.#isVisible(cluster) || !cluster.isHealthy) return false;
      const hash = model.getDesiredHash(cluster.name);
      if (model.getFault(hash) !== 'none') return false;
      const getWave = ({ name }: SimulatedCluster) => model.deployments.get(name)?.wave ?? 0;
      const waitsForWindow = (other: SimulatedCluster) =>
        getWave(other) < getWave(cluster) &&
        model.getDesiredHash(other.name) === hash &&
        model.condition(other).reason.endsWith('Window');
      if ([...model.clusters.values()].some(waitsForWindow)) return false;
      const needsCanary = (other: SimulatedCluster) =>
        model.getDesiredHash(other.name) === hash && model.condition(other).reason === 'CanaryDeleted';
      if ([...model.clusters.values()].some(needsCanary)) {
        this.#report('a good revision waits for a person, because its canary was deleted', message);
        return false;
      }
      if (
        ![...model.clusters.values()].some(
          (other) => model.record(other).hash === hash && this.#hidesResult(other),
        )
      )
        return true;
      this.#report('a good revision waits for a person, because the result of its canary is hidden', message);
      return false;
    });
  }

  /** Whether a cluster has an unfinished rollout, and the operator cannot rule out that the revision has broken a node. */
  #hidesResult(cluster: SimulatedCluster): boolean {
    if (!['stuck', 'rolling'].includes(this.#model.record(cluster).state)) return false;
    return (
      !this.#isVisible(cluster) ||
      cluster.plane.isDown ||
      !cluster.plane.nodes.some(({ state }) => state === 'provisioning')
    );
  }

  /** Checks a fleet that has come to rest while some clusters are still sick. */
  checkAtRest(): void {
    const model = this.#model;
    for (const cluster of this.listQueued())
      this.#report(
        'a sick cluster stops a healthy cluster',
        `${cluster.name}: ${model.condition(cluster).message}`,
      );
    for (const cluster of model.clusters.values()) {
      const isOutdated = ![cluster.values, NONE].includes(model.getDesiredHash(cluster.name));
      if (model.isOutOfReach(cluster) && isOutdated && model.condition(cluster).reason === 'Succeeded')
        this.#report('a sick cluster reports success', cluster.name);
    }
  }
}
