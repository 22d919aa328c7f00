import { ANNOTATION_POLICY, configMapName } from '../../../api/names.ts';
import type { Reason } from '../../../api/reasons.ts';
import { Applier } from '../../../operator/controllers/cluster/apply.ts';
import { explainFailure } from '../../../operator/controllers/cluster/execute-actions.ts';
import { refreshDependencies, refreshDeployment } from '../../../operator/controllers/cluster/refresh.ts';
import { RolloutTimers } from '../../../operator/controllers/cluster/timers.ts';
import { writeCondition } from '../../../operator/controllers/cluster/write-status.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { determineOwnership, isManagedByKcm } from '../../../operator/plan/facts/deployed-state.ts';
import { assessCluster } from '../../../operator/plan/progress/assess.ts';
import { describeBlocker } from '../../../operator/plan/reports/cluster/blocker.ts';
import { describeActions } from '../../fleet/state/action-text.ts';
import { isRecordUpdate, type Action, type Observed } from '../../../operator/plan/types.ts';
import { planCluster } from '../../../operator/plan/cluster.ts';
import { DEFAULT_SETTINGS } from '../../../operator/plan/defaults.ts';
import { holdsInjectedPolicy } from '../../../operator/plan/objects/config-map.ts';
import { getTerms } from '../../../operator/plan/objects/target-terms.ts';
import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';

export interface ReleaseResult {
  isReleased: boolean;
  /** True if the error that stopped this cluster from being released could also affect the remaining clusters. */
  isFatal: boolean;
  message: string;
}

export interface ReleaseOptions {
  fleet: Fleet;
  /** The timeout for each cluster. */
  timeoutMs: number;
  pollMs: number;
  onProgress: (key: string, text: string) => void;
  signal: AbortSignal;
}

/**
 * Removes the policy from clusters. Each iteration refreshes a cluster and asks `planRelease` for the next step: `write` sends the actions
 * and plans again, `wait` polls until the timeout, and `done`, `left` and `failed` end the loop. The policy reference is removed from the
 * HelmRelease values first. The ConfigMap is deleted only after Flux has rolled out that change.
 */
export class Releaser {
  readonly #options: ReleaseOptions;
  readonly #applier: Applier;
  readonly #timers: RolloutTimers;

  constructor(options: ReleaseOptions) {
    this.#options = options;
    const { cache, session } = options.fleet;
    this.#applier = new Applier(session.client, cache);
    this.#timers = new RolloutTimers({ cache, clock: session.clock, settings: SETTINGS });
  }

  /** Runs until the cluster is released or cannot make progress. Steps completed by an earlier run are skipped. */
  async release(key: string): Promise<ReleaseResult> {
    try {
      return await this.#runSteps(key);
    } catch (error) {
      if (this.#options.signal.aborted) return fatal('stopped. Run this again to continue');
      if (!isKubeError(error)) throw error;
      return fatal(error.message);
    }
  }

  async #runSteps(key: string): Promise<ReleaseResult> {
    const { fleet, onProgress, pollMs, signal, timeoutMs } = this.#options;
    const { clock } = fleet.session;
    const deadline = clock.monotonic() + timeoutMs;
    let lastWaitReason = '';
    let isRemoved = false;
    for (;;) {
      signal.throwIfAborted();
      const deployment = await this.#refresh(key);
      const [observed] = deployment ? await fleet.observe([key], { withNodes: true }) : [];
      if (observed === undefined) return released('the ClusterDeployment was deleted');
      const step = planRelease(this.#timers.measure(observed));
      if (step.type === 'done') return await this.#finish(observed, step.note);
      if (step.type === 'left') return notReleased(step.why);
      if (step.type === 'failed') return fatal(step.why);
      if (step.type === 'write') {
        const removes = step.actions.some(removesReference);
        // Do not remove the policy reference twice, because every removal triggers another control-plane rollout.
        if (removes && isRemoved)
          return fatal(`another writer has restored ${getTerms(observed.target).field}`);
        const sent = await this.#send(step.actions, observed.deployment);
        if (sent.rejection !== undefined) return notReleased(sent.rejection);
        isRemoved ||= removes && sent.isComplete;
        if (sent.isComplete) continue;
      } else if (step.why !== lastWaitReason) {
        onProgress(key, `waiting: ${step.why}`);
        lastWaitReason = step.why;
      }
      if (clock.monotonic() >= deadline) return fatal('not finished before --timeout. Run this again');
      await clock.sleep(pollMs, signal);
    }
  }

  async #refresh(key: string): Promise<ClusterDeployment | undefined> {
    const { fleet, signal } = this.#options;
    const { cache, session } = fleet;
    const before = cache.deployments.get(key);
    if (before === undefined) return undefined;
    await refreshDeployment(session.client, cache, before, signal);
    const now = cache.deployments.get(key);
    if (now === undefined) return undefined;
    await refreshDependencies(session.client, cache, now, signal);
    await fleet.refresh(key);
    return now;
  }

