import type { KubeObject } from './api.ts';

/** A condition in KCM's format. */
export interface KcmCondition {
  type: string;
  status: string;
  reason: string;
  message: string;
  lastTransitionTime: string;
  observedGeneration?: number | undefined;
}

/** Sets a condition as apimachinery's SetStatusCondition does: it replaces any condition of the same type, even another writer's. */
export function setCondition(
  conditions: KcmCondition[],
  next: Omit<KcmCondition, 'lastTransitionTime'>,
): void {
  const found = conditions.find(({ type }) => type === next.type);
  const now = new Date().toISOString().replace(/\.\d+Z$/, 'Z');
  if (found === undefined) conditions.push({ ...next, lastTransitionTime: now });
  else
    Object.assign(found, next, {
      lastTransitionTime: found.status === next.status ? found.lastTransitionTime : now,
    });
}

/** Sets KCM's own `Ready` from all other conditions, whatever their type. False takes precedence over Unknown. */
export function foldReady(conditions: KcmCondition[], { metadata }: KubeObject): KcmCondition[] {
  const worst = findWorst(conditions.filter(({ type }) => type !== 'Ready'));
  const message = worst.conditions.map((condition) => condition.message).join('. ');
  setCondition(conditions, {
    type: 'Ready',
    observedGeneration: metadata.generation,
    status: worst.status,
    reason: { True: 'Succeeded', False: 'Failed', Unknown: 'Progressing' }[worst.status],
    message: worst.status === 'True' ? 'Object is ready' : message,
  });
  return conditions;
}

/** The conditions of a Cluster that KCM summarizes. Outdated Machines leave KCM ready. */
const CLUSTER_HEALTH = [
  'InfrastructureReady',
  'ControlPlaneInitialized',
  'ControlPlaneAvailable',
  'ControlPlaneMachinesReady',
  'WorkersAvailable',
  'WorkerMachinesReady',
  'RemoteConnectionProbe',
];

/** Returns the content of KCM's condition `CAPIClusterSummary`. Unlike KCM, it does not count a missing condition as Unknown. */
export function summarizeCluster(cluster: KubeObject): Pick<KcmCondition, 'status' | 'reason' | 'message'> {
  const all = (cluster.status?.conditions ?? []) as KcmCondition[];
  const { status, conditions } = findWorst(all.filter(({ type }) => CLUSTER_HEALTH.includes(type)));
  return {
    status,
    reason: { True: 'InfoReported', False: 'IssuesReported', Unknown: 'UnknownReported' }[status],
    message: conditions.map(({ type, reason }) => `* ${type}: ${reason}`).join('\n'),
  };
}

function findWorst(all: KcmCondition[]): {
  status: 'True' | 'False' | 'Unknown';
  conditions: KcmCondition[];
} {
  for (const status of ['False', 'Unknown'] as const) {
    const conditions = all.filter((condition) => condition.status === status);
    if (conditions.length > 0) return { status, conditions };
  }
  return { status: 'True', conditions: [] };
}
