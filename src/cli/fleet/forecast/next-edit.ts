import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import { deriveFacts } from '../../../operator/plan/facts/facts.ts';
import type { Observed } from '../../../operator/plan/types.ts';
import type { EditImpact } from './forecast.ts';
import { readFleet, type Fleet } from '../read/read-fleet.ts';
import { hasNoTester, listStagedGroups, warnAboutMissingTester, type StagedGroup } from './wave-warnings.ts';

interface AppliedCommit {
  /** The clusters before the files were applied to the fleet. */
  before: readonly Observed[];
  pruned: ReadonlySet<string>;
  impacts: readonly EditImpact[];
  /** Returns a value that is the same for namespaces that share their rollouts. */
  getScope: (namespace: string) => unknown;
}

/** Warns if a commit takes the canary wave from a cluster, so that its next edit would stall. */
export async function warnAboutNextEdit(fleet: Fleet, commit: AppliedCommit): Promise<string[]> {
  const { getScope, impacts, pruned } = commit;
  const whole =
    fleet.namespace === undefined
      ? undefined
      : await readFleet(fleet.session, { namespace: undefined, isReadOnly: true, isPartial: true });
  const others = whole
    ?.observeAllCached()
    .filter(({ deployment }) => deployment.namespace !== fleet.namespace);
  const toScopes = (own: readonly Observed[]) =>
    Map.groupBy([...own, ...(others ?? [])].map(deriveFacts), ({ deployment }) =>
      getScope(deployment.namespace),
    );
  const after = toScopes(fleet.observeAllCached());
  // A stall of this commit's own revision has its own warning.
  const known = new Set([
    ...[...toScopes(commit.before).values()]
      .flatMap(listStagedGroups)
      .filter(hasNoTester)
      .flatMap(({ clusters }) => clusters)
      .map(({ deployment }) => deployment.key),
    ...impacts.flatMap(({ name, namespace, proof }) =>
      proof?.state === 'stalls' ? `${namespace}/${name}` : [],
    ),
  ]);
  const untested = [...after.values()]
    .flatMap((scope) => listStagedGroups(scope.filter(({ deployment }) => !pruned.has(deployment.key))))
    .filter(hasNoTester)
    .flatMap((group): StagedGroup[] => {
      const [first, ...others] = group.clusters.filter(({ deployment }) => !known.has(deployment.key));
      return first ? [{ ...group, clusters: [first, ...others] }] : [];
    });
  const isImmutable = fleet.cache.crd(CLUSTER_AUDIT_POLICIES)?.isSpecImmutable === true;
  const isPartial = whole !== undefined && whole.unreadable.length > fleet.unreadable.length;
  return isImmutable ? [] : untested.map((group) => `${warnAboutMissingTester(group, isPartial)}.`);
}
