import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import { DEFAULT_SETTINGS } from '../../../operator/plan/defaults.ts';
import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import type { Fleet } from '../../fleet/read-fleet.ts';
import { WAIT_ADVICE, warnAboutMissingPolicies } from '../../fleet/wave-warnings.ts';
import { warn, type Finding } from './finding.ts';

/**
 * Warns if a later wave could be the first to try an edit.
 * @param deployments the clusters whose rollouts the operator orders
 * @param settings empty if the operator's Deployment was not found
 */
export function checkWaves(
  fleets: readonly Fleet[],
  deployments: readonly ClusterDeployment[],
  { rolloutScope = DEFAULT_SETTINGS.rolloutScope, waitForFirstWave }: Partial<PlanSettings> = {},
): Finding[] {
  const referencing = deployments.filter(({ auditPolicy }) => auditPolicy !== undefined);
  if (!hasSeveralWaves(referencing)) return [];
  const isHidden = fleets.some(({ unreadable }) => unreadable.includes(CLUSTER_AUDIT_POLICIES.plural));
  const policies = fleets.flatMap(({ cache }) => cache.policies.list());
  const hashes = new Map(policies.map(({ content, key }) => [key, content.accepted?.hash]));
  const getKey = ({ auditPolicy = '', namespace }: ClusterDeployment) => `${namespace}/${auditPolicy}`;
  const missing = referencing.filter((each) => !isHidden && !hashes.has(getKey(each)));
  // Policies with identical rules share their waves, whatever their names.
  const rollouts = Map.groupBy(referencing, (each) =>
    [rolloutScope === 'fleet' ? '' : each.namespace, hashes.get(getKey(each)) ?? each.auditPolicy].join(),
  );
  const warnings = warnAboutMissingPolicies(missing, referencing, { rolloutScope });
  if (waitForFirstWave === false && [...rollouts.values()].some(hasSeveralWaves))
    warnings.push(
      `a policy has several waves, and while its first wave is blocked, a later wave can get an untested edit. To prevent that, ${WAIT_ADVICE}`,
    );
  return warnings.map((warning) => warn('waves', warning));
}

function hasSeveralWaves(deployments: readonly ClusterDeployment[]): boolean {
  return new Set(deployments.map(({ wave }) => wave)).size > 1;
}
