import { ANNOTATION_DEFAULT, FLUX_SAFE_FLAG } from '../../../../api/names.ts';
import { joinSentences } from '../../../../text/format.ts';
import { findPolicyName } from '../../facts/deployed-state.ts';
import { isBrokenBy } from '../../facts/record.ts';
import { hasFirstPolicy, isFinished, isInProgress, NO_POLICY } from '../../objects/changes.ts';
import { getReferenceField } from '../../objects/cluster-deployment.ts';
import { isSuspect } from '../../order/summary.ts';
import type { Assessment } from '../../progress/assess.ts';
import { startsHalt } from '../../writes/halt-and-canary.ts';

/** This module advises how to get away from a bad revision. With KCM's CRD, policies are immutable and cannot simply be edited. */

export const REVERT_OR_FIX = 'Revert or fix the policy.';
/** A revert would restart the clusters on which the policy works, and give this cluster another untried policy. */
export const FIX_OR_TAKE_BACK = 'Fix the policy, or take it back from this cluster, as "status" shows.';

/** Advises a cluster whose own rollout has failed. */
export function suggestWayBack(cluster: Assessment): string {
  const { assignable, deployment, isObserver, record } = cluster;
  if (!isObserver && assignable === undefined) {
    const isFirst = !cluster.arePoliciesImmutable && hasFirstPolicy(cluster.rollout.changes);
    return `${isFirst ? FIX_OR_TAKE_BACK : suggestPolicyFix(cluster)} ${describeFixOrder(cluster)}`;
  }
  const previous =
    record?.earlier.find(({ hash, phase }) => hash !== record.hash && isFinished(phase))?.hash ?? NO_POLICY;
  if (isObserver)
    return joinSentences(
      warnAboutEtcd(cluster),
      previous === NO_POLICY
        ? 'Set spec.auditPolicy back to the previous policy, or clear it if there was none.'
        : `Set spec.auditPolicy back to the previous policy (revision ${previous}).`,
      'KCM delivers every change immediately, so try a fixed policy on one cluster first.',
    );
  if (previous !== NO_POLICY)
    return `${suggestReference(cluster, previous)} This cluster gets that change first.`;
  return joinSentences(
    `Reference a working policy in ${getReferenceField(deployment)}.`,
    describeFixOrder(cluster, 'that change'),
    'Removing the annotation keeps this policy.',
    warnAboutEtcd(cluster),
    `To go back to no policy, save the broken node's logs, remove the annotation, in Git if it is set there, and then run "kubectl annotate clusterdeployment -n ${deployment.namespace} ${deployment.name} ${ANNOTATION_DEFAULT}=false ${FLUX_SAFE_FLAG}" and "kubectl patch clusterdeployment -n ${deployment.namespace} ${deployment.name} --type=merge -p 'spec: {auditPolicy: null}'".`,
  );
}

/** Among the clusters that a revision has broken, only the one that its halt names is sure to go first. */
function describeFixOrder(cluster: Assessment, fix = 'the fix'): string {
  const recorded = cluster.fleet?.recorded;
  const isFirst = recorded?.halt
    ? isBrokenBy(cluster, recorded.halt)
    : isSuspect(recorded) || startsHalt(cluster);
  return isFirst ? `This cluster gets ${fix} first.` : 'Another cluster may have to test a fix first.';
}

/** Reports whether the API server is unreachable, and no new node is seen to have failed. */
export function mayBeNetworkOutage({ controlPlane }: Assessment): boolean {
  const { isApiServerDown, isHosted, mayHaveFailedNode, nodes } = controlPlane;
  // An outage also makes Machines unready that have replaced all old Machines, and so have started before.
  const haveAllStarted = !isHosted && nodes?.hasOutdated === false && nodes.joining === undefined;
  return isApiServerDown && (nodes === undefined || !mayHaveFailedNode || haveAllStarted);
}

/** Advises a cluster that a halt keeps on its current revision. That revision is not named, because the cluster may be several edits behind. */
export function suggestRevert(cluster: Assessment): string {
  const { arePoliciesImmutable, assignable, configMap, deployed, deployment, fleet, policy, rollout } =
    cluster;
  const isWorking =
    deployed !== undefined &&
    !isInProgress(rollout.phase) &&
    rollout.phase !== 'failed' &&
    !fleet?.recorded?.halt;
  if (!isWorking || policy === undefined) return suggestPolicyFix(cluster);
  if (assignable)
    return `Set ${getReferenceField(deployment)} back to its previous value, in Git if it is set there.`;
  return arePoliciesImmutable || configMap?.policy !== policy.name
    ? suggestPolicyFix(cluster)
    : `Revert the edit of policy "${policy.name}".`;
}

export function suggestPolicyFix({ arePoliciesImmutable, deployment }: Assessment): string {
  return arePoliciesImmutable
    ? `Create a fixed policy under a new name, and reference it in ${getReferenceField(deployment)}.`
    : REVERT_OR_FIX;
}

function suggestReference({ assignable = [], deployment }: Assessment, hash: string): string {
  const name = findPolicyName(assignable, hash);
  return name === undefined
    ? `Create the previous policy (revision ${hash}) again, and reference it in ${getReferenceField(deployment)}.`
    : `Set ${getReferenceField(deployment)} back to "${name}", in Git if it is set there.`;
}

/** The etcd guard cannot delay a change that a user makes in `spec.auditPolicy`. */
function warnAboutEtcd({ controlPlane: { isHosted, size = 1 } }: Assessment): string | undefined {
  if (isHosted || size !== 1) return undefined;
  return 'Before you go back, follow "Remove the etcd member of a broken node" in "kubectl audit-policy docs runbooks/recovery", or etcd can lose its quorum.';
}
