import type { Condition, ConditionContent } from '../../../api/condition.ts';
import { configMapName } from '../../../api/names.ts';
import { evaluateReport } from '../kcm/audit-report-verdict.ts';
import { assessCluster, type Assessment } from '../assess.ts';
import { planCluster } from '../cluster.ts';
import { getAcceptedPolicy, isDelivered, determineOwnership, isObserver } from '../state/deployed-state.ts';
import { isRecordWrite } from '../delivery/failure.ts';
import { describeMisspelledField, joinSentences } from '../messages.ts';
import { isFinished, NO_POLICY as NO_HASH } from '../objects/changes.ts';
import type { HelmRelease } from '../objects/helm-release.ts';
import { evaluateObservedRollout } from './rolled-out.ts';
import { describeResumeRisk } from '../rollout/blocker.ts';
import { describeRollout } from '../rollout/condition.ts';
import type { Action, Observed, Plan, PlanSettings } from '../types.ts';
import { formatVersion } from '../../../policy/kubernetes-version.ts';
import { collectControlPlaneFacts, NO_FACTS, type ControlPlaneFacts } from './control-plane-facts.ts';
import { withHalts } from './halts.ts';
import { findReportedCondition } from './reported-condition.ts';
import { toState } from './state-names.ts';
import { CONTROL_PLANE_UNREADABLE, isResultUnread } from './unread-control-plane.ts';

/** The writer of a cluster: the operator (`writer`), KCM (`observer`), or none, because the CRD drops the reference (`impossible`). */
export type Mode = 'writer' | 'observer' | 'impossible';

/** The progress of Flux with the current values. */
export type FluxProgress = 'done' | 'underWay' | 'failed' | 'suspended';

/** The delivery of a policy to one cluster; the shape of `-o json`. `OBJECTS` in tools/generate/cli.ts documents its fields. */
export interface ClusterState extends ControlPlaneFacts {
  namespace: string;
  name: string;
  mode: Mode;
  /** The policy is delivered and rolled out, or the cluster names none. */
  ok: boolean;
  /** The policy is delivered, and no problem is known. Null when the cluster names none. */
  ready: Condition['status'] | null;
  /**
   * `InPlace`, `RollingOut`, `RollOutFailed`, `Pending`, `Clearing`, `Cleared`, `Deleting`, `Impossible`, `NoPolicy`,
   * `NoClusterDeployment`, or a reason of the condition or of the report.
   */
  state: string;
  /** The reason why the delivery is not complete; empty when `ok`. */
  message: string;
  /** The policy is checked for this version; empty without a ClusterDeployment. */
  kubernetesVersion: string;
  /** Null when the cluster references no policy; the hash is null while the policy is missing or invalid. */
  policy: { name: string; hash: string | null } | null;
  configMap: { name: string; hash: string | null } | null;
  /** `rollOut` is null when the values name no policy and never did. */
  helmRelease: { name: string; hash: string | null; rollOut: FluxProgress | null } | null;
}

interface Verdict {
  ok: boolean;
  state: string;
  message: string;
}

const NO_POLICY: Verdict = { ok: true, state: 'NoPolicy', message: '' };

/** Evaluates the state of a cluster. Pure. */
export function evaluateClusterState(
  observed: Observed,
  settings: PlanSettings,
  referenceIsPruned: boolean,
): ClusterState {
  const { deployment, helmRelease, configMap } = observed;
  const cluster = assessCluster(withHalts(observed), settings);
  const verdict = evaluate(cluster, referenceIsPruned);
  const { auditPolicy, name, namespace } = deployment;
  const { version } = cluster.isObserver ? cluster.settledTarget : cluster.target;
  return {
    namespace,
    name,
    mode: determineMode(observed, referenceIsPruned),
    ...verdict,
    ready: auditPolicy === undefined ? null : determineReadiness(verdict, observed),
    kubernetesVersion: formatVersion(version),
    policy:
      auditPolicy === undefined
        ? null
        : { name: auditPolicy, hash: getAcceptedPolicy(observed)?.hash ?? null },
    configMap:
      configMap === undefined ? null : { name: configMap.name, hash: configMap.sha256?.slice(0, 8) ?? null },
    helmRelease:
      helmRelease === undefined
        ? null
        : {
            name: helmRelease.name,
            hash: helmRelease.policyRef?.hash ?? null,
            rollOut: determineFluxProgress(observed),
          },
    ...collectControlPlaneFacts(cluster),
  };
}

