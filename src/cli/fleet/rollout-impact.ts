import { planCluster } from '../../plan/cluster.ts';
import { deployedPolicyRef } from '../../plan/deployed-state.ts';
import { controlPlaneNumber, quorumWarning } from '../../plan/messages.ts';
import { rolloutImpact, type Outlook } from '../../plan/rollout-impact.ts';
import type { Observed, PlanSettings } from '../../plan/types.ts';
import { describeActions } from './cluster-state.ts';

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
}

/**
 * Returns the effect that the operator would have on a cluster. Undefined when the cluster names no policy and has none. Pure.
 */
export function clusterImpact(
  observed: Observed,
  settings: PlanSettings,
  referenceIsPruned: boolean,
): ClusterImpact | undefined {
  const { deployment, policy } = observed;
  const plan = planCluster(observed, settings);
  const isNamed = deployment.auditPolicy !== undefined;
  if (!isNamed && (referenceIsPruned || plan.actions.length === 0)) return undefined;
  const facts = {
    namespace: deployment.namespace,
    name: deployment.name,
    policy: deployment.auditPolicy ?? null,
    inPlace: deployedPolicyRef(observed)?.hash ?? null,
    wanted: policy?.content.accepted?.hash ?? null,
  };
  if (referenceIsPruned) {
    const message = 'The ClusterDeployment CRD drops spec.auditPolicy (KCM before 1.10): upgrade KCM first.';
    return { ...facts, outlook: 'impossible', willRoll: false, reason: null, message };
  }
  const { outlook, willRoll, reason = null, message, warning } = rolloutImpact(observed, plan);
  const words = message ?? DEFAULTS[outlook] ?? `Would ${describeActions(plan.actions)}.`;
  // The message about a suspended HelmRelease has the warning already.
  const needsWarning = warning !== undefined && reason !== 'HelmReleaseSuspended';
  return { ...facts, outlook, willRoll, reason, message: needsWarning ? `${words} ${warning}` : words };
}

const DEFAULTS: Partial<Record<Outlook, string>> = {
  nothing: 'The desired policy is deployed.',
  condition: 'The desired policy is deployed. The operator would write only the condition.',
  observer: 'KCM writes the audit policy of this cluster. The operator would only report.',
};

/** The same for an edit of a policy, also where KCM is the writer; the shape of `diff -o json`. */
export interface EditImpact extends ClusterImpact {
  /** Nodes of the control plane; null when unknown. */
  nodes: number | null;
  /** It would roll, and etcd can lose its quorum: the control plane has one node, or an even number. */
  isRisky: boolean;
}

/** Returns the effect of an edited policy on a cluster. Pure. */
export function editImpact(
  observed: Observed,
  settings: PlanSettings,
  referenceIsPruned: boolean,
): EditImpact | undefined {
  const found = clusterImpact(observed, settings, referenceIsPruned);
  if (found === undefined) return undefined;
  const whole = found.outlook === 'observer' ? byKcm(found, observed) : found;
  return {
    ...whole,
    nodes: controlPlaneNumber(observed) ?? null,
    isRisky: whole.willRoll && quorumWarning(observed) !== undefined,
  };
}

/** KCM writes a new policy at once. */
function byKcm(found: ClusterImpact, observed: Observed): ClusterImpact {
  const { dryRun, deleting } = observed.deployment;
  const isThere = observed.helmRelease !== undefined && !deleting && !dryRun;
  const willRoll = isThere && found.wanted !== null && deployedPolicyRef(observed)?.hash !== found.wanted;
  if (!willRoll) return found;
  const warning = quorumWarning(observed);
  const message = `KCM would write hash ${found.wanted} to the HelmRelease values.`;
  return { ...found, willRoll, message: warning === undefined ? message : `${message} ${warning}` };
}
