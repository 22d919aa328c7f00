import type { ConditionContent } from '../../api/condition.ts';
import { CLUSTER_AUDIT_POLICIES } from '../../api/kinds.ts';
import { findPolicyClusters } from '../../operator/controllers/cluster/observe.ts';
import { isObserver } from '../../operator/plan/state/deployed-state.ts';
import type { ClusterAuditPolicy } from '../../operator/plan/objects/audit-policy.ts';
import { evaluatePolicyRollout } from '../../operator/plan/status/policy-rollout.ts';
import { countClusters, planAcceptance, getPropagation } from '../../operator/plan/status/policy-status.ts';
import type { Observed } from '../../operator/plan/types.ts';
import { findRevisionState } from '../../operator/plan/status/halts.ts';
import { listSelectedKeys, type Fleet } from './read-fleet.ts';
import { findCurrentRolledOut } from '../../operator/plan/status/reported-condition.ts';
import { compareByKey, isSelected, type Selection } from './selection.ts';

/** A policy, and the number of its clusters; the shape of `-o json`. */
export interface PolicyState {
  namespace: string;
  name: string;
  ready: boolean;
  /** Null for a refused policy, like `sha256` and `rules`. */
  hash: string | null;
  sha256: string | null;
  rules: number | null;
  /** ClusterDeployments that name it. */
  clusters: number;
  /** ClusterDeployments that have exactly its revision in ConfigMap and values. */
  clustersInPlace: number;
  propagation: string;
  paused: boolean;
  message: string;
  /** Condition `RolledOut`, derived from what the operator has recorded for each cluster. */
  rolledOut: Pick<ConditionContent, 'status' | 'reason' | 'message'>;
}

/** Returns the policies of a selection, sorted by namespace and name. */
export async function selectPolicies(fleet: Fleet, selection: Selection): Promise<PolicyState[]> {
  const { cache, session } = fleet;
  const keys = await listSelectedKeys(
    session,
    CLUSTER_AUDIT_POLICIES,
    selection.namespace,
    selection.selector,
  );
  const policies = cache.policies.list().filter(isSelected(selection, keys)).sort(compareByKey);
  const states: PolicyState[] = [];
  for (const policy of policies)
    states.push(
      evaluatePolicyState(fleet, policy, await fleet.observe(findPolicyClusters(cache, policy.key))),
    );
  return states;
}

/** Beside KCM, the condition on the ClusterDeployment is KCM's own, and knows nothing of the rollout. The report's takes its place. */
function withReportedCondition(cluster: Observed): Observed {
  const { deployment } = cluster;
  const reported = isObserver(cluster) ? findCurrentRolledOut(cluster) : undefined;
  if (reported === undefined || reported.reason === 'Unconfirmed') return cluster;
  const condition = { ...reported, observedGeneration: deployment.generation };
  return { ...cluster, deployment: { ...deployment, condition } };
}

/** KCM ignores the annotations that delay a rollout, so a message must not describe their effect. */
function withoutDelays(policy: ClusterAuditPolicy): ClusterAuditPolicy {
  const copy = { ...policy, soakMs: 0 };
  delete copy.propagation;
  return copy;
}

function evaluatePolicyState(
  { cache }: Fleet,
  policy: ClusterAuditPolicy,
  observed: readonly Observed[],
): PolicyState {
  const all = observed.map(withReportedCondition);
  // Computed, since the operator may be stopped, and KCM's CRD has no status.
  const [condition] = planAcceptance(
    cache.kcmPresent && all.every(isObserver) ? withoutDelays(policy) : policy,
  );
  const { accepted } = policy.content;
  const annotated = cache.revisions.byIndex('markedInNamespace', policy.namespace);
  const halt = accepted && findRevisionState(accepted.hash, annotated).halt;
  const { status, reason, message } = evaluatePolicyRollout(policy, all, halt);
  return {
    namespace: policy.namespace,
    name: policy.name,
    ready: accepted !== undefined,
    hash: accepted?.hash ?? null,
    sha256: accepted?.sha256 ?? null,
    rules: accepted?.rules ?? null,
    ...countClusters(all),
    propagation: getPropagation(policy),
    paused: policy.paused,
    message: condition?.message ?? '',
    rolledOut: { status, reason, message },
  };
}
