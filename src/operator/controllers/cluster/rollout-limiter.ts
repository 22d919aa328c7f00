import { isDeepStrictEqual } from 'node:util';
import { parseConfigMapName } from '../../../api/names.ts';
import type { Logger } from '../../../framework/observability/logger.ts';
import { getConcurrencyLimit } from '../../plan/delivery/fleet-rules.ts';
import type { Halt, StoredRevision } from '../../plan/objects/revision.ts';
import {
  describeIntent,
  getDesiredHash,
  toFleetMember,
  type FleetMember,
  type LastPlan,
} from '../../plan/rollout/fleet.ts';
import { findGate, findGateGroup } from '../../plan/rollout/gate.ts';
import { readRolloutRecord } from '../../plan/state/record.ts';
import { getStateByKind } from '../../plan/rollout/summary.ts';
import type { Gate, Observed, FleetState, PlanSettings } from '../../plan/types.ts';
import type { Clock } from '../../../framework/runtime/clock.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { isEquivalentPolicy } from '../enqueue.ts';
import { hasFailedFor } from './failure-streak.ts';
import type { ControllerMemory, SlotState } from './memory.ts';
import { RevisionIndex } from './revision-index.ts';
import { WaitingClusters } from './waiting-clusters.ts';

export interface RolloutLimiterOptions {
  cache: ClusterStore;
  memory: ControllerMemory;
  /** Reads a cluster's state from the cache, without making API requests. */
  observe: (key: string) => Observed | undefined;
  clock: Clock;
  logger: Logger;
  settings: PlanSettings;
  /** Enqueues a cluster that may now be able to start. */
  wake: (key: string) => void;
  /** Aborting this signal cancels the cache subscriptions. */
  until?: AbortSignal;
}

const MIN_WAIT_MS = 1000;

/** These gates require user intervention, so a waiting cluster's condition must be updated whenever one appears or clears. */
function needsManualAction(gate: Gate | undefined): boolean {
  return gate === 'lostCanary' || gate === 'stuckCanary';
}

/**
 * Limits how many clusters roll out at a time, and in which order (ADR 7). The limiter gives each plan a summary of the other clusters, and
 * the plan decides. The summary is derived from the rollout records in the API server, so a new leader reaches the same decisions.
 *
 * A cluster whose plan finds a closed gate or no free slot is *waiting*. When a gate opens or a slot frees up, the limiter enqueues as many
 * waiting clusters as there are free slots. Those clusters are *woken*, and count against the free slots until they are reconciled. A
 * cluster whose plan writes the values is *starting*: it reserves a slot until the reconcile ends, and from then on its rollout record
 * holds the slot. If the outcome of the write is unknown, the reservation is *retained* until the end of the next reconcile.
 *
 * A cluster that needs consent is *asking*. It is enqueued when its gate closes, so that it withdraws the request.
 */
export class RolloutLimiter {
  readonly #options: RolloutLimiterOptions;
  readonly #index: RevisionIndex;
  readonly #waiting = new WaitingClusters((key) => this.#findGroup(key));
  readonly #asking = new WaitingClusters((key) => this.#findGroup(key));
  #wokenCount = 0;

