import { configMapName } from '../../../api/names.ts';
import type { Reason } from '../../../api/reasons.ts';
import { Applier } from '../../../operator/controllers/cluster/apply.ts';
import { explainFailure } from '../../../operator/controllers/cluster/execute-actions.ts';
import { refreshDependencies, refreshDeployment } from '../../../operator/controllers/cluster/refresh.ts';
import { RolloutTimers } from '../../../operator/controllers/cluster/timers.ts';
import { writeCondition } from '../../../operator/controllers/cluster/write-status.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { assessCluster } from '../../../operator/plan/assess.ts';
import { planCluster } from '../../../operator/plan/cluster.ts';
import { DEFAULT_SETTINGS } from '../../../operator/plan/defaults.ts';
import { isObserver, determineOwnership } from '../../../operator/plan/state/deployed-state.ts';
import { isRecordWrite } from '../../../operator/plan/delivery/failure.ts';
import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import { describeBlocker } from '../../../operator/plan/rollout/blocker.ts';
import type { Action, Observed } from '../../../operator/plan/types.ts';
import { describeActions } from '../../../operator/plan/status/cluster-state.ts';
import type { Fleet } from '../../fleet/read-fleet.ts';

/** The result for one cluster. */
export interface Outcome {
  isReleased: boolean;
  /** It failed, and the next clusters may fail, too. */
  isFatal: boolean;
  message: string;
}

export interface ReleaseOptions {
  fleet: Fleet;
  /** The limit for each cluster. */
  timeoutMs: number;
  pollMs: number;
  /** Called at each step. */
  onProgress: (key: string, text: string) => void;
  signal: AbortSignal;
}

