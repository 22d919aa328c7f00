import { isDeepStrictEqual } from 'node:util';
import { parseConfigMapName } from '../../../api/names.ts';
import type { Logger } from '../../../framework/observability/logger.ts';
import { getConcurrencyLimit } from '../../plan/delivery/change-rules.ts';
import type { Halt, StoredRevision } from '../../plan/objects/revision.ts';
import { getDesiredHash, toFleetMember, type LastPlan } from '../../plan/rollout/fleet.ts';
import { findGate, findGateGroup } from '../../plan/rollout/gate.ts';
import { readRolloutRecord } from '../../plan/state/record.ts';
import { getStateByKind } from '../../plan/rollout/summary.ts';
import type { Gate, Observed, OtherClusters, PlanSettings } from '../../plan/types.ts';
import type { Clock, Timer } from '../../../framework/runtime/clock.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { isEquivalentPolicy } from '../enqueue.ts';
import { RevisionIndex } from './revision-index.ts';
import { WaitingClusters } from './waiting-clusters.ts';

export interface RolloutLimiterOptions {
  cache: ClusterStore;
  /** Gathers what is known of a cluster, without asking the API server. */
  observe: (key: string) => Observed | undefined;
  clock: Clock;
  logger: Logger;
  settings: PlanSettings;
  /** Queues a cluster whose turn may have come. */
  wake: (key: string) => void;
  /** When it is aborted, the limiter stops counting. */
  until?: AbortSignal;
}

const MIN_WAIT_MS = 1000;

/** The condition must say when such a gate closes, and when it is replaced by another. */
function needsManualAction(gate: Gate | undefined): boolean {
  return gate === 'lostCanary' || gate === 'stuckCanary';
}

/**
 * Tells each plan about the other clusters, and wakes the waiting ones when their turn may have come (ADR 7). It decides by the records in
 * the API server, so another process that takes over comes to the same result.
 */
