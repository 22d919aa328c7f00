import { CLUSTER_AUDIT_REPORTS } from '../../../api/kinds.ts';
import { formatList } from '../../../text/format.ts';
import type { Manifests } from '../../input/manifests.ts';
import { MAX_NAMES } from '../names.ts';
import type { OperatorDeployment } from '../read/operator-deployment.ts';
import type { Commit } from './read-commit.ts';
import type { EditImpact } from './forecast.ts';

export function warnAboutControlPlanes({ controlPlanes }: Manifests): string[] {
  if (controlPlanes.length === 0) return [];
  const more = controlPlanes.length - MAX_NAMES;
  const names = formatList([...controlPlanes.slice(0, MAX_NAMES), ...(more > 0 ? [`${more} more`] : [])]);
  return [
    `The forecast is incomplete, because it does not compare ${names}. A changed control plane, even a changed log setting, replaces its nodes immediately, without a canary. Compare control planes with "kubectl diff", and change one cluster at a time.`,
  ];
}

/** Names what the forecast has had to assume, because the user may not read it. */
export function listAssumptions(
  { fleet, manifests }: Commit,
  operators: readonly OperatorDeployment[],
  clusters: readonly EditImpact[],
): string[] {
  const isOutOfScope = ({ namespace }: { namespace: string }) => namespace !== (fleet.namespace ?? namespace);
  const needsOtherNamespaces =
    [...manifests.deployments.values()].some(isOutOfScope) ||
    clusters.some(({ isFleetHidden, proof }) => isFleetHidden || proof?.state === 'unknown');
  return [
    operators.length === 0 && "the operator's Deployment",
    operators.some(({ minimums }) => minimums === undefined) && "the operator's minimum",
    ...fleet.unreadable.filter((plural) => plural !== CLUSTER_AUDIT_REPORTS.plural).sort(),
    clusters.some(({ unread }) => unread.includes('controlPlane')) && 'the control planes',
    needsOtherNamespaces && 'the other namespaces',
  ].filter((each) => typeof each === 'string');
}
