import { ANNOTATION_CANARY_WAVE } from '../../api/names.ts';
import type { ClusterFacts } from '../../operator/plan/facts/facts.ts';
import { findKind } from '../../operator/plan/facts/kind.ts';
import { INVALID_CANARY_WAVE } from '../../operator/plan/objects/audit-policy.ts';
import { formatKind } from './canary-wave.ts';
import { listNames } from './names.ts';

export function isInWaves({ controlPlane, deployment, isObserver }: ClusterFacts): boolean {
  return Boolean(deployment.auditPolicy) && !isObserver && !controlPlane.isManaged;
}

/** A copy with the same name counts too, because its rules differ while an edit is being promoted. */
export function sharePolicy(a: ClusterFacts, b: ClusterFacts): boolean {
  return a.policy?.name === b.policy?.name || a.desired?.hash === b.desired?.hash;
}

/** Returns the clusters of one rollout scope for which no cluster of the canary wave could test an edit. */
export function findUntestedClusters(clusters: readonly ClusterFacts[]): ClusterFacts[] {
  const later = clusters.filter(
    ({ deployment, isInstalled, policy: { canaryWave = Infinity } = {} }) =>
      isInstalled && deployment.wave > canaryWave && canaryWave !== INVALID_CANARY_WAVE,
  );
  return groupAlike(later).flatMap((group) => {
    const [own] = group as [ClusterFacts];
    const canTest = (other: ClusterFacts) =>
      other.deployment.wave <= (own.policy?.canaryWave ?? Infinity) &&
      (!other.isInstalled || findKind(other) === findKind(own)) &&
      sharePolicy(other, own);
    return clusters.some(canTest) ? [] : group;
  });
}

export function warnAboutUntestedKinds(untested: readonly ClusterFacts[], isPartial: boolean): string[] {
  return groupAlike(untested).map((group) => {
    const [own] = group as [ClusterFacts];
    const { canaryWave = Infinity, name = '' } = own.policy ?? {};
    const names = listNames(
      group.map(({ deployment }) => deployment),
      true,
    );
    return `${names}: every edit of policy "${name}" would stall, because no cluster of this kind (${formatKind(findKind(own))}) has that policy in wave ${canaryWave} or lower${isPartial ? ', unless one is in a namespace that was not checked' : ''}. Move a cluster there, or change annotation ${ANNOTATION_CANARY_WAVE}`;
  });
}

function groupAlike(clusters: readonly ClusterFacts[]): ClusterFacts[][] {
  const groups = Map.groupBy(clusters, (each) =>
    [each.policy?.name, each.desired?.hash, each.policy?.canaryWave, findKind(each)].join(),
  );
  return [...groups.values()];
}
