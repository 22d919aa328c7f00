import { isDeepStrictEqual } from 'node:util';
import { at } from '../../../api/json.ts';
import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';
import { readClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import { findGitOpsOwner } from '../../../operator/plan/objects/gitops-owner.ts';
import type { LiveObjects } from './live-objects.ts';
import { listNames } from '../names.ts';
import type { Manifests } from '../../input/manifests.ts';
import { isPrunedBy } from './pruning.ts';

/** A cluster that uses a policy of the folder, or a copy of that policy, but has no ClusterDeployment in the folder. */
export interface MissingCluster {
  namespace: string;
  name: string;
  /** `pruned` if Flux or Argo CD has applied the cluster together with the folder. `detached` if its copy of the policy is missing too. */
  outcome: 'pruned' | 'kept' | 'detached';
}

const MAX_NAMES = 10;

export function findMissingClusters(
  live: LiveObjects,
  { deployments, policies }: Manifests,
  pruner: string | undefined,
): MissingCluster[] {
  const getPolicy = (key: string) => live.get(CLUSTER_AUDIT_POLICIES.kind, key);
  const policiesByName = Map.groupBy(policies.values(), ({ name }) => name);
  return live.list(CLUSTER_DEPLOYMENTS.kind).flatMap((raw): MissingCluster[] => {
    const { auditPolicy = '', deleting, key, name, namespace } = readClusterDeployment(raw);
    if (deleting || deployments.has(key)) return [];
    const namesakes = policiesByName.get(auditPolicy) ?? [];
    const policyKey = `${namespace}/${auditPolicy}`;
    if (namesakes.length > 0 && isPrunedBy(pruner, raw)) return [{ namespace, name, outcome: 'pruned' }];
    // A folder without any cluster is meant to have only policies.
    if (deployments.size === 0) return [];
    if (policies.has(policyKey)) return [{ namespace, name, outcome: 'kept' }];
    const copy = getPolicy(policyKey);
    const isCopy = namesakes.some((each) => isSamePolicy(copy, getPolicy(each.key)));
    return isCopy ? [{ namespace, name, outcome: 'detached' }] : [];
  });
}

function isSamePolicy(a: unknown, b: unknown): boolean {
  return (
    a !== undefined &&
    findGitOpsOwner(a) === findGitOpsOwner(b) &&
    isDeepStrictEqual(at(a, 'spec'), at(b, 'spec'))
  );
}

const CONSEQUENCES: Readonly<Record<MissingCluster['outcome'], string>> = {
  pruned:
    'The forecast assumes that Flux or Argo CD prunes their ClusterDeployments, so that they neither get nor test an edit. To keep a cluster, restore its file.',
  kept: 'The forecast assumes that their ClusterDeployments stay. If you delete or prune one, its cluster neither gets nor tests an edit.',
  detached:
    'Their copies of the policy are missing too, so they neither get nor test an edit of this folder. If they belong here, restore their files.',
};

export function warnAboutMissingClusters(missing: readonly MissingCluster[]): string[] {
  return [...Map.groupBy(missing, ({ outcome }) => outcome)].map(
    ([outcome, clusters]) =>
      `These clusters use the folder's policy, but are missing from the folder: ${listNames(clusters, true, MAX_NAMES)}. ${CONSEQUENCES[outcome]}`,
  );
}