/** Removes the operator's values from clusters and, after the rollout by Flux, the ConfigMap. */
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

  /** Continues until the cluster is released or cannot be. Skips steps of earlier runs. */
  async release(key: string): Promise<Outcome> {
    try {
      return await this.#runSteps(key);
    } catch (error) {
      if (this.#options.signal.aborted) return fatal('stopped. Run this again to continue');
      if (!isKubeError(error)) throw error;
      return fatal(error.message);
    }
  }

  async #runSteps(key: string): Promise<Outcome> {
    const { fleet, onProgress, pollMs, signal, timeoutMs } = this.#options;
    const { clock } = fleet.session;
    const deadline = clock.monotonic() + timeoutMs;
    let lastWaitReason = '';
    let isRemoved = false;
    for (;;) {
      signal.throwIfAborted();
      const deployment = await this.#refresh(key);
      const [observed] = deployment ? await fleet.observe([key]) : [];
      if (observed === undefined) return released('the ClusterDeployment was deleted');
      const step = planRelease(this.#timers.measure(observed));
      if (step.type === 'done') return await this.#finish(observed, step.note);
      if (step.type === 'left') return notReleased(step.why);
      if (step.type === 'failed') return fatal(step.why);
      if (step.type === 'write') {
        const removes = step.actions.some(removesReference);
        // Each repetition would roll the control plane again.
        if (removes && isRemoved)
          return fatal('another writer has restored audit.policyRef in the HelmRelease values');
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

  /** Reads one cluster again from the API server. */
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

  /** Sends writes up to the first that fails. After a conflict the cluster is planned again. */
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

  /** Removes the outdated condition. Without the permission to do so, the release is complete all the same. */
  async #finish(observed: Observed, note = 'released'): Promise<Outcome> {
    const { fleet, signal } = this.#options;
    const { client, clock } = fleet.session;
    const { deployment } = observed;
    if (!isObserver(observed)) {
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

function released(message: string): Outcome {
  return { isReleased: true, isFatal: false, message };
}

function notReleased(message: string): Outcome {
  return { isReleased: false, isFatal: false, message };
}

function fatal(message: string): Outcome {
  return { isReleased: false, isFatal: true, message };
}

/** The next step of a release. */
export type Step =
  | { type: 'write'; actions: readonly Action[] }
  /** Flux or the API server has not finished. */
  | { type: 'wait'; why: string }
  /** Nothing of the operator's is left. */
  | { type: 'done'; note?: string }
  /** The release cannot continue. */
  | { type: 'left'; why: string }
  /** The rollout by Flux has failed. */
  | { type: 'failed'; why: string };

/** Deletes ConfigMaps at once, since the user waits. One that Flux still uses is never deleted. */
const SETTINGS = { ...DEFAULT_SETTINGS, configMapRetentionMs: 0 };

/** The conditions that end by themselves, and what the command says while it waits. */
const WAIT_MESSAGES: Partial<Record<Reason, string>> = {
  RollInProgress: 'an earlier rollout has not finished',
  HelmReleasePending: 'Flux has not tried the current values',
  RollingOut: 'the removal has not reached all control-plane nodes',
};

/**
 * Returns the next step of a release. Plans as if the cluster's reference had been cleared, by the operator's own rules. Pure.
 */
export function planRelease(observed: Observed): Step {
  if (observed.deployment.deleting) return { type: 'done', note: 'the ClusterDeployment is being deleted' };
  if (isObserver(observed)) return planKcmRelease(observed);
  if (observed.deployment.dryRun) {
    return { type: 'left', why: 'spec.dryRun is true, so nothing is written' };
  }
  const cleared = withoutReference(observed);
  const { configMap, helmRelease } = cleared;
  const { actions: planned, condition } = planCluster(cleared, SETTINGS);
  // Phases and halts are the operator's to record: it measures the deadlines.
  const actions = planned.filter((action) => !isRecordWrite(action));
  if (actions.length > 0) return { type: 'write', actions };
  if (typeof condition !== 'string' && !(condition.reason === 'RolloutFailed' && helmRelease?.failure)) {
    const why = WAIT_MESSAGES[condition.reason];
    if (why !== undefined && !helmRelease?.suspended) {
      const blocker = describeBlocker(assessCluster(cleared, SETTINGS));
      return { type: 'wait', why: blocker === undefined ? why : `${why}. ${blocker}` };
    }
    return { type: condition.reason === 'RolloutFailed' ? 'failed' : 'left', why: condition.message };
  }
  const name = configMapName(cleared.deployment.name);
  if (helmRelease?.policyRef?.name === name && !helmRelease.deleting) {
    return {
      type: 'left',
      why: 'another writer may own the reference in the HelmRelease values. Remove spec.values.audit.policyRef at its source',
    };
  }
  if (configMap === undefined || helmRelease === undefined || helmRelease.deleting) return { type: 'done' };
  if (determineOwnership(configMap, cleared) !== 'ours') {
    return { type: 'done', note: `ConfigMap "${name}" stays, because the operator does not own it` };
  }
  if (configMap.deleting) return { type: 'wait', why: `ConfigMap "${name}" is being deleted` };
  if (helmRelease.failure !== undefined) {
    return {
      type: 'failed',
      why: `the rollout by Flux failed (${helmRelease.failure}). ConfigMap "${name}" stays until it succeeds`,
    };
  }
  if (helmRelease.suspended) {
    return {
      type: 'left',
      why: `HelmRelease "${helmRelease.name}" is suspended. Resume it and run this again`,
    };
  }
  return { type: 'wait', why: 'Flux is rolling out the change' };
}

/** KCM would restore the values, so only KCM can remove the policy of its clusters. */
function planKcmRelease({ deployment: { auditPolicy }, helmRelease }: Observed): Step {
  if (auditPolicy !== undefined)
    return {
      type: 'left',
      why: `KCM delivers policy "${auditPolicy}". Clear spec.auditPolicy, and KCM removes the policy`,
    };
  if (helmRelease?.policyRef !== undefined)
    return {
      type: 'left',
      why: 'KCM manages the HelmRelease, and has not removed audit.policyRef from its values',
    };
  return { type: 'done', note: 'nothing to release, because KCM has no audit policy for this cluster' };
}

function withoutReference(observed: Observed): Observed {
  const deployment = { ...observed.deployment, paused: false };
  delete deployment.auditPolicy;
  const cleared = { ...observed, deployment };
  delete cleared.policy;
  return cleared;
}
