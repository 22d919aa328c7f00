import { findCapiCluster } from '../../../operator/controllers/cluster/find-cluster.ts';
import { observeDeployment } from '../../../operator/controllers/cluster/observe.ts';
import type { ClusterStore } from '../../../operator/controllers/cluster-store.ts';
import { deriveFacts } from '../../../operator/plan/facts/facts.ts';
import { findKind } from '../../../operator/plan/facts/kind.ts';
import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import { NO_POLICY } from '../../../operator/plan/objects/changes.ts';
import type { CanaryWave } from '../../../operator/plan/types.ts';
import { toFleetMember } from '../../../operator/plan/order/member.ts';
import { findTesters, type Mismatch } from '../../../operator/plan/order/testers.ts';
import { formatKind } from '../../fleet/canary-wave.ts';
import {
  createCanaryWaveFinder,
  findStagingProblem,
  type StagingProblem,
} from '../../fleet/forecast/staging.ts';
import { listNames, MAX_NAMES } from '../../fleet/names.ts';
import type { OperatorDeployment } from '../../fleet/read/operator-deployment.ts';
import { findRolloutScope, findServingOperator } from '../../fleet/read/operator-settings.ts';
import { UsageError } from '../../io.ts';
import type { SurveyedCluster } from './survey.ts';
import { FIRST_WAVE, type Enrolled } from './layout.ts';

/** This module finds the staging clusters that can test the folder's policy for the new clusters, in the folder or elsewhere in the fleet. */

export interface Site {
  cache: ClusterStore;
  nowMs: number;
  /** Set if the user can read only this namespace. */
  onlyNamespace: string | undefined;
  operators: readonly OperatorDeployment[];
}

interface Tester extends Pick<ClusterDeployment, 'key' | 'name' | 'namespace' | 'wave'> {
  hash?: string | undefined;
  isInFolder: boolean;
  problem?: string | undefined;
}

interface Location {
  kind: string;
  scope: string | undefined;
}

const PROBLEMS: Readonly<Record<StagingProblem, string>> = {
  noReference: 'has no valid policy',
  observer: 'has not opted in to rollouts',
  managed: 'has a managed control plane',
  ignoresPolicy: 'ignores its policy',
  noTarget: 'does not exist, or has no delivery path',
  noValidPolicy: 'has no valid policy',
  deleting: 'is being deleted',
  paused: 'is paused',
  needsUser: 'needs manual action',
};

/**
 * Returns the warnings about the clusters that have no staging cluster in the folder.
 * @param first the keys that --first has named
 * @throws UsageError if a new folder has no staging cluster at all, or if a cluster that --first has named cannot test the policy
 */
export function checkStaging(
  added: readonly SurveyedCluster[],
  first: ReadonlySet<string>,
  enrolled: Enrolled,
  site: Site,
): string[] {
  const { name } = enrolled.policy;
  const locate = ({ key, namespace }: { key: string; namespace: string }) => ({
    kind:
      findKind({ target: site.cache.targets.get(key), capiCluster: findCapiCluster(site.cache, key) }) ?? '',
    scope: findRolloutScope(site.operators, namespace),
  });
  const groups = Map.groupBy(added, (each) => JSON.stringify(locate(each)));
  const results = [...groups.values()].flatMap((group) => {
    const [sample] = group as [SurveyedCluster];
    const own = { ...locate(sample), hash: enrolled.policy.content.accepted?.hash };
    const found = findCanaryWave(own, first, enrolled, site, locate);
    if (found === undefined) return [];
    const { acceptsAnyKind, wave: canaryWave } = found;
    const judged = listTesters(added, first, enrolled, site, canaryWave).map((tester) => {
      const { cause } = findTesters(
        [{ ...tester, ...locate(tester) }],
        { ...own, acceptsAnyKind },
        canaryWave,
      );
      const texts: Record<Mismatch, string> = {
        wave: `is in a wave after ${canaryWave}`,
        scope: 'is in another rollout scope',
        kind: `is of another kind (${formatKind(locate(tester).kind)})`,
        rules: 'has other rules, which a new folder can take with -f',
      };
      const problem = cause === 'wave' ? texts.wave : (tester.problem ?? (cause && texts[cause]));
      return { ...tester, problem };
    });
    return { canaryWave, group, sample, judged, able: judged.filter(({ problem }) => problem === undefined) };
  });
  if (enrolled.policy.canaryWave === undefined && results.length === 0) return [];
  const unread = site.onlyNamespace && `You can read only namespace "${site.onlyNamespace}".`;
  const isTested = (key?: string) =>
    results.some(({ able }) => able.some((each) => each.key === (key ?? each.key)));
  const unable = [...first].find(
    (key) => site.cache.deployments.get(key) && !enrolled.deployments.has(key) && !isTested(key),
  );
  if (enrolled.isNew && added.length === 0)
    throw new UsageError('there is no cluster to enrol, so nothing was written.');
  if ((enrolled.isNew && !isTested()) || (unable !== undefined && added.length > 0))
    throw new UsageError(
      [
        'no cluster could test the policy, so nothing was written.',
        ...describeProblems((results[0]?.judged ?? []).filter(({ key }) => key === (unable ?? key))),
        unread ?? [],
        'Among the clusters to enrol, name a staging cluster with --first. Otherwise production could be the first to try an edit.',
      ]
        .flat()
        .join(' '),
    );
  return results.flatMap(({ able, canaryWave, group, judged, sample }) => {
    if (able.some(({ isInFolder }) => isInFolder)) return [];
    const [names, kind] = [listNames(group, true), formatKind(locate(sample).kind)];
    if (able.length > 0)
      return `${names} will get only the rules that have passed on ${listNames(able, true)}, with the soak time that applies there. That is outside this folder, so make each edit of "${name}" in the policy there too.`;
    if (unread)
      return `It is unknown whether a staging cluster of the same kind (${kind}) tests the policy for ${names}. ${unread} After the commit, "kubectl audit-policy status" shows whether one does.`;
    return [
      `${names} would never get the policy without a staging cluster of that kind (${kind}) that can test it, and there is none now.`,
      ...describeProblems(judged),
      `Enrol such a staging cluster with --first. Only if one of these clusters is not production, give it the annotation auditpolicy.dev/wave: "${canaryWave}" in its manifest instead.`,
    ].join(' ');
  });
}

