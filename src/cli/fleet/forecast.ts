import { assessCluster } from '../../operator/plan/assess.ts';
import { evaluateReport } from '../../operator/plan/kcm/audit-report-verdict.ts';
import { planCluster } from '../../operator/plan/cluster.ts';
import { findDeployedRef, isObserver } from '../../operator/plan/state/deployed-state.ts';
import { isManaged } from '../../operator/plan/state/control-plane.ts';
import { getControlPlaneSize, describeQuorumRisk, joinSentences } from '../../operator/plan/messages.ts';
import { classifyPlan, type Outlook } from '../../operator/plan/status/plan-impact.ts';
import type { Observed, OptionalPart, Plan, PlanSettings } from '../../operator/plan/types.ts';
import { describeUnsupportedPolicy } from '../../operator/plan/state/version.ts';
import { describeActions } from '../../operator/plan/status/cluster-state.ts';
import type { ObservedCluster } from './read-fleet.ts';

/** The effect of the present or future policies on one cluster; the shape of `-o json`. */
export interface ClusterImpact {
  namespace: string;
  name: string;
  outlook: Outlook | 'impossible';
  /** The control plane would roll, now or later. */
  willRoll: boolean;
  policy: string | null;
  /** Short hashes: of the deployed and of the desired policy; null for none. */
  inPlace: string | null;
  wanted: string | null;
  /** The condition's reason when something prevents the change; else null. */
  reason: string | null;
  message: string;
  /** The parts of the cluster that the forecast depends on, and that could not be read. */
  unread: readonly OptionalPart[];
}

export interface ForecastOptions {
  settings: PlanSettings;
  referenceIsPruned: boolean;
  /** The files change the cluster's reference or policy, so KCM would act if it manages the cluster. */
  isChanged: boolean;
}

type Effect = Pick<ClusterImpact, 'outlook' | 'willRoll' | 'reason' | 'message'>;

const PRUNED: Effect = {
  outlook: 'impossible',
  willRoll: false,
  reason: null,
  message: 'The ClusterDeployment CRD drops spec.auditPolicy (KCM before 1.10): upgrade KCM first.',
};

/** Returns the effect that the operator or KCM would have on a cluster. Undefined if it references no policy and nothing is removed. Pure. */
export function forecastImpact(
  observed: ObservedCluster,
  options: ForecastOptions,
): ClusterImpact | undefined {
  const { deployment, policy } = observed;
  const effect = forecastEffect(observed, options);
  if (effect === undefined) return undefined;
  const inPlace = findDeployedRef(observed)?.hash ?? null;
  const desired = policy?.content.accepted?.hash ?? null;
  // If the values stay, nothing rolls whatever was not read. The report never decides about a write.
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

function forecastEffect(observed: Observed, options: ForecastOptions): Effect | undefined {
  const { settings, referenceIsPruned, isChanged } = options;
  const hasReference = observed.deployment.auditPolicy !== undefined;
  if (referenceIsPruned) return hasReference ? PRUNED : undefined;
  const byKcm = isChanged && isObserver(observed) ? forecastKcm(observed, settings) : undefined;
  if (byKcm !== undefined) return byKcm;
  const plan = planWithReason(observed, settings);
  const isRemovalHeld = findDeployedRef(observed) !== undefined && typeof plan.condition !== 'string';
  if (!hasReference && plan.actions.length === 0 && !isRemovalHeld) return undefined;
  const { outlook, willRoll, reason = null, message, warning } = classifyPlan(observed, plan);
  const description = message ?? DEFAULT_MESSAGES[outlook] ?? `Would ${describeActions(plan.actions)}.`;
  // The message about a suspended HelmRelease has the warning already.
  const needsWarning = warning !== undefined && reason !== 'HelmReleaseSuspended';
  return { outlook, willRoll, reason, message: needsWarning ? `${description} ${warning}` : description };
}

/** The operator keeps its last condition while some changes wait. Such a plan would look as if there was nothing to do. */
function planWithReason(observed: Observed, settings: PlanSettings): Plan {
  const plan = planCluster(observed, settings);
  if (plan.heldBy === undefined) return plan;
  const deployment = { ...observed.deployment };
  delete deployment.condition;
  return planCluster({ ...observed, deployment }, settings);
}

/** KCM writes a change immediately, and checks only that the policy exists. Undefined if it would write nothing. */
function forecastKcm(observed: Observed, settings: PlanSettings): Effect | undefined {
  const cluster = assessCluster(observed, settings);
  const { deployed, deployment, desired, helmRelease, policy } = cluster;
  const { auditPolicy, deleting, dryRun } = deployment;
  if (auditPolicy !== undefined && policy === undefined) {
    const { reason, message } = evaluateReport(cluster).condition;
    return { outlook: 'refused', willRoll: false, reason, message };
  }
  if (helmRelease === undefined || deleting || dryRun) return undefined;
  if (policy === undefined ? deployed === undefined : cluster.areValuesCurrent) return undefined;
  const write =
    policy === undefined
      ? `KCM would remove hash ${deployed?.hash ?? ''} from the HelmRelease values.`
      : `KCM would write ${desired ? `hash ${desired.hash}` : 'the invalid policy'} to the HelmRelease values.`;
  const effect = { outlook: 'observer', reason: null } as const;
  if (isManaged(observed))
    return { ...effect, willRoll: false, message: `${write} This control plane does not read them.` };
  const unsupported =
    policy && desired && describeUnsupportedPolicy(policy.name, desired, cluster.settledTarget);
  return { ...effect, willRoll: true, message: joinSentences(write, unsupported, cluster.quorumWarning) };
}

const DEFAULT_MESSAGES: Partial<Record<Outlook, string>> = {
  nothing: 'The desired policy is deployed.',
  condition: 'The desired policy is deployed. The operator would write only the condition.',
  observer: 'KCM writes the audit policy of this cluster. The operator would only report.',
};

/** The same with the risk for etcd; the shape of `diff -o json`. */
export interface EditImpact extends ClusterImpact {
  /** Nodes of the control plane; null when unknown. */
  nodes: number | null;
  /** It would roll, and etcd can lose its quorum: the control plane has one node, or an even number. */
  isRisky: boolean;
}

/** Returns the effect of edited files on a cluster. Pure. */
export function forecastEditImpact(
  observed: ObservedCluster,
  options: ForecastOptions,
): EditImpact | undefined {
  const impact = forecastImpact(observed, options);
  return (
    impact && {
      ...impact,
      nodes: getControlPlaneSize(observed) ?? null,
      isRisky: impact.willRoll && describeQuorumRisk(observed) !== undefined,
    }
  );
}

/** Returns the cell of column ROLLOUT. */
export function formatRolloutCell({ outlook, willRoll }: ClusterImpact): string {
  if (!willRoll) return 'no';
  return outlook === 'waits' ? 'later' : 'yes';
}