/** Returns the `Audit Ready` of kubectl: while a rollout goes on, it depends on what the operator can see. */
function determineReadiness({ ok, state }: Verdict, observed: Observed): Condition['status'] {
  if (ok) return 'True';
  if (state === CONTROL_PLANE_UNREADABLE.state) return 'Unknown';
  const isProgressing = ['RollingOut', 'HelmReleaseSuspended'].includes(state) && isDelivered(observed);
  return isProgressing ? (observed.deployment.condition?.status ?? 'True') : 'False';
}

/** Returns the state of a HelmRelease that has installed a cluster and belongs to no ClusterDeployment. Pure. */
export function buildOrphanState({ name, namespace, policyRef }: HelmRelease): ClusterState {
  return {
    namespace,
    name,
    mode: 'impossible',
    ok: true,
    ready: null,
    state: 'NoClusterDeployment',
    message: `HelmRelease "${name}": has installed a cluster, but there is no ClusterDeployment to reference a policy.`,
    kubernetesVersion: '',
    policy: null,
    configMap: null,
    helmRelease: { name, hash: policyRef?.hash ?? null, rollOut: null },
    ...NO_FACTS,
  };
}

export function determineMode(
  observed: Pick<Observed, 'kcmPresent' | 'helmRelease'>,
  referenceIsPruned: boolean,
): Mode {
  if (referenceIsPruned) return 'impossible';
  return isObserver(observed) ? 'observer' : 'writer';
}

function evaluate(cluster: Assessment, referenceIsPruned: boolean): Verdict {
  if (cluster.deployment.auditPolicy === undefined) return evaluateCleared(cluster);
  if (referenceIsPruned) {
    const message = 'The ClusterDeployment CRD drops spec.auditPolicy (KCM before 1.10): upgrade KCM.';
    return { ok: false, state: 'Impossible', message };
  }
  if (cluster.deployment.deleting) {
    const message = 'The ClusterDeployment is being deleted.';
    return { ok: cluster.isDelivered, state: 'Deleting', message };
  }
  return cluster.isObserver
    ? evaluateAsObserver(cluster)
    : (findReportedProblem(cluster) ?? evaluateAsWriter(cluster));
}

/** Evaluates a cluster that KCM manages, as condition `RolledOut` of its report does. */
function evaluateAsObserver(cluster: Assessment): Verdict {
  const { condition: agrees } = evaluateReport(cluster);
  const reported = findReportedCondition(cluster);
  if (reported !== undefined && (agrees.status === 'True' || reported.reason === 'RolloutFailed'))
    return toProblem(reported);
  const rolledOut = evaluateObservedRollout(cluster, agrees);
  // The reason of `Agrees` says what KCM has not written yet.
  if (agrees.status !== 'True') return toProblem(rolledOut.reason === 'RollingOut' ? agrees : rolledOut);
  return describeRollout(cluster) === undefined ? evaluateByFlux(cluster) : toProblem(rolledOut);
}

/** Evaluates a cluster that KCM manages, and that references no policy. Only the report's record shows that it had one. */
function evaluateObservedRemoval(cluster: Assessment): Verdict {
  if (cluster.rollout.record === undefined || cluster.helmRelease === undefined) return NO_POLICY;
  const verdict = evaluateAsObserver(cluster);
  return verdict.ok ? NO_POLICY : asRemoval(verdict);
}

function asRemoval(verdict: Verdict): Verdict {
  return verdict.state === 'RollingOut' ? { ...verdict, state: 'Clearing' } : verdict;
}

function toProblem({ reason, message }: Pick<ConditionContent, 'reason' | 'message'>): Verdict {
  return { ok: false, state: toState(reason), message };
}

function findReportedProblem(cluster: Assessment): Verdict | undefined {
  const condition = findReportedCondition(cluster);
  return condition && toProblem(condition);
}

/** Plans the cluster as the operator does, because it may not have seen the last change yet, or may not run. */
function evaluateAsWriter(cluster: Assessment): Verdict {
  const plan = planCluster(cluster, cluster.settings);
  // A plan that reverts a revision, or cannot read the control plane, has no condition.
  const report = typeof plan.condition === 'string' ? undefined : plan.condition;
  if (!cluster.isDelivered) {
    // The plan reports what will be after its writes: that the policy is rolling out.
    const isWaiting = report?.status === 'False';
    return isWaiting ? toProblem(report) : { ok: false, state: 'Pending', message: describePending(plan) };
  }
  const found = report ?? describeRollout(cluster);
  return found === undefined || found.status === 'True' ? evaluateByFlux(cluster) : toProblem(found);
}