export class RolloutLimiter {
  readonly #options: RolloutLimiterOptions;
  readonly #index: RevisionIndex;
  /** The revisions whose values are being written, by cluster. */
  readonly #starting = new Map<string, string>();
  /** The clusters whose write of the values has ended without an answer. */
  readonly #unanswered = new Set<string>();
  readonly #waiting = new WaitingClusters((key) => {
    const own = this.#index.getMember(key);
    return own === undefined ? '' : findGateGroup(own, this.#index, this.#options.settings);
  });
  /** The waiting clusters that were queued and not reconciled since. */
  readonly #woken = new Set<string>();
  /** The input of the plans in progress. Their policies may be edited meanwhile. */
  readonly #planning = new Map<string, { desired: string | undefined; gate: Gate | undefined }>();
  readonly #planned = new Map<string, LastPlan>();
  readonly #holds = new Map<string, Timer>();

  constructor(options: RolloutLimiterOptions) {
    const { cache, settings, until } = options;
    this.#options = options;
    this.#index = new RevisionIndex(cache.revisions, settings);
    const update = ({ key }: { key: string }) => this.#update([key]);
    cache.deployments.follow(update, until);
    cache.helmReleases.follow(update, until);
    cache.configMaps.follow(({ key, after }) => {
      const cluster = parseConfigMapName(key);
      // The record on a deleted ConfigMap counts until the cluster is reconciled, which restores it.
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
    until?.addEventListener('abort', () => this.#holds.forEach((timer) => timer.cancel()), { once: true });
  }

  /** Describes the other clusters, for the plan of this one. */
  observeFleet(observed: Observed): OtherClusters {
    const { cache, settings } = this.#options;
    const { key, namespace } = observed.deployment;
    const own = this.#index.getMember(key);
    const desired = getDesiredHash(observed);
    const recorded = readRolloutRecord(observed)?.hash;
    // The watch of the policies may not have the policy that this plan has read by name.
    const gate = own && findGate({ ...own, desired }, this.#index, settings);
    this.#planning.set(key, { desired, gate });
    const state = (hash: string) => getStateByKind(this.#index.summary(namespace, hash), own?.kind);
    return {
      clusters: cache.deployments.size,
      changing: this.#index.changing - (own?.takesSlot ? 1 : 0),
      gate,
      ...(desired === undefined ? {} : { desired: state(desired) }),
      ...(recorded === undefined ? {} : { recorded: state(recorded) }),
    };
  }

  /** Returns the halt that applies to a revision in a namespace. */
  findHalt(namespace: string, hash: string): Halt | undefined {
    return this.#index.summary(namespace, hash).halt;
  }

  /** Takes a slot, before the values of a cluster are written. */
  acquireSlot(key: string, hash: string): void {
    this.#unanswered.delete(key);
    this.#starting.set(key, hash);
    this.#updateMember(key);
  }

  /** Keeps the slot until the next reconcile, because it is unknown whether the values were written. */
  retainSlot(key: string): void {
    this.#unanswered.add(key);
  }

  /**
   * Ends a reconcile.
   * @param waitsFor undefined when the reconcile has failed, so that the last plan of the cluster counts
   */
  finishReconcile(key: string, waitsFor: LastPlan['waitsFor'] | undefined): void {
    if (!this.#unanswered.delete(key)) this.#starting.delete(key);
    const wasWoken = this.#woken.delete(key);
    const planning = this.#planning.get(key);
    this.#planning.delete(key);
    if (waitsFor === 'turn') this.#waiting.add(key, planning?.gate);
    else this.#waiting.delete(key);
    if (planning !== undefined && waitsFor !== undefined) this.#recordPlan(key, planning.desired, waitsFor);
    const hasChanged = this.#updateMember(key);
    if (hasChanged || wasWoken) this.#wakeNext();
    else if (waitsFor === 'turn') this.#wakeNext([[key]]);
  }

  #recordPlan(key: string, desired: string | undefined, waitsFor: LastPlan['waitsFor']): void {
    const { clock, settings } = this.#options;
    const last = this.#planned.get(key);
    const deadlineMs =
      (last?.desired === desired ? last?.deadlineMs : undefined) ?? clock.now() + settings.rollDeadlineMs;
    this.#planned.set(key, { desired, waitsFor, deadlineMs });
  }

  /** One event can concern the whole fleet, so the waiting clusters are woken once, at its end. */
  #update(keys: readonly string[]): void {
    if (keys.map((key) => this.#updateMember(key)).includes(true)) this.#wakeNext();
  }

  /** @returns whether the others see the cluster differently now */
  #updateMember(key: string): boolean {
    const { clock, observe } = this.#options;
    const observed = observe(key);
    const found = observed && toFleetMember(observed, this.#planned.get(key));
    const starting = this.#starting.get(key);
    const member = found && starting !== undefined ? { ...found, starting, takesSlot: true } : found;
    if (member === undefined) this.#planned.delete(key);
    // A soak, and the time that a pause may take, end without an event.
    this.#holds.get(key)?.cancel();
    this.#holds.delete(key);
    if (member?.holdsUntilMs !== undefined) {
      const delayMs = Math.max(MIN_WAIT_MS, member.holdsUntilMs - clock.now());
      this.#holds.set(
        key,
        clock.setTimeout(() => this.#update([key]), delayMs),
      );
    }
    const hasChanged = this.#index.set(key, member);
    if (hasChanged) this.#waiting.regroup(key);
    return hasChanged;
  }

  #onRevisionChange(before: StoredRevision | undefined, after: StoredRevision | undefined): void {
    const { cache, logger, wake } = this.#options;
    const readHaltState = (revision?: StoredRevision) => revision?.halt ?? revision?.haltEndedMs;
    const isOnlyCanary = isDeepStrictEqual(readHaltState(before), readHaltState(after));
    if (isOnlyCanary && isDeepStrictEqual(before?.canary, after?.canary)) return;
    const { namespace = '', sha256 = '' } = after ?? before ?? {};
    const hash = sha256.slice(0, 8);
    const last = this.#index.invalidate(namespace, hash);
    const { halt } = this.#index.summary(namespace, hash);
    if (after?.canary) this.#waiting.regroup(after.canary.key);
    this.#wakeNext();
    if (isOnlyCanary || (last !== undefined && isDeepStrictEqual(last.halt, halt))) return;
    if (halt) logger.warn({ hash, cluster: `${halt.namespace}/${halt.cluster}` }, 'revision halted');
    // The clusters that this revision may reach now, or no longer.
    for (const policy of cache.policies.byIndex('hash', hash))
      for (const { key } of cache.deployments.byIndex('policy', policy.key)) wake(key);
  }

  #wakeNext(groups = this.#waiting.groups()): void {
    const { cache, settings, wake } = this.#options;
    let free =
      getConcurrencyLimit(settings, cache.deployments.size) - this.#index.changing - this.#woken.size;
    for (const group of groups) {
      if (free <= 0) return;
      const [first = ''] = group;
      if (!this.#shouldWake(first)) continue;
      for (const key of group) {
        if (free <= 0) return;
        if (this.#woken.has(key)) continue;
        this.#woken.add(key);
        wake(key);
        free -= 1;
      }
    }
  }

  /** Whether a waiting cluster may start now, or its condition must name another gate. */
  #shouldWake(key: string): boolean {
    const own = this.#index.getMember(key);
    const gate = own && findGate(own, this.#index, this.#options.settings);
    const reported = this.#waiting.reportedGate(key);
    return (
      gate === undefined || (gate !== reported && (needsManualAction(gate) || needsManualAction(reported)))
    );
  }
}
