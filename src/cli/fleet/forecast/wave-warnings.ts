import { ANNOTATION_CANARY_WAVE } from '../../../api/names.ts';
import {
  getReferenceField,
  type ClusterDeployment,
} from '../../../operator/plan/objects/cluster-deployment.ts';
import type { CanaryWave, PlanSettings } from '../../../operator/plan/types.ts';
import type { ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import { INVALID_CANARY_WAVE } from '../../../operator/plan/objects/audit-policy.ts';
import { toFleetMember } from '../../../operator/plan/order/member.ts';
import { findTesters, toTestRole, type TestRole } from '../../../operator/plan/order/testers.ts';
import { formatKind } from '../canary-wave.ts';
import { listNames, nameClusters } from '../names.ts';
import { createCanaryWaveFinder, isInWaves } from './staging.ts';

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

/** Alike clusters after their canary wave, and the clusters that could test their next edit. */
export interface StagedGroup {
  clusters: [ClusterFacts, ...ClusterFacts[]];
  canaryWave: CanaryWave;
  testers: ClusterFacts[];
}

function toEditTestRole(facts: ClusterFacts): TestRole & { facts: ClusterFacts } {
  return { ...toTestRole(facts), policyName: facts.policy?.name, facts };
}

/** Groups the clusters of one rollout scope whose next edit needs proof. A cluster that has left the waves can still define a canary wave. */
export function listStagedGroups(scope: readonly ClusterFacts[]): StagedGroup[] {
  const members = new Map(scope.map((facts) => [facts, toFleetMember(facts)]));
  const findCanaryWave = createCanaryWaveFinder([...members.values()].flatMap((each) => each ?? []));
  const later = [...members].flatMap(([facts, member]) => {
    const getsEdits = facts.isInstalled && facts.policy !== undefined && isInWaves(facts);
    const canaryWave = member && getsEdits ? findCanaryWave(member) : undefined;
    const needsProof = canaryWave && canaryWave.wave < facts.deployment.wave;
    return needsProof && canaryWave.wave !== INVALID_CANARY_WAVE
      ? { ...toEditTestRole(facts), canaryWave }
      : [];
  });
  const roles = scope.filter(isInWaves).map(toEditTestRole);
  const groups = Map.groupBy(later, ({ canaryWave, facts, hash, kind, policyName }) =>
    [policyName, hash, kind, facts.policy?.canaryWave, canaryWave.wave, canaryWave.acceptsAnyKind].join(),
  );
  return [...groups.values()].map((group) => {
    const [{ canaryWave, ...own }, ...others] = group as [(typeof later)[number], ...typeof later];
    const { testers } = findTesters(
      roles,
      { ...own, acceptsAnyKind: canaryWave.acceptsAnyKind },
      canaryWave.wave,
    );
    return {
      clusters: [own.facts, ...others.map(({ facts }) => facts)],
      canaryWave,
      testers: testers.map(({ facts }) => facts),
    };
  });
}

export function hasNoTester({ testers }: StagedGroup): boolean {
  return testers.length === 0;
}

export function warnAboutMissingTester({ canaryWave, clusters }: StagedGroup, isPartial: boolean): string {
  const [own] = clusters;
  const ofKind = canaryWave.acceptsAnyKind ? '' : ` of this kind (${formatKind(toTestRole(own).kind)})`;
  return `${nameClusters(clusters)}: every edit of policy "${own.policy?.name ?? ''}" would stall, because no cluster${ofKind} has that policy in wave ${canaryWave.wave} or lower${isPartial ? ', unless one is in a namespace that was not checked' : ''}. Move a cluster there, or ${suggestOwnTest(clusters)}`;
}

export function suggestOwnTest(clusters: readonly ClusterFacts[]): string {
  const wave = Math.min(...new Set(clusters.map(({ deployment }) => deployment.wave)));
  return `set the policy's annotation ${ANNOTATION_CANARY_WAVE} to "${wave}", so that these clusters test its edits`;
}
