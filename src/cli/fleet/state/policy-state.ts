import type { ConditionContent } from '../../../api/condition.ts';
import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import { findPolicyClusters } from '../../../operator/controllers/cluster/observe.ts';
import { isObserver } from '../../../operator/plan/facts/deployed-state.ts';
import { getPropagation, type ClusterAuditPolicy } from '../../../operator/plan/objects/audit-policy.ts';
import { findRevisionState } from './halts.ts';
import { findCurrentRolledOut } from './reported-condition.ts';
import { evaluatePolicyRollout } from '../../../operator/plan/reports/policy/policy-rollout.ts';
import { countClusters, planReadiness } from '../../../operator/plan/reports/policy/policy-status.ts';
import { withSourceDelays } from '../../../operator/controllers/policy/copies.ts';
import type { Observed } from '../../../operator/plan/types.ts';
import { listSelectedKeys, type Fleet } from '../read/read-fleet.ts';
import { compareByKey, isSelected, type Selection } from './selection.ts';

/** A policy and the number of clusters that use it, as printed by `-o json`. */
export interface PolicyState {
  namespace: string;
  name: string;
  ready: boolean;
  /** Null if the policy is invalid. The same applies to `sha256` and `rules`. */
  hash: string | null;
  sha256: string | null;
  rules: number | null;
  /** The number of ClusterDeployments that reference the policy. */
  clusters: number;
  /** The number of clusters that reference the policy and have an up-to-date ConfigMap and Helm values. */
  clustersInPlace: number;
  propagation: string;
  paused: boolean;
  message: string;
  /** The `RolledOut` condition, derived from what the operator has recorded for each cluster. */
  rolledOut: Pick<ConditionContent, 'status' | 'reason' | 'message'>;
}

export async function selectPolicies(fleet: Fleet, selection: Selection): Promise<PolicyState[]> {
  const { cache, session } = fleet;
  const keys = await listSelectedKeys(
    session,
    CLUSTER_AUDIT_POLICIES,
    selection.namespace,
    selection.selector,
  );
  const policies = cache.policies.list().filter(isSelected(selection, keys)).sort(compareByKey);
  return Promise.all(
    policies.map(async (policy) =>
      evaluatePolicyState(
        fleet,
        withSourceDelays(cache, policy),
        await fleet.observe(findPolicyClusters(cache, policy.key)),
      ),
    ),
  );
}

/** KCM's condition on the ClusterDeployment does not reflect the rollout, so the ClusterAuditReport's condition is used instead. */
function withReportedCondition(cluster: Observed): Observed {
  const { deployment } = cluster;
  const reported = isObserver(cluster) ? findCurrentRolledOut(cluster) : undefined;
  if (reported === undefined || reported.reason === 'Unconfirmed') return cluster;
  const condition = { ...reported, observedGeneration: deployment.generation };
  return { ...cluster, deployment: { ...deployment, condition } };
}

/** KCM ignores the annotations that delay a rollout. Remove them so that the messages do not report a delay. */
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
  // The condition is computed here, because the operator may not be running and KCM's CRD has no status.
  const [condition] = planReadiness(
    cache.kcmPresent && all.every(isObserver) ? withoutDelays(policy) : policy,
  );
  const { accepted } = policy.content;
  const annotated = cache.revisions.byIndex('annotatedInNamespace', policy.namespace);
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
