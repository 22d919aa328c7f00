import { ANNOTATION_CANARY_WAVE } from '../../../api/names.ts';
import {
  getReferenceField,
  type ClusterDeployment,
} from '../../../operator/plan/objects/cluster-deployment.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import { listNames } from '../names.ts';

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
