import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import { withSourceDelays } from '../../../operator/controllers/policy/copies.ts';
import { deriveFacts, type ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import { findTesters } from '../../../operator/plan/order/testers.ts';
import type { Observed } from '../../../operator/plan/types.ts';
import { warnAboutReferenceWithoutProof } from '../../../operator/webhook/settings-review.ts';
import type { EditImpact } from './forecast.ts';
import type { ChangedReference } from './overlay.ts';
import { readFleet, type Fleet } from '../read/read-fleet.ts';
import { findUntestedClusters, toEditTestRole, warnAboutUntestedKinds } from './wave-warnings.ts';
import { isInWaves } from './staging.ts';

interface AppliedCommit {
  /** The clusters before the files were applied to the fleet. */
  before: readonly Observed[];
  pruned: ReadonlySet<string>;
  moved: readonly ChangedReference[];
  impacts: readonly EditImpact[];
  /** Returns a value that is the same for namespaces that share their rollouts. */
  getScope: (namespace: string) => unknown;
}

/** Warns if a commit takes the canary wave from a cluster, so that its next edit would stall or be untested. */
export async function warnAboutNextEdit(fleet: Fleet, commit: AppliedCommit): Promise<string[]> {
  const { getScope, impacts, moved, pruned } = commit;
  const whole =
    fleet.namespace === undefined
      ? undefined
      : await readFleet(fleet.session, { namespace: undefined, isReadOnly: true, isPartial: true });
  const others = whole
    ?.observeAllCached()
    .filter(({ deployment }) => deployment.namespace !== fleet.namespace);
  const toScopes = (own: readonly Observed[]) =>
    Map.groupBy([...own, ...(others ?? [])].map(deriveFacts).filter(isInWaves), ({ deployment }) =>
      getScope(deployment.namespace),
    );
  const after = toScopes(fleet.observeAllCached());
  // A stall of this commit's own revision has its own warning.
  const known = new Set([
    ...[...toScopes(commit.before).values()]
      .flatMap(findUntestedClusters)
      .map(({ deployment }) => deployment.key),
    ...impacts.flatMap(({ name, namespace, proof }) =>
      proof?.state === 'stalls' ? `${namespace}/${name}` : [],
    ),
  ]);
  const untested = [...after.values()]
    .flatMap((scope) => findUntestedClusters(scope.filter(({ deployment }) => !pruned.has(deployment.key))))
    .filter(({ deployment }) => !known.has(deployment.key));
  const isImmutable = fleet.cache.crd(CLUSTER_AUDIT_POLICIES)?.isSpecImmutable === true;
  const isPartial = whole !== undefined && whole.unreadable.length > fleet.unreadable.length;
  return [
    ...warnAboutUntestedKinds(isImmutable ? [] : untested, isPartial).map((warning) => `${warning}.`),
    ...moved.flatMap((move) => warnAboutMove(fleet, move, after.get(getScope(move.namespace)) ?? [])),
  ];
}

/** Suggests the annotation only if a cluster of the canary wave can test the new policy. Otherwise the annotation would stall the cluster. */
function warnAboutMove(
  { cache }: Fleet,
  { from, key, to }: ChangedReference,
  scope: readonly ClusterFacts[],
): string[] {
  const [before, after] = [from, to].map((each) => each?.policy && withSourceDelays(cache, each.policy));
  const warnings = warnAboutReferenceWithoutProof(before, after);
  if (warnings.length === 0) return [];
  const own = scope.find(({ deployment }) => deployment.key === key);
  const canaryWave = before?.canaryWave ?? Infinity;
  if (own && !findTesters(scope.map(toEditTestRole), toEditTestRole(own), canaryWave).cause) return warnings;
  return [
    `ClusterAuditPolicy "${to?.name ?? ''}": unlike "${from?.name ?? ''}", it has no canary wave, so its clusters can get an untested revision.`,
  ];
}
