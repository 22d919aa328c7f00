import { formatManagers } from '../messages.ts';
import type { ClusterDeployment } from '../objects/cluster-deployment.ts';

/** A restore, an emergency patch or an opt-in with `kubectl annotate` leaves an owner behind, although no manifest has the field. */
export function describeFieldConflict({
  assignment,
  name,
  namespace,
}: ClusterDeployment): string | undefined {
  if (!assignment?.otherManagers.length) return undefined;
  const managers = formatManagers(assignment.otherManagers.map((manager) => ({ manager })));
  return `ClusterDeployment "${name}": spec.auditPolicy is owned by ${managers}, so the operator cannot change it. Remove the field from the manifest. If no manifest has it, run "kubectl patch clusterdeployment -n ${namespace} ${name} --type=merge -p 'spec: {auditPolicy: null}'", which keeps the value.`;
}