/** Returns the canary wave that a new production cluster will have after the commit, or undefined if its own wave tests the policy. */
function findCanaryWave(
  own: Location & { hash: string | undefined },
  first: ReadonlySet<string>,
  { deployments, policy }: Enrolled,
  { cache, nowMs }: Site,
  locate: (cluster: { key: string; namespace: string }) => Location,
): CanaryWave | undefined {
  const follower = { desired: own.hash, latestHash: NO_POLICY, finished: new Map<string, never>() };
  const inFolder = [
    ...[...deployments.values()].filter(({ auditPolicy }) => auditPolicy === policy.name),
    ...[...first].map((key) => ({ key, namespace: key.split('/')[0] ?? '', wave: FIRST_WAVE })),
  ].map((each) => ({ ...follower, ...locate(each), wave: each.wave }));
  const live = cache.deployments.list().flatMap((each) => {
    const member = toFleetMember(observeDeployment(cache, each, nowMs));
    return member ? { ...member, scope: locate(each).scope } : [];
  });
  const find = createCanaryWaveFinder([...inFolder, ...live].filter(({ scope }) => scope === own.scope));
  const found = find({
    ...follower,
    kind: own.kind,
    wave: 0,
    policyName: policy.name,
    canaryWave: policy.canaryWave,
  });
  return found && (policy.canaryWave !== undefined || found.wave < 0) ? found : undefined;
}

function describeProblems(testers: readonly Tester[]): string[] {
  return testers.slice(0, MAX_NAMES).map(({ key, problem = '' }) => `${key} ${problem}.`);
}

/** The folder's manifests count instead of their live objects, because the commit replaces those. */
function listTesters(
  added: readonly SurveyedCluster[],
  first: ReadonlySet<string>,
  { deployments, policy }: Enrolled,
  site: Site,
  canaryWave: number,
): Tester[] {
  const { cache, nowMs, operators } = site;
  const folderHash = policy.content.accepted?.hash;
  // A pause or a hold of the folder's policy also stops the clusters that wait for the test.
  const runningPolicy = { ...policy, paused: false, propagation: 'Immediate' as const };
  const inspect = (deployment: ClusterDeployment): Pick<Tester, 'hash' | 'problem'> => {
    const { auditPolicy, key, namespace } = deployment;
    const hasFolderPolicy = deployments.has(key) && auditPolicy === policy.name;
    const observed = observeDeployment(cache, deployment, nowMs);
    const facts = deriveFacts(hasFolderPolicy ? { ...observed, policy: runningPolicy } : observed);
    const problem = findStagingProblem(facts);
    if (problem !== undefined) return { problem: PROBLEMS[problem] };
    const isWatched = hasFolderPolicy || operators.length === 0 || findServingOperator(operators, namespace);
    return isWatched ? { hash: facts.desired?.hash } : { problem: 'is not watched by the operator' };
  };
  const live = cache.deployments.list().filter(({ key }) => !deployments.has(key));
  return [
    ...added
      .filter(({ key }) => first.has(key) && canaryWave >= FIRST_WAVE)
      .map((each) => ({ ...each, wave: FIRST_WAVE, hash: folderHash, isInFolder: true })),
    ...[...deployments.values(), ...live]
      .filter(({ key, wave }) => wave <= canaryWave || first.has(key))
      .map((each) => ({ ...each, isInFolder: deployments.has(each.key), ...inspect(each) })),
  ];
}
