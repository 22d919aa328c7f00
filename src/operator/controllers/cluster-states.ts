import { readConditions } from '../../api/condition.ts';
import { REASONS } from '../../api/reasons.ts';
import { REPORT_CONDITION, REPORT_REASONS } from '../../api/report-reasons.ts';
import { ROLLED_OUT } from '../../api/rolled-out.ts';
import { isObserver } from '../plan/state/deployed-state.ts';
import { isManaged } from '../plan/state/control-plane.ts';
import type { Observed } from '../plan/types.ts';

/** The states in the metric of clusters: the reasons of conditions and reports, and the states without either. */
export const CLUSTER_STATES: readonly string[] = [
  ...new Set([...Object.keys(REASONS), ...Object.keys(REPORT_REASONS)]),
  'Unassigned',
  'Pending',
  'Managed',
  'Other',
];

type Cluster = Pick<Observed, 'deployment' | 'kcmPresent' | 'helmRelease' | 'capiCluster' | 'report'>;

/** Counts the clusters in each state. The result has exactly `CLUSTER_STATES`, whatever other writers put into the conditions. */
export function countByState(clusters: Iterable<Cluster>): Map<string, number> {
  const counts = new Map(CLUSTER_STATES.map((state) => [state, 0]));
  for (const cluster of clusters) {
    const found = readState(cluster);
    const state = counts.has(found) ? found : 'Other';
    counts.set(state, (counts.get(state) ?? 0) + 1);
  }
  return counts;
}

function readState(cluster: Cluster): string {
  const { deployment } = cluster;
  // KCM's own condition says Succeeded as soon as the ConfigMap is written, even if the control plane is down.
  const reason = isObserver(cluster) ? readReportReason(cluster) : deployment.condition?.reason;
  if (reason === undefined) return deployment.auditPolicy === undefined ? 'Unassigned' : 'Pending';
  // No change of the chart can fix a managed control plane, so the alert about NotConsumed must not count it.
  return reason === 'NotConsumed' && isManaged(cluster) ? 'Managed' : reason;
}

function readReportReason({ deployment, report }: Cluster): string | undefined {
  const conditions = readConditions(report);
  const agrees = conditions.find(({ type }) => type === REPORT_CONDITION);
  const rolledOut = conditions.find(({ type }) => type === ROLLED_OUT);
  if (rolledOut?.status === 'False') return rolledOut.reason;
  // KCM writes nothing during a dry run, so the alert about undelivered policies must not count the cluster.
  if (deployment.dryRun && rolledOut?.reason === 'RollingOut' && agrees?.status === 'False') return 'DryRun';
  if (agrees?.status !== 'True') return agrees?.reason;
  if (rolledOut?.reason === 'RollingOut') return rolledOut.reason;
  // Nodes that cannot be observed count as Succeeded, as they do without KCM.
  return deployment.auditPolicy === undefined ? undefined : 'Succeeded';
}