  /** Sends the write requests in order and stops at the first failure. After a conflict, the caller computes a new plan. */
  async #send(
    actions: readonly Action[],
    deployment: ClusterDeployment,
  ): Promise<{ isComplete: boolean; rejection?: string }> {
    const { onProgress, signal } = this.#options;
    for (const action of actions) {
      try {
        await this.#applier.apply(action, deployment, signal);
      } catch (error) {
        const failure = explainFailure(error, action, deployment.name);
        if (failure !== undefined)
          return { isComplete: false, rejection: `${failure.name}: ${failure.message}` };
        if (isKubeError(error, 'Conflict', 'Invalid')) return { isComplete: false };
        throw error;
      }
      onProgress(deployment.key, describeActions([action]));
    }
    return { isComplete: true };
  }

  /** Removes the stale status condition. This is best effort: the cluster is released even if the user cannot update its status. */
  async #finish(observed: Observed, note = 'released'): Promise<ReleaseResult> {
    const { fleet, signal } = this.#options;
    const { client, clock } = fleet.session;
    const { deployment } = observed;
    if (!isManagedByKcm(observed)) {
      try {
        await writeCondition(client, fleet.cache, deployment, 'remove', clock.now(), signal);
      } catch (error) {
        if (!isKubeError(error)) throw error;
      }
    }
    return released(note);
  }
}

function removesReference({ type }: Action): boolean {
  return type === 'ReleasePolicyRef' || type === 'RemovePolicyRef';
}

function released(message: string): ReleaseResult {
  return { isReleased: true, isFatal: false, message };
}

function notReleased(message: string): ReleaseResult {
  return { isReleased: false, isFatal: false, message };
}

function fatal(message: string): ReleaseResult {
  return { isReleased: false, isFatal: true, message };
}

export type ReleaseStep =
  | { type: 'write'; actions: readonly Action[] }
  /** Flux or the API server has not finished yet. */
  | { type: 'wait'; why: string }
  /** Everything that the operator wrote has been removed. */
  | { type: 'done'; note?: string }
  /** The cluster cannot be released and is left as it is. */
  | { type: 'left'; why: string }
  /** The Flux rollout has failed. */
  | { type: 'failed'; why: string };

/** Delete ConfigMaps without a retention period, because the user is waiting. A ConfigMap that is still in use is never deleted. */
const SETTINGS = { ...DEFAULT_SETTINGS, configMapRetentionMs: 0 };

/** Maps each transient condition reason to a progress message. */
const WAIT_MESSAGES: Partial<Record<Reason, string>> = {
  RollInProgress: 'an earlier update has not finished',
  HelmReleasePending: 'Flux has not attempted the current values',
  TopologyPending: 'Cluster API has not attempted the current topology',
  RollingOut: 'the removal has not reached all control-plane nodes',
};