/** Evaluates a delivered policy of which no problem is known. The condition is True at once where only Flux can be seen. */
function evaluateByFlux(cluster: Assessment): Verdict {
  const { helmRelease, rollout } = cluster;
  if (rollout.phase === 'done') return IN_PLACE;
  if (helmRelease?.suspended) {
    const message = joinSentences(
      `HelmRelease "${helmRelease.name}": suspended, so its rollout is unknown.`,
      describeResumeRisk(cluster) ?? 'Flux applies the policy when it is resumed.',
    );
    return { ok: false, state: 'HelmReleaseSuspended', message };
  }
  if (rollout.phase === 'applied') return isResultUnread(cluster) ? CONTROL_PLANE_UNREADABLE : IN_PLACE;
  return { ok: false, state: 'RollingOut', message: 'Flux has not finished the rollout.' };
}

const IN_PLACE: Verdict = { ok: true, state: 'InPlace', message: '' };

/** Evaluates a cluster that references no policy: the operator's objects are being removed, or there are none. */
function evaluateCleared(cluster: Assessment): Verdict {
  const { deployed, deployment, ownership, rollout } = cluster;
  const misspelled = describeMisspelledField(deployment);
  if (misspelled !== undefined) return toProblem({ reason: 'InvalidReference', message: misspelled });
  if (cluster.isObserver) return evaluateObservedRemoval(cluster);
  if (deployed === undefined && ownership !== 'ours') return NO_POLICY;
  const { condition, actions } = planCluster(cluster, cluster.settings);
  const found =
    findReportedProblem(cluster) ?? (typeof condition === 'string' ? undefined : toProblem(condition));
  if (found !== undefined) return asRemoval(found);
  if (deployed !== undefined) {
    const message = `The cluster references no policy, but hash ${deployed.hash} is still in the HelmRelease values.`;
    return actions.every(isRecordWrite) ? NO_POLICY : { ok: false, state: 'Clearing', message };
  }
  // The ConfigMap may have been read before the operator's writes and the values after them. Then the phase is that of the policy.
  const isRemovalRecorded = rollout.changes[0]?.hash === NO_HASH || rollout.record === undefined;
  if (!isRemovalRecorded || !isFinished(rollout.phase))
    return {
      ok: false,
      state: 'Clearing',
      message: 'The cluster references no policy. Flux has not finished its removal.',
    };
  const message = `The cluster references no policy. ConfigMap "${configMapName(deployment.name)}" is deleted later.`;
  return { ok: true, state: 'Cleared', message };
}

function describePending({ actions }: Plan): string {
  return `The operator has not written the policy yet (${describeActions(actions.filter((action) => !isRecordWrite(action)))}). If this lasts, run "check".`;
}

/** Returns the progress of a policy's rollout. Other rollouts of the HelmRelease do not count. */
function determineFluxProgress(observed: Observed): FluxProgress | null {
  const { deployment, helmRelease, configMap } = observed;
  if (helmRelease === undefined) return null;
  const wasRemoved =
    deployment.auditPolicy === undefined &&
    configMap !== undefined &&
    determineOwnership(configMap, observed) === 'ours';
  if (helmRelease.policyRef === undefined && !wasRemoved) return null;
  if (helmRelease.settled) return 'done';
  if (helmRelease.failure !== undefined) return 'failed';
  return helmRelease.suspended ? 'suspended' : 'underWay';
}

/** Describes the writes of a plan in one line. */
export function describeActions(actions: readonly Action[]): string {
  return actions.map(describeAction).join(', ');
}

function describeAction(action: Action): string {
  switch (action.type) {
    case 'KeepRevision':
      return `keep a copy of hash ${action.sha256.slice(0, 8)}`;
    case 'CreateConfigMap':
      return `create the ConfigMap with hash ${action.content.sha256.slice(0, 8)}`;
    case 'PatchConfigMap':
      return action.configMap.sha256 === action.content.sha256
        ? 'adopt the ConfigMap as it is'
        : `write hash ${action.content.sha256.slice(0, 8)} to the ConfigMap`;
    case 'MarkReleased':
      return 'mark the ConfigMap as released';
    case 'MarkChange':
      return `record the phase of hash ${action.changes[0]?.hash ?? ''}`;
    case 'MarkRefused':
      return `record that chart ${action.chart} rejects the values`;
    case 'MarkBroken':
      return `record the result of hash ${action.sha256.slice(0, 8)}`;
    case 'MarkCanary':
      return `record the canary of hash ${action.sha256.slice(0, 8)}`;
    case 'DeleteConfigMap':
      return 'delete the ConfigMap';
    case 'SetPolicyRef':
      return `write hash ${action.hash} to the HelmRelease values`;
    case 'ReleasePolicyRef':
    case 'RemovePolicyRef':
      return `remove hash ${action.helmRelease.policyRef?.hash ?? '(none)'} from the HelmRelease values`;
  }
}
