import { planCluster } from '../../../operator/plan/cluster.ts';
import { getControlPlaneSize } from '../../../operator/plan/facts/control-plane.ts';
import { describeQuorumRisk } from '../../../operator/plan/facts/etcd.ts';
import { assessCluster, type Assessment } from '../../../operator/plan/progress/assess.ts';
import { describeDecision } from '../../../operator/plan/reports/cluster/describe.ts';
import { describeUnsupportedPolicy } from '../../../operator/plan/reports/cluster/messages.ts';
import { evaluateReport } from '../../../operator/plan/reports/kcm/audit-report-verdict.ts';
import { describeActions } from '../state/action-text.ts';
import { classifyPlan, type PlanEffect } from './plan-impact.ts';
import { hasLostReference } from '../../../operator/plan/writes/clear.ts';
import { decide } from '../../../operator/plan/writes/decide.ts';
import { joinSentences } from '../../../text/format.ts';
import type { OptionalInput, Plan, PlanSettings } from '../../../operator/plan/types.ts';
import type { ClusterInFleet } from './fleet-state.ts';
import type { ObservedCluster } from '../read/read-fleet.ts';
import { assumeTurn, forecastSchedule, type Schedule } from './schedule.ts';
import { findLogLoss, type LogLoss } from '../state/log-loss.ts';
import { findRejectedWrite } from '../state/reported-condition.ts';

/** The predicted effect of the current or proposed policies on one cluster, as printed by `-o json`. */
export interface ClusterImpact {
  namespace: string;
  name: string;
  outlook: PlanEffect | 'impossible';
  /** True if a control-plane rollout would be triggered, either immediately or later. */
  willRoll: boolean;
  policy: string | null;
  /** The short hashes of the deployed and the desired policy, or null if there is no such policy. */
  inPlace: string | null;
  wanted: string | null;
  /** If something blocks the change, this is the reason from the status condition. Otherwise it is null. */
  reason: string | null;
  message: string;
  /** The objects that are needed for the forecast but could not be read. */
  unread: readonly OptionalInput[];
}

export interface ForecastOptions {
  settings: PlanSettings;
  isReferencePruned: boolean;
  /** True if the input files change the cluster's policy or policy reference. If KCM manages the cluster, KCM would then update it. */
  isChanged: boolean;
  /** Why the operator would write nothing. */
  inactivity?: string;
}

type ForecastEffect = Pick<ClusterImpact, 'outlook' | 'willRoll' | 'reason' | 'message'>;

const INJECTION_IS_OFF =
  'Injection is turned off, so the update starts only after you set the chart value injection.enabled.';

const PRUNED_FIELD_EFFECT: ForecastEffect = {
  outlook: 'impossible',
  willRoll: false,
  reason: null,
  message: 'The ClusterDeployment CRD drops spec.auditPolicy (KCM before 1.10): upgrade KCM first.',
};

/** Predicts what the operator or KCM would do to a cluster. Returns undefined if there is no policy to deliver or remove. */
export function forecastImpact(
  observed: ObservedCluster,
  options: ForecastOptions,
): ClusterImpact | undefined {
  const cluster = assessCluster(observed, options.settings);
  const { deployment } = cluster;
  const effect = forecastEffect(cluster, options);
  if (effect === undefined) return undefined;
  const inPlace = cluster.deployed?.hash ?? null;
  const desired = cluster.desired?.hash ?? null;
  // Unreadable objects only matter if the Helm values would change. The ClusterAuditReport never affects what is written.
  const unread = inPlace === desired ? [] : observed.unread.filter((part) => part !== 'report');
  const caveat = `This forecast may be wrong, because ${unread.includes('controlPlane') ? 'the control plane' : 'the ControllerRevisions'} could not be read.`;
  return {
    namespace: deployment.namespace,
    name: deployment.name,
    policy: deployment.auditPolicy ?? null,
    inPlace,
    wanted: desired,
    ...effect,
    message: unread.length > 0 && !effect.willRoll ? joinSentences(effect.message, caveat) : effect.message,
    unread,
  };
}

function forecastEffect(
  cluster: Assessment,
  { inactivity, isChanged, isReferencePruned }: ForecastOptions,
): ForecastEffect | undefined {
  const hasReference = cluster.deployment.auditPolicy !== undefined;
  if (isReferencePruned) return hasReference ? PRUNED_FIELD_EFFECT : undefined;
  const byKcm = isChanged && cluster.isObserver ? forecastKcmEffect(cluster) : undefined;
  if (byKcm !== undefined) return byKcm;
  const plan = planWithReason(cluster);
  const isRemovalHeld =
    hasLostReference(cluster) || (cluster.deployed !== undefined && typeof plan.condition !== 'string');
  if (!hasReference && plan.actions.length === 0 && !isRemovalHeld) return undefined;
  const { outlook, willRoll, reason = null, message, warning } = classifyPlan(cluster, plan);
  const idle =
    cluster.target?.injection && cluster.settings.injection === false ? INJECTION_IS_OFF : inactivity;
  if (willRoll && idle !== undefined)
    return { outlook: 'impossible', willRoll: false, reason: null, message: idle };
  const rejected = outlook === 'rolls' && findRejectedWrite(cluster);
  if (rejected)
    return {
      outlook: 'waits',
      willRoll,
      reason: rejected.reason,
      message: joinSentences(rejected.message, warning),
    };
  const description = message ?? DEFAULT_MESSAGES[outlook] ?? `Would ${describeActions(plan.actions)}.`;
  // The message for a suspended HelmRelease already includes the warning.
  const needsWarning = warning !== undefined && reason !== 'HelmReleaseSuspended';
  return { outlook, willRoll, reason, message: needsWarning ? `${description} ${warning}` : description };
}

