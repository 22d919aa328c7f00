import { ANNOTATION_CANARY_WAVE } from '../../../api/names.ts';
import {
  getReferenceField,
  type ClusterDeployment,
} from '../../../operator/plan/objects/cluster-deployment.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import type { ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import { INVALID_CANARY_WAVE } from '../../../operator/plan/objects/audit-policy.ts';
import { findTesters, toTestRole, type TestRole } from '../../../operator/plan/order/testers.ts';
import { formatKind } from '../canary-wave.ts';
import { listNames, nameClusters } from '../names.ts';

export const PROOF_ADVICE = `give the policy the annotation ${ANNOTATION_CANARY_WAVE}, with the last wave of staging`;

type Scope = Pick<PlanSettings, 'rolloutScope'>;

/** Returns a value that is the same for the clusters of one operator that share their rollouts. */
export function getScope({ namespace }: { namespace: string }, { rolloutScope }: Scope): string {
  return rolloutScope === 'fleet' ? '' : namespace;
}

/**
 * Warns about clusters that no later wave waits for, because nothing shows which revision they should get.
 * @param missing the ClusterDeployments whose policy does not exist
 */
export function warnAboutMissingPolicies(
  missing: readonly ClusterDeployment[],
  others: readonly ClusterDeployment[],
  settings: Scope,
): string[] {
  const skipped = missing.filter(
    (each) =>
      !each.deleting &&
      !each.dryRun &&
      !each.paused &&
      others.some(
        (other) => other.wave > each.wave && getScope(each, settings) === getScope(other, settings),
      ),
  );
  const groups = Map.groupBy(
    skipped,
    (each) =>
      `ClusterAuditPolicy "${each.auditPolicy ?? ''}" is missing in namespace "${each.namespace}". Create it there, or correct ${getReferenceField(each)}.`,
  );
  return [...groups].map(
    ([problem, group]) => `Later waves do not wait for ${listNames(group, true)}, because ${problem}`,
  );
}

export function toEditTestRole(facts: ClusterFacts): TestRole {
  return { ...toTestRole(facts), policyName: facts.policy?.name };
}

/** Returns the clusters of one rollout scope for which no cluster of the canary wave could test an edit. */
export function findUntestedClusters(clusters: readonly ClusterFacts[]): ClusterFacts[] {
  const later = clusters.filter(
    ({ deployment, isInstalled, policy: { canaryWave = Infinity } = {} }) =>
      isInstalled && deployment.wave > canaryWave && canaryWave !== INVALID_CANARY_WAVE,
  );
  const roles = clusters.map(toEditTestRole);
  return groupAlike(later).flatMap((group) => {
    const [own] = group as [ClusterFacts];
    const { cause } = findTesters(roles, toEditTestRole(own), own.policy?.canaryWave ?? Infinity);
    return cause ? group : [];
  });
}

export function warnAboutUntestedKinds(untested: readonly ClusterFacts[], isPartial: boolean): string[] {
  return groupAlike(untested).map((group) => {
    const [own] = group as [ClusterFacts];
    const { canaryWave = Infinity, name = '' } = own.policy ?? {};
    return `${nameClusters(group)}: every edit of policy "${name}" would stall, because no cluster of this kind (${formatKind(toTestRole(own).kind)}) has that policy in wave ${canaryWave} or lower${isPartial ? ', unless one is in a namespace that was not checked' : ''}. Move a cluster there, or change annotation ${ANNOTATION_CANARY_WAVE}`;
  });
}

function groupAlike(clusters: readonly ClusterFacts[]): ClusterFacts[][] {
  const groups = Map.groupBy(clusters, (each) =>
    [each.policy?.name, each.desired?.hash, each.policy?.canaryWave, toTestRole(each).kind].join(),
  );
  return [...groups.values()];
}