/** Returns the next step in releasing a cluster. It runs the operator's planner as if `spec.auditPolicy` had been cleared. */
export function planRelease(observed: Observed): ReleaseStep {
  if (observed.deployment.deleting) return { type: 'done', note: 'the ClusterDeployment is being deleted' };
  if (isManagedByKcm(observed)) return planKcmRelease(observed);
  if (observed.deployment.dryRun) {
    return { type: 'left', why: 'spec.dryRun is true, so nothing is written' };
  }
  if (holdsInjectedPolicy(observed.configMap) && (!observed.target || observed.unread?.includes('cluster')))
    return {
      type: 'left',
      why: 'its policy is injected, but its labelled control plane is missing, or cannot be listed',
    };
  const cleared = withoutReference(observed);
  const { configMap, target } = cleared;
  const { actions: planned, condition } = planCluster(cleared, SETTINGS);
  // Do not record rollout phases or halts here, because only the operator tracks their deadlines.
  const actions = planned.filter((action) => !isRecordUpdate(action));
  if (actions.length > 0) return { type: 'write', actions };
  if (typeof condition !== 'string' && !(condition.reason === 'RolloutFailed' && target?.failure)) {
    const why = WAIT_MESSAGES[condition.reason];
    if (why !== undefined && !target?.flux.suspended) {
      const blocker = describeBlocker(assessCluster(cleared, SETTINGS));
      return { type: 'wait', why: blocker === undefined ? why : `${why}. ${blocker}` };
    }
    if (
      condition.reason === 'ControlPlaneUnwell' &&
      assessCluster(cleared, SETTINGS).controlPlane.isApiServerDown
    )
      return { type: 'left', why: 'its API server is down. Repair the cluster, and run this command again' };
    return { type: condition.reason === 'RolloutFailed' ? 'failed' : 'left', why: condition.message };
  }
  const name = configMapName(cleared.deployment.name);
  if (target?.policyRef?.name === name && !target.deleting) {
    return {
      type: 'left',
      why: 'another writer may own the reference in the HelmRelease values. Remove spec.values.audit.policyRef at its source',
    };
  }
  if (configMap === undefined || target === undefined || target.deleting) return { type: 'done' };
  if (determineOwnership(configMap, cleared) !== 'ours') {
    return { type: 'done', note: `ConfigMap "${name}" stays, because the operator does not own it` };
  }
  if (configMap.deleting) return { type: 'wait', why: `ConfigMap "${name}" is being deleted` };
  if (target.failure !== undefined) {
    return {
      type: 'failed',
      why: `the update failed in ${target.terms.controller} (${target.failure}). ConfigMap "${name}" stays until it succeeds`,
    };
  }
  if (target.flux.suspended) {
    return {
      type: 'left',
      why: `HelmRelease "${target.name}" is suspended. Resume it and run this again`,
    };
  }
  return { type: 'wait', why: `${target.terms.controller} is rolling out the change` };
}

/** Only KCM can remove the policy from a KCM-managed cluster, because KCM would revert any change to the Helm values. */
function planKcmRelease({ deployment: { assignment, auditPolicy }, target }: Observed): ReleaseStep {
  if (assignment !== undefined)
    return {
      type: 'left',
      why: `KCM delivers its policy. Remove annotation ${ANNOTATION_POLICY} first, as "Remove a policy" in "kubectl audit-policy docs kcm" shows`,
    };
  if (auditPolicy !== undefined)
    return {
      type: 'left',
      why: `KCM delivers policy "${auditPolicy}". Clear spec.auditPolicy, and KCM removes the policy`,
    };
  if (target?.policyRef !== undefined)
    return {
      type: 'left',
      why: 'KCM manages the HelmRelease, and has not removed audit.policyRef from its values',
    };
  return { type: 'done', note: 'nothing to release, because KCM has no audit policy for this cluster' };
}

function withoutReference(observed: Observed): Observed {
  const deployment = { ...observed.deployment, paused: false, isOptedOut: true as const };
  delete deployment.auditPolicy;
  const cleared = { ...observed, deployment, formerPolicy: observed.policy ?? observed.formerPolicy };
  delete cleared.policy;
  return cleared;
}