  constructor(options: RolloutLimiterOptions) {
    const { cache, settings, until } = options;
    this.#options = options;
    this.#index = new RevisionIndex(cache.revisions, settings);
    const update = ({ key }: { key: string }) => this.#update([key]);
    cache.deployments.follow(update, until);
    cache.targets.follow(update, until);
    cache.configMaps.follow(({ key, after }) => {
      const cluster = parseConfigMapName(key);
      // If the ConfigMap is deleted, keep using its last known rollout state until the next reconcile restores it.
      if (cluster !== undefined && after !== undefined) this.#update([cluster]);
    }, until);
    cache.clusters.follow(({ before, after }) => {
      this.#update([before, after].flatMap((item) => (item?.deploymentKey ? [item.deploymentKey] : [])));
    }, until);
    cache.policies.follow(({ key, before, after }) => {
      if (isEquivalentPolicy(before, after)) return;
      this.#update(cache.deployments.byIndex('policy', key).map((deployment) => deployment.key));
    }, until);
    cache.revisions.follow(({ before, after }) => this.#onRevisionChange(before, after), until);
    let kcmWasPresent = cache.kcmPresent;
    cache.crds.follow(() => {
      if (cache.kcmPresent === kcmWasPresent) return;
      kcmWasPresent = cache.kcmPresent;
      this.#update(cache.deployments.keys());
    }, until);
  }

  /** Summarizes the rest of the fleet for one cluster's plan. */
  observeFleet(observed: Observed): FleetState {
    const { cache, settings } = this.#options;
    const { key, namespace } = observed.deployment;
    const member = this.#index.getMember(key);
    const desired = getDesiredHash(observed);
    const recorded = readRolloutRecord(observed)?.hash;
    // The plan may use a policy from a live read that the watch has not delivered yet.
    const gate = member && findGate({ ...member, desired }, this.#index, settings);
    const commitWaitMs = member && gate === undefined ? this.#findCommitWaitMs(member, observed) : undefined;
    this.#getSlot(key).planning = { desired, gate, isWaitingForCommit: commitWaitMs !== undefined };
    const getState = (hash: string) => getStateByKind(this.#index.summary(namespace, hash), member?.kind);
    return {
      clusters: cache.deployments.size,
      changing: this.#index.changing - (member?.takesSlot ? 1 : 0),
      gate,
      commitWaitMs,
      ...(desired === undefined ? {} : { desired: getState(desired) }),
      ...(recorded === undefined ? {} : { recorded: getState(recorded) }),
    };
  }

  /** A change waits for one poll interval after it becomes due, if the same commit could still give it to an earlier wave. */
  #findCommitWaitMs(member: FleetMember, observed: Observed): number | undefined {
    const { clock, memory, settings } = this.#options;
    if (!this.#index.hasEarlierWaveWithout(member, getDesiredHash(observed) ?? '')) return undefined;
    const { intent } = memory.get(member.key);
    const ageMs = intent?.text === describeIntent(observed) ? Math.abs(clock.now() - intent.sinceMs) : 0;
    return ageMs < settings.pollIntervalMs ? settings.pollIntervalMs - ageMs : undefined;
  }

  findHalt(namespace: string, hash: string): Halt | undefined {
    return this.#index.summary(namespace, hash).halt;
  }

  /** Reserves a rollout slot before the cluster's values are written. */
  acquireSlot(key: string, hash: string): void {
    const slot = this.#getSlot(key);
    slot.isSlotRetained = false;
    slot.startingHash = hash;
    this.#updateMember(key);
  }

  /** Keeps the slot reserved until the end of the next reconcile, because the outcome of the write is unknown. */
  retainSlot(key: string): void {
    this.#getSlot(key).isSlotRetained = true;
  }

  /**
   * Stores what a cluster is waiting for, releases its reserved slot, and enqueues the next clusters.
   * @param waitsFor undefined if the reconcile failed, in which case the cluster's previous plan applies until its deadline
   */
  finishReconcile(key: string, waitsFor: LastPlan['waitsFor'] | undefined): void {
    const cluster = this.#options.memory.get(key);
    const { isSlotRetained, isWoken, planning, startingHash, waiting } = cluster.slot ?? {};
    const slot: SlotState = {
      waiting,
      startingHash:
        isSlotRetained && !hasFailedFor(cluster.failures, this.#options.settings.rollDeadlineMs)
          ? startingHash
          : undefined,
    };
    if (isWoken) this.#wokenCount -= 1;
    // A cluster that waits for the rest of a commit requeues itself.
    const isQueued = waitsFor === 'turn' && planning?.isWaitingForCommit !== true;
    this.#asking.delete(key, slot);
    if (isQueued) this.#waiting.add(key, slot, planning?.gate);
    else this.#waiting.delete(key, slot);
    if (waitsFor === 'consent' && planning?.gate === undefined) this.#asking.add(key, slot, undefined);
    cluster.slot = slot.waiting === undefined && slot.startingHash === undefined ? undefined : slot;
    if (planning !== undefined && waitsFor !== undefined) this.#recordPlan(key, planning.desired, waitsFor);
    const hasChanged = this.#updateMember(key);
    if (hasChanged || isWoken) this.#wakeNext();
    else if (isQueued || waitsFor === 'consent') this.#wakeNext(isQueued ? [[key]] : []);
  }

  #getSlot(key: string): SlotState {
    return (this.#options.memory.get(key).slot ??= {});
  }

  #recordPlan(key: string, desired: string | undefined, waitsFor: LastPlan['waitsFor']): void {
    const { clock, memory, settings } = this.#options;
    const last = memory.get(key).lastPlan;
    const deadlineMs =
      (last?.waitsFor === waitsFor && last.desired === desired ? last.deadlineMs : undefined) ??
      clock.now() + settings.rollDeadlineMs;
    memory.get(key).lastPlan = { desired, waitsFor, deadlineMs };
  }

  /** One event can affect the whole fleet, so apply all updates first and enqueue the waiting clusters only once. */
  #update(keys: readonly string[]): void {
    if (keys.map((key) => this.#updateMember(key)).includes(true)) this.#wakeNext();
  }

  /** @returns whether the cluster's entry in the index has changed */
  #updateMember(key: string): boolean {
    const { clock, memory, observe, settings } = this.#options;
    const observed = observe(key);
    // The key may belong to an unrelated HelmRelease, so do not allocate any state for it.
    if (observed === undefined) return this.#setMember(key, undefined);
    const cluster = memory.get(key);
    const text = describeIntent(observed);
    if (cluster.intent?.text !== text) cluster.intent = { text, sinceMs: clock.now() };
    const found = toFleetMember(observed, cluster.lastPlan, {
      intentSinceMs: cluster.intent.sinceMs,
      isUnreachable: hasFailedFor(cluster.failures, settings.rollDeadlineMs),
      rollDeadlineMs: settings.rollDeadlineMs,
    });
    const starting = cluster.slot?.startingHash;
    const member = found && starting !== undefined ? { ...found, starting, takesSlot: true } : found;
    if (member === undefined) cluster.lastPlan = undefined;
    // Use a timer, because no watch event signals the end of a soak time or of a paused cluster's grace period.
    cluster.holdTimer?.cancel();
    cluster.holdTimer = undefined;
    if (member?.holdsUntilMs !== undefined && member.holdsUntilMs < Infinity) {
      const delayMs = Math.max(MIN_WAIT_MS, member.holdsUntilMs - clock.now());
      cluster.holdTimer = clock.setTimeout(() => this.#update([key]), delayMs);
    }
    return this.#setMember(key, member);
  }

  #setMember(key: string, member: FleetMember | undefined): boolean {
    const hasChanged = this.#index.set(key, member);
    if (hasChanged) this.#regroup(key);
    return hasChanged;
  }

  #regroup(key: string): void {
    const slot = this.#options.memory.find(key)?.slot;
    for (const queue of [this.#waiting, this.#asking])
      if (slot?.waiting && queue.has(key, slot)) queue.add(key, slot, slot.waiting.reportedGate);
  }

  #onRevisionChange(before: StoredRevision | undefined, after: StoredRevision | undefined): void {
    const { cache, logger, wake } = this.#options;
    const readHaltState = (revision?: StoredRevision) => revision?.halt ?? revision?.haltEndedMs;
    const isSameHalt = isDeepStrictEqual(readHaltState(before), readHaltState(after));
    if (isSameHalt && isDeepStrictEqual(before?.canary, after?.canary)) return;
    const { namespace = '', sha256 = '' } = after ?? before ?? {};
    const hash = sha256.slice(0, 8);
    const last = this.#index.invalidate(namespace, hash);
    const { halt } = this.#index.summary(namespace, hash);
    if (after?.canary) this.#regroup(after.canary.key);
    this.#wakeNext();
    if (isSameHalt || (last !== undefined && isDeepStrictEqual(last.halt, halt))) return;
    if (halt) logger.warn({ hash, cluster: `${halt.namespace}/${halt.cluster}` }, 'revision halted');
    // A halt has started or ended, so requeue every cluster whose policy has this revision.
    for (const policy of cache.policies.byIndex('hash', hash))
      for (const { key } of cache.deployments.byIndex('policy', policy.key)) wake(key);
  }

  #wakeNext(groups = this.#waiting.listGroups()): void {
    const { cache, settings, wake } = this.#options;
    for (const group of this.#asking.listGroups()) {
      const [first = ''] = group;
      const gate = this.#findGate(first);
      // The canary's write may fail. Asking anew after each failure would restart the deadline for later waves forever.
      if (gate === undefined || (gate === 'canary' && this.#index.isBeingWritten(first))) continue;
      for (const key of group) {
        this.#asking.delete(key, this.#getSlot(key));
        wake(key);
      }
    }
    let free =
      getConcurrencyLimit(settings, cache.deployments.size) - this.#index.changing - this.#wokenCount;
    for (const group of groups) {
      if (free <= 0) return;
      const [first = ''] = group;
      if (!this.#shouldWake(first)) continue;
      for (const key of group) {
        if (free <= 0) return;
        const slot = this.#getSlot(key);
        if (slot.isWoken) continue;
        slot.isWoken = true;
        this.#wokenCount += 1;
        wake(key);
        free -= 1;
      }
    }
  }

  #findGate(key: string): Gate | undefined {
    const member = this.#index.getMember(key);
    return member && findGate(member, this.#index, this.#options.settings);
  }

  #findGroup(key: string): string {
    const member = this.#index.getMember(key);
    return member === undefined ? '' : findGateGroup(member, this.#index, this.#options.settings);
  }

  /** Reports whether a waiting cluster can start now, or whether its condition must be updated to show a different gate. */
  #shouldWake(key: string): boolean {
    const gate = this.#findGate(key);
    const reported = this.#getSlot(key).waiting?.reportedGate;
    return (
      gate === undefined || (gate !== reported && (needsManualAction(gate) || needsManualAction(reported)))
    );
  }
}
