import type { ClusterFacts } from '../facts/facts.ts';
import { findKind } from '../facts/kind.ts';

/** What decides whether one cluster's update can test a revision for another cluster. */
export interface TestRole {
  wave: number;
  /** Equal for clusters that share their rollouts. Unset if all clusters do, or if the scope is unknown. */
  scope?: string | undefined;
  /** Undefined while the cluster is not installed, and so may turn out to be of any kind. */
  kind?: string | undefined;
  /** The desired revision. Undefined if the cluster has no valid policy. */
  hash?: string | undefined;
  /** Set to ask about future edits. A copy of this name then counts too, because its rules differ while an edit is being promoted. */
  policyName?: string | undefined;
}

/** The first respect in which no cluster matches the cluster that needs the proof. */
export type Mismatch = 'wave' | 'scope' | 'kind' | 'rules';

/**
 * Returns the clusters that can give `own` its proof (proof.ts), provided that they work. If there is none, `cause` says why.
 * `closest` has the testers, or else the clusters of the canary wave that `cause` ruled out.
 */
export function findTesters<T extends TestRole>(
  roles: readonly T[],
  own: Omit<TestRole, 'wave'> & { acceptsAnyKind?: boolean | undefined },
  canaryWave: number,
): { testers: T[]; closest: T[]; cause?: Mismatch } {
  const inWave = roles.filter(({ wave }) => wave <= canaryWave);
  if (inWave.length === 0) return { testers: [], closest: [], cause: 'wave' };
  const inScope = inWave.filter(({ scope }) => scope === own.scope);
  if (inScope.length === 0) return { testers: [], closest: inWave, cause: 'scope' };
  const ofKind = inScope.filter(
    ({ kind = own.kind }) => own.acceptsAnyKind === true || kind === (own.kind ?? kind),
  );
  if (ofKind.length === 0) return { testers: [], closest: inScope, cause: 'kind' };
  const isCopy = ({ policyName }: T) => policyName !== undefined && policyName === own.policyName;
  const testers = ofKind.filter((each) => each.hash === own.hash || isCopy(each));
  return testers.length === 0 ? { testers, closest: ofKind, cause: 'rules' } : { testers, closest: testers };
}

export function toTestRole(facts: ClusterFacts): TestRole {
  const kind = facts.isInstalled ? (findKind(facts) ?? '') : undefined;
  return { wave: facts.deployment.wave, kind, hash: facts.desired?.hash };
}
