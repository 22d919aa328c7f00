import { NONE, type SimulatedCluster } from './cluster.ts';
import type { Report } from './invariants.ts';
import type { RolloutModel } from './model.ts';
import {
  findAdvisedDeletion,
  followsOutage,
  followsTypo,
  getSoakMinutes,
  getWave,
  isUnproven,
  isVisible,
  listPeers,
} from './observations.ts';
import { isInCanaryWave } from './proof-invariants.ts';
import { isUntestedForKind } from './proof-invariants.ts';
import type { WaitInvariants } from './wait-invariants.ts';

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

/** Checks that soak times watch, that waves keep their order, and that advice is harmless. */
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
  readonly #waits: WaitInvariants;

  constructor(model: RolloutModel, waits: WaitInvariants, report: Report) {
    this.#model = model;
    this.#waits = waits;
    this.#report = report;
  }

  /** Soak times and deadlines follow the wall clock, so a jump forwards counts as time that has passed. */
  onClockJump(minutes: number): void {
    if (minutes <= 0) return;
    for (const rollout of this.#rollouts.values())
      if (rollout.doneAt !== undefined) rollout.doneAt -= minutes;
    for (const [cluster, readyAt] of this.#ready) this.#ready.set(cluster, readyAt - minutes);
    for (const [cluster, finished] of this.#finished) {
      finished.since -= minutes;
      this.#measureSoak(cluster, finished.hash);
    }
  }

  /** Nothing has changed during the skipped minutes, so a ready cluster has stayed ready. */
  onSkip(minutes: number): void {
    const { now } = this.#model;
    for (const [cluster, readyAt] of this.#ready)
      if (readyAt === now - minutes) this.#ready.set(cluster, now);
    for (const [cluster, { hash }] of this.#finished) this.#measureSoak(cluster, hash);
  }

  /** @param isOrdinary whether a healthy cluster has started a change that nobody forced, and that is not a fix or a restore */
  onValuesChange(cluster: SimulatedCluster, isOrdinary: boolean): void {
    const wasReady = this.#ready.get(cluster) ?? -Infinity;
    this.#rollouts.delete(cluster);
    this.#ready.delete(cluster);
    const { values: hash } = cluster;
    // KCM has yet to pass the policy on to the HelmRelease.
    const generation = cluster.generation + (cluster.traits.hasKcm ? 1 : 0);
    if (!isOrdinary || hash === NONE) return;
    this.#checkCanary(cluster, hash);
    const wasFinished =
      this.#finished.has(cluster) &&
      this.#model.record(cluster, 1).state === 'done' &&
      cluster.mountedHash !== NONE;
    if (wasFinished && followsTypo(this.#model, cluster))
      this.#report('a later wave starts despite a typo', cluster.name);
    if (wasFinished && followsOutage(this.#model, cluster) && !cluster.ran.has(hash))
      this.#report('a later wave follows clusters that are all down', cluster.name);
    if (wasReady < this.#model.now - 1) return;
    const soakMinutes = getSoakMinutes(this.#model, cluster);
    const hasSoaked = this.#getSoakedMinutes(cluster, hash) >= soakMinutes;
    this.#rollouts.set(cluster, { hash, generation, soakMinutes, hasSoaked });
    this.#checkOrder(cluster, hash);
  }

  check(): void {
    const model = this.#model;
    for (const cluster of model.clusters.values()) {
      const { message, reason } = model.condition(cluster);
      const { hash, state } = model.record(cluster);
      const isDone = state === 'done' && hash === cluster.values;
      const isPending = cluster.generation !== cluster.flux.generation && !cluster.isSuspended;
      const hasDeadline =
        cluster.isSuspended ||
        /Unwell|Pending|Paused|InProgress|Consent|Suspended|InvalidWindow/.test(reason) ||
        followsTypo(model, cluster) ||
        (reason === 'OutsideWindow' && this.#waits.hasHadTrouble(cluster));
      const isIdle = (isDone && !isPending) || (state === '' && awaitsFirstPolicy(cluster));
      if (!isIdle || !isVisible(this.#model, cluster)) this.#ready.delete(cluster);
      else if (cluster.runs(hash) && cluster.flux.state === 'settled' && !hasDeadline)
        this.#ready.set(cluster, model.now);
      this.#measureSoak(cluster, state === 'done' ? hash : undefined);
      this.#checkSoak(cluster, isDone);
      this.#checkAdvice(cluster, reason, message);
    }
  }

  #getRollout(cluster: SimulatedCluster): Rollout | undefined {
    const rollout = this.#rollouts.get(cluster);
    const isUndisturbed =
      rollout !== undefined &&
      rollout.generation >= cluster.generation &&
      !cluster.hasDrifted &&
      rollout.soakMinutes === getSoakMinutes(this.#model, cluster) &&
      (isVisible(this.#model, cluster) || this.#model.record(cluster).state === 'rolling');
    if (isUndisturbed) return rollout;
    if (rollout?.soakMinutes && this.#model.now < (rollout.doneAt ?? Infinity) + rollout.soakMinutes)
      this.#report('a soak time is not watched to its end', cluster.name);
    this.#rollouts.delete(cluster);
    return undefined;
  }

  /** Stops following a cluster whose rollout record was lost. */
  forget(cluster: SimulatedCluster): void {
    this.#rollouts.delete(cluster);
    this.#ready.delete(cluster);
  }

  /** In the canary wave, a rebuilt cluster keeps the soak times of its predecessor. */
  #getSoakedMinutes(cluster: SimulatedCluster, hash: string): number {
    const { predecessor } = cluster;
    const inherits = predecessor && isInCanaryWave(this.#model, cluster);
    const own = this.#soakedMinutes.get(cluster)?.get(hash) ?? 0;
    return Math.max(own, inherits ? this.#getSoakedMinutes(predecessor, hash) : 0);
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
      if (wish === undefined || wish.wave >= wave) continue;
      const policy = model.committed.get(other.name) ?? wish.policy;
      // A cluster that already had its reference is not part of the commit.
      if (
        model.getPolicyHash(policy, other.namespace) !== hash ||
        (policy !== wish.policy && !model.hasNewReference(cluster))
      )
        continue;
      const detail = `${cluster.name} before ${other.name}: ${model.condition(other).message}`;
      // No check has seen a rollout that finished within this minute.
      const unseenAt = model.record(other).state === 'done' ? model.now : -Infinity;
      const { doneAt = unseenAt, hash: soaking, hasSoaked, soakMinutes = 0 } = this.#getRollout(other) ?? {};
      const soaksUntil =
        doneAt + soakMinutes - 1 + (other.plane.clusterReport.isReachable ? 0 : DEADLINE_MINUTES);
      if (soaking === hash && !hasSoaked && model.now < soaksUntil && policy === wish.policy)
        this.#report('a wave starts while an earlier cluster soaks or is down', detail);
      if (other.values === hash) continue;
      const isStopped =
        wish.isPaused ||
        model.policies.get(policy ?? 'p')?.propagation === 'Hold' ||
        ['Reverted', 'LogNotShipped'].includes(model.condition(other).reason) ||
        model.shipping.isAtRisk(other) ||
        isUnproven(model, other) ||
        isUntestedForKind(model, other, hash);
      const isReady =
        isVisible(this.#model, other) && model.now < (this.#ready.get(other) ?? -Infinity) + DEADLINE_MINUTES;
      // A later wave passes a cluster that a user has stopped, that has no proof, or that is invisible or past its deadline.
      if (isReady && !isStopped)
        this.#report(
          model.condition(other).reason === 'WriteRefused' && this.#waits.hasHadTrouble(other)
            ? 'a later wave goes first, because the failed writes of an earlier wave are retried later'
            : 'a cluster goes before an earlier wave that can take the revision',
          detail,
        );
    }
  }

  #checkCanary(cluster: SimulatedCluster, hash: string): void {
    const model = this.#model;
    const isTried = [...model.clusters.values()].some(
      (other) => other !== cluster && (other.ran.has(hash) || other.values === hash),
    );
    if (
      cluster.isObservable ||
      !cluster.consumesPolicy ||
      isTried ||
      model.record(cluster, 1).state !== 'applied' ||
      cluster.ran.has(hash)
    )
      return;
    const verdict =
      cluster.traits.kind === 'dark' && cluster.flux.history.length === 0
        ? 'a cluster without Cluster API skips the canary, because its HelmRelease looks new'
        : 'a window chooses a worse canary';
    for (const other of listPeers(model, cluster)) {
      const isBetter =
        getWave(model, other) <= getWave(model, cluster) && this.#ready.get(other) === model.now - 1;
      const isStopped = model.deployments.get(other.name)?.isPaused;
      if (isBetter && !isStopped && model.condition(other).reason === 'OutsideWindow')
        this.#report(verdict, `${cluster.name} before ${other.name}`);
    }
  }

  #checkAdvice(cluster: SimulatedCluster, reason: string, message: string): void {
    if (!message.includes('kubectl ')) return;
    const model = this.#model;
    const detail = `${cluster.name}: ${message}`;
    const { policy } = model.deployments.get(cluster.name) ?? {};
    const skipsWaves = policy !== undefined && model.policies.get(policy)?.propagation === 'Immediate';
    if (
      reason === 'ConsentNeeded' &&
      message.includes('change-now=') &&
      !skipsWaves &&
      isVisible(this.#model, cluster)
    )
      this.#checkOrder(cluster, model.getDesiredHash(cluster.name));
    const isSafeFirst = reason !== 'ChangeHalted' || /^(Revert|Fix|Set annotation \S+ back) /.test(message);
    if (message.includes('change-now=') && !(message.includes('can break') && isSafeFirst))
      this.#report('a command that can break a cluster has no warning, or comes first', detail);
    const advised = findAdvisedDeletion(message);
    const node = cluster.plane.nodes.find(({ name }) => name === advised);
    if (
      node === undefined ||
      !isVisible(this.#model, cluster) ||
      node.state === 'dead' ||
      node.state === 'deleting'
    )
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
}

/** The waves also order the first policy of clusters that are being adopted. */
function awaitsFirstPolicy(cluster: SimulatedCluster): boolean {
  const { flux, generation, isAwaitingPolicy, mountedHash, origin, risksUninstall, traits, values } = cluster;
  if (!traits.adoption || origin !== 'old' || risksUninstall || !cluster.isObservable) return false;
  return values === NONE && mountedHash === NONE && (isAwaitingPolicy || generation === flux.generation);
}
