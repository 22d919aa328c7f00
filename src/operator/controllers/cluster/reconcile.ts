import { EVENTS } from '../../../api/events.ts';
import { K0RDENT_API_VERSION } from '../../../api/names.ts';
import { REASONS, type Reason } from '../../../api/reasons.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { Logger } from '../../../framework/observability/logger.ts';
import type { Metrics } from '../../../framework/observability/metrics.ts';
import { assessCluster } from '../../plan/assess.ts';
import { planCluster } from '../../plan/cluster.ts';
import { isObserver } from '../../plan/state/deployed-state.ts';
import { isReadableKind } from '../../plan/state/control-plane.ts';
import { isRecordWrite, planFailure, withRejectedRecord } from '../../plan/delivery/failure.ts';
import type { ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import type { PolicyConfigMap } from '../../plan/objects/config-map.ts';
import { repairInPlace } from '../../plan/delivery/repair.ts';
import { NO_POLICY } from '../../plan/objects/changes.ts';
import type { LastPlan } from '../../plan/rollout/fleet.ts';
import { changesValues, type Observed, type Plan, type PlanSettings } from '../../plan/types.ts';
import type { Clock } from '../../../framework/runtime/clock.ts';
import type { ReconcileResult } from '../../../framework/runtime/controller.ts';
import type { EventRecorder } from '../../../framework/runtime/recorder.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';
import { Applier } from './apply.ts';
import { ConditionConflict } from './condition-conflict.ts';
import type { ControlPlaneReader } from './control-plane-reader.ts';
import { executeActions, type SendActions } from './execute-actions.ts';
import { lookUpConfigMap, lookUpPolicy, mustLookUpConfigMap, mustLookUpPolicy, observe } from './observe.ts';
import { refreshDependencies } from './refresh.ts';
import type { RolloutLimiter } from './rollout-limiter.ts';
import { StaleCacheGuard } from './stale-cache-guard.ts';
import { RolloutTimers } from './timers.ts';
import { writeCondition } from './write-status.ts';

export interface ClusterReconcilerOptions {
  client: KubeClient;
  cache: ClusterStore;
  recorder: EventRecorder;
  settings: PlanSettings;
  clock: Clock;
  logger: Logger;
  limiter: RolloutLimiter;
  evidence: ControlPlaneReader;
  metrics?: Pick<Metrics, 'recordRepair' | 'recordConflict'> | undefined;
  /** When it is aborted, the reconciler stops listening to the cache. */
  until?: AbortSignal;
}

/** Brings one cluster to the state that its ClusterDeployment asks for. */
export class ClusterReconciler {
  readonly #options: ClusterReconcilerOptions;
  readonly #applier: Applier;
  readonly #guard: StaleCacheGuard;
  readonly #conflict: ConditionConflict;
  readonly #evidence: ControlPlaneReader;
  readonly #timers: RolloutTimers;
  /** Conflicts in a row, by cluster. */
  readonly #conflicts = new Map<string, number>();
  /** Clusters that the operator must read again from the API server, because a user has asked for it. */
  readonly #requested = new Set<string>();

  constructor(options: ClusterReconcilerOptions) {
    const { cache, client, evidence, logger, until } = options;
    this.#options = options;
    this.#evidence = evidence;
    this.#timers = new RolloutTimers(options);
    this.#applier = new Applier(client, cache, until);
    this.#guard = new StaleCacheGuard(client, cache);
    this.#conflict = new ConditionConflict(({ key }, losses, retryInMs) => {
      logger.warn({ cluster: key, losses, retryInMs }, 'another writer replaces the condition');
    });
    cache.deployments.follow(({ key, before, after }) => {
      if (after === undefined) {
        this.#conflict.forget(key);
        this.#conflicts.delete(key);
        this.#requested.delete(key);
      } else if (before !== undefined && before.requestedAt !== after.requestedAt) this.#requested.add(key);
    }, until);
  }

  /** See `Applier.isOwnTry`. */
  isOwnRetryWrite(key: string, configMap: PolicyConfigMap | undefined): boolean {
    return this.#applier.isOwnRetryWrite(key, configMap);
  }

  /**
   * Observes, plans, applies and reports. It observes again when the plan needs fresher data than the cache has.
   * @param key `namespace/name` of the ClusterDeployment
   */
  async reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | undefined> {
    const { cache, limiter, settings } = this.#options;
    // The API server may drop every reference, so a cleared one proves nothing.
    if (cache.isReferencePruned) return undefined;
    let reported: Plan | undefined;
    let isConfigMapHidden = false;
    let mustReadEvidence = false;
    // The watch shows a newer version soon after the first conflict. After more of them, the cache is wrong.
    let mustConfirm = (this.#conflicts.get(key) ?? 0) > 1;
    try {
      while (reported === undefined) {
        const found = await this.#observe(key, isConfigMapHidden, signal);
        if (found === undefined) return undefined;
        const observed = isObserver(found)
          ? found
          : this.#timers.measure(await this.#evidence.withCurrentStatus(found, mustReadEvidence, signal));

        // No await from the count to the start: another cluster could take the same slot.
        const fleet = limiter.observeFleet(observed);
        // A halt may have begun while the control plane was read. Unless both views have it, its copy would overwrite it.
        const markedRevisions = cache.revisions.byIndex('markedInNamespace', observed.deployment.namespace);
        const plan = planCluster({ ...observed, fleet, annotatedRevisions: markedRevisions }, settings);
        if (mustConfirm || this.#guard.isNeeded(observed, plan)) {
          await this.#guard.confirm(observed, signal);
          mustConfirm = false;
          continue;
        }
        const values = plan.actions.find(changesValues);
        if (values !== undefined) {
          // The control plane is read once more, with its nodes, right before it is changed.
          if (isReadableKind(observed) && !mustReadEvidence) {
            mustReadEvidence = true;
            continue;
          }
          limiter.acquireSlot(key, values.type === 'SetPolicyRef' ? values.hash : NO_POLICY);
        }

        try {
          reported = await this.#carryOut(observed, plan, signal);
        } catch (error) {
          // Another writer has created a ConfigMap of this name that no watch shows. It is read once.
          if (isConfigMapHidden || !isKubeError(error, 'AlreadyExists')) throw error;
          isConfigMapHidden = true;
        }
      }
      this.#conflicts.delete(key);
      return this.#requeue(key, reported);
    } catch (error) {
      if (isKubeError(error, 'Conflict')) this.#conflicts.set(key, (this.#conflicts.get(key) ?? 0) + 1);
      throw error;
    } finally {
      limiter.finishReconcile(key, reported && waitsFor(reported));
    }
  }

  /** Gathers what the cache knows, and reads from the API server where that is not enough or a user has asked for it. */
  async #observe(
    key: string,
    isConfigMapHidden: boolean,
    signal: AbortSignal,
  ): Promise<Observed | undefined> {
    const { cache, client } = this.#options;
    const deployment = cache.deployments.get(key);
    if (deployment !== undefined && this.#requested.delete(key)) {
      await refreshDependencies(client, cache, deployment, signal).catch((error: unknown) => {
        this.#requested.add(key);
        throw error;
      });
    }
    const observed = this.#observeCache(key);
    if (observed === undefined || isObserver(observed)) return observed;
    const policy = mustLookUpPolicy(observed) && (await lookUpPolicy(client, observed, signal));
    const complete = policy ? { ...observed, policy } : observed;
    if (!isConfigMapHidden && !mustLookUpConfigMap(complete)) return complete;
    const configMap = await lookUpConfigMap(client, complete, signal);
    return configMap ? { ...complete, configMap } : complete;
  }

  #observeCache(key: string): Observed | undefined {
    const { cache, clock } = this.#options;
    const observed = observe(cache, key, clock.now());
    return (
      observed && {
        ...observed,
        deployment: this.#conflict.seen(observed.deployment, observed.now),
        isValuesWriteUnfinished: this.#applier.isValuesWriteUnfinished(key),
      }
    );
  }

  /** @returns the plan that was reported: this one, or the one that explains a refused write */
  async #carryOut(observed: Observed, plan: Plan, signal: AbortSignal): Promise<Plan> {
    const { logger, settings } = this.#options;
    const { deployment } = observed;
    const writes: string[] = [];
    const send: SendActions = (actions) =>
      executeActions({ applier: this.#applier, logger, deployment, writes }, actions, signal);
    try {
      let reported = plan;
      const refusedRecord = await send(plan.actions.filter(isRecordWrite));
      const failure = await send(plan.actions.filter((action) => !isRecordWrite(action)));
      if (failure !== undefined) {
        // No watch shows a ConfigMap without our label: then the one that was read by name counts.
        const { configMap, controlPlaneStatus: evidence } = observed;
        const now = {
          ...(configMap && { configMap }),
          ...(this.#observeCache(deployment.key) ?? observed),
          ...(evidence && { controlPlaneStatus: evidence }),
        };
        reported = planFailure(assessCluster(now, settings), failure);
        await send(reported.actions);
      }
      if (refusedRecord !== undefined) reported = withRejectedRecord(observed, reported, refusedRecord);
      // Before the condition: if that write failed, the events would be lost, because the writes are not repeated.
      this.#recordEvents(deployment, reported);
      writes.push(...(await this.#writeCondition(deployment, reported, signal)));
      return reported;
    } catch (error) {
      if (this.#applier.isValuesWriteUnfinished(deployment.key))
        await this.#restoreConfigMap(deployment, send, signal);
      throw error;
    } finally {
      if (writes.length > 0) logger.info({ cluster: deployment.key, writes }, 'reconciled');
    }
  }

  /**
   * Restores the ConfigMap after a write of the values that failed or whose answer was lost. The HelmRelease is read first: the write may
   * have succeeded.
   */
  async #restoreConfigMap(
    deployment: ClusterDeployment,
    send: SendActions,
    signal: AbortSignal,
  ): Promise<void> {
    const { cache, client, limiter, logger, settings } = this.#options;
    const { key } = deployment;
    try {
      await refreshDependencies(client, cache, deployment, signal);
      const observed = this.#observeCache(key);
      if (observed && !isObserver(observed))
        await send(repairInPlace(assessCluster(observed, settings)).actions);
    } catch (error) {
      limiter.retainSlot(key);
      logger.warn({ cluster: key, err: error }, 'ConfigMap not restored yet');
    }
  }

  #recordEvents({ namespace, name, uid }: ClusterDeployment, { events }: Plan): void {
    const { metrics, recorder } = this.#options;
    const { kind } = CLUSTER_DEPLOYMENTS;
    const regarding = { apiVersion: K0RDENT_API_VERSION, kind, namespace, name, uid };
    for (const { reason, message } of events) {
      if (reason === 'AuditPolicyConfigMapRepaired') metrics?.recordRepair();
      recorder.event(regarding, EVENTS[reason].type, reason, message);
    }
  }

  /** @returns what was written, for the log */
  async #writeCondition(deployment: ClusterDeployment, plan: Plan, signal: AbortSignal): Promise<string[]> {
    const { cache, client, clock, metrics } = this.#options;
    const { condition } = plan;
    const written = await writeCondition(client, cache, deployment, condition, clock.now(), signal);
    if (written === undefined) return [];
    if (hasReason(plan, 'Reverted')) metrics?.recordConflict();
    if (written.sent) this.#conflict.written(deployment, written.condition, clock.now());
    return [typeof condition === 'string' ? 'RemoveCondition' : `Condition:${condition.reason}`];
  }

  /** Returns when to reconcile again although nothing changes: the plan may ask for it, and so may a contested condition that backs off. */
  #requeue(key: string, plan: Plan): ReconcileResult {
    const restMs = this.#conflict.restMs(key, this.#options.clock.now());
    const delays = [plan.requeueAfterMs, restMs].filter((ms) => ms !== undefined);
    return {
      ...(delays.length === 0 ? {} : { requeueAfterMs: Math.min(...delays) }),
      // Otherwise clusters whose writes are refused would take turns without a pause.
      keepsFailures: waitsFor(plan) === 'turn',
    };
  }
}

function waitsFor({ condition, heldBy }: Plan): LastPlan['waitsFor'] {
  const reason = typeof condition === 'string' ? heldBy : condition.reason;
  return reason === undefined ? 'nothing' : REASONS[reason].waitsFor;
}

function hasReason({ condition }: Plan, reason: Reason): boolean {
  return typeof condition !== 'string' && condition.reason === reason;
}
