import type { ClusterProblem } from '../../framework/observability/metrics.ts';
import { deriveFacts } from '../plan/facts/facts.ts';
import { isObserver } from '../plan/facts/deployed-state.ts';
import { findBlockedDrain, hasExpiredGuard, isLogWaived, losesLogOnEdit } from '../plan/facts/shipping.ts';
import type { Observed } from '../plan/types.ts';
import type { ControlPlaneReader } from './cluster/control-plane-reader.ts';

/** Lists the clusters whose audit log is at risk, or may be lost. Only the leader can tell, because only it reads the control planes. */
export function listLogProblems(clusters: readonly Observed[], reader: ControlPlaneReader): ClusterProblem[] {
  return clusters.flatMap((cached) => {
    const cluster = reader.withCachedStatus(cached);
    const { auditPolicy, deleting, name, namespace } = cluster.deployment;
    if (deleting) return [];
    const problems: ClusterProblem['problem'][] = [];
    if (findBlockedDrain(cluster)) problems.push('guard');
    if (isObserver(cluster) ? reader.hasSeenGuardExpire(cluster) : hasExpiredGuard(cluster))
      problems.push('guard-expired');
    if (auditPolicy !== undefined && !isLogWaived(cluster) && losesLogOnEdit(deriveFacts(cluster)))
      problems.push('log-not-kept');
    return problems.map((problem) => ({ problem, namespace, name }));
  });
}