/** The plan for a delayed change may keep the existing condition, so plan again without that condition to find the cause of the delay. */
function planWithReason(cluster: Assessment): Plan {
  const plan = describeDecision(cluster, decide(cluster));
  if (!plan.keepsReport) return plan;
  const deployment = { ...cluster.deployment };
  delete deployment.condition;
  return planCluster({ ...cluster, deployment }, cluster.settings);
}

/** KCM applies a change immediately, without any rollout checks. Returns undefined if KCM would not change anything. */
function forecastKcmEffect(cluster: Assessment): ForecastEffect | undefined {
  const { deployed, deployment, desired, target, policy } = cluster;
  const { auditPolicy, deleting, dryRun } = deployment;
  if (auditPolicy !== undefined && policy === undefined) {
    const { reason, message } = evaluateReport(cluster).condition;
    return { outlook: 'refused', willRoll: false, reason, message };
  }
  if (target === undefined || deleting || dryRun) return undefined;
  if (policy === undefined ? deployed === undefined : cluster.areValuesCurrent) return undefined;
  const write =
    policy === undefined
      ? `KCM would remove revision ${deployed?.hash ?? ''} from the HelmRelease values.`
      : `KCM would write ${desired ? `revision ${desired.hash}` : 'the invalid policy'} to the HelmRelease values.`;
  const effect = { outlook: 'observer', reason: null } as const;
  if (cluster.controlPlane.isManaged)
    return { ...effect, willRoll: false, message: `${write} This control plane does not read them.` };
  const unsupported =
    policy && desired && describeUnsupportedPolicy(policy.name, desired, cluster.settledVersion);
  return { ...effect, willRoll: true, message: joinSentences(write, unsupported, cluster.quorumWarning) };
}

const DEFAULT_MESSAGES: Partial<Record<PlanEffect, string>> = {
  nothing: 'The desired policy is deployed.',
  condition: 'The desired policy is deployed. The operator would write only the condition.',
  observer: 'KCM writes the audit policy of this cluster. The operator would only report.',
};

/** A forecast that includes the risk of etcd losing quorum, as printed by `diff -o json`. */
export interface EditImpact extends ClusterImpact {
  /** The number of control-plane nodes, or null if unknown. */
  nodes: number | null;
  /** True if a rollout would occur and could cost etcd its quorum, because the control plane has one node or an even number of nodes. */
  isRisky: boolean;
  /** True if KCM would deliver a policy that is invalid, or too new for the cluster. */
  isUnsupported: boolean;
  /** True if the schedule can depend on namespaces that the user may not read. */
  isFleetHidden: boolean;
  schedule: Schedule;
  /** Set if the update would delete the nodes' logs without waiting. */
  logLoss?: LogLoss | undefined;
  /** Set if the cluster needs proof from its policy's canary wave. */
  proof?: ProofForecast | undefined;
  /** Set if the cluster would get a revision that staging has not tested first. */
  isUntested?: true;
}

export interface ProofForecast {
  /** `unknown` means that the user may not read the namespaces in which the revision could pass. */
  state: 'passed' | 'awaitsTest' | 'stalls' | 'unknown';
  /** Null if the policy's value is invalid. */
  canaryWave: number | null;
}

export function forecastEditImpact(
  observed: ClusterInFleet,
  options: ForecastOptions,
): EditImpact | undefined {
  const cluster = assessCluster(observed, options.settings);
  const impact = forecastImpact({ ...observed, fleet: assumeTurn(cluster) }, options);
  return (
    impact && {
      ...impact,
      nodes: getControlPlaneSize(observed) ?? null,
      isRisky: impact.willRoll && describeQuorumRisk(observed) !== undefined,
      isUnsupported: impact.willRoll && isUnsupportedByCluster(cluster),
      isFleetHidden: observed.isFleetHidden === true,
      logLoss: impact.willRoll ? findLogLoss(cluster) : undefined,
      schedule: forecastSchedule(observed, options.settings),
    }
  );
}

function isUnsupportedByCluster({ desired, isObserver, policy, settledVersion }: Assessment): boolean {
  if (!isObserver || policy === undefined) return false;
  return (
    desired === undefined || describeUnsupportedPolicy(policy.name, desired, settledVersion) !== undefined
  );
}

export function formatRolloutCell({ outlook, willRoll }: ClusterImpact): string {
  if (!willRoll) return 'no';
  return outlook === 'waits' ? 'later' : 'yes';
}
