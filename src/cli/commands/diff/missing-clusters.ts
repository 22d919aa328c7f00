import { isDeepStrictEqual } from 'node:util';
import { at } from '../../../api/json.ts';
import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';
import { readClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import { findApplier, findGitOpsOwner } from '../../../operator/plan/objects/gitops-owner.ts';
import { getAnnotation, getLabel } from '../../../operator/plan/objects/object-meta.ts';
import type { LiveObjects } from '../../fleet/live-objects.ts';
import { listNames } from '../../fleet/names.ts';
import type { Manifests } from '../../input/manifests.ts';
import type { DiffInputs } from './inputs.ts';

/** A cluster that uses a policy of the folder, or a copy of that policy, but has no ClusterDeployment in the folder. */
export interface MissingCluster {
  namespace: string;
  name: string;
  /** `pruned` if Flux or Argo CD has applied the cluster together with the folder. `detached` if its copy of the policy is missing too. */
  outcome: 'pruned' | 'kept' | 'detached';
}

const PRUNING_APPLIER = /^(?:Flux Kustomization |Argo CD |kustomize-controller$|argocd-)/;
const FLUX_PRUNE = 'kustomize.toolkit.fluxcd.io/prune';
const MAX_NAMES = 10;

export function findMissingClusters(
  live: LiveObjects,
  { deployments, policies }: Manifests,
  folder: NonNullable<DiffInputs['folder']>,
): MissingCluster[] {
  const getPolicy = (key: string) => live.get(CLUSTER_AUDIT_POLICIES.kind, key);
  const appliers = new Set([...policies.keys()].map((key) => findApplier(getPolicy(key))));
  const policiesByName = Map.groupBy(policies.values(), ({ name }) => name);
  return live.list(CLUSTER_DEPLOYMENTS.kind).flatMap((raw): MissingCluster[] => {
    const { auditPolicy = '', deleting, key, name, namespace } = readClusterDeployment(raw);
    if (deleting || deployments.has(key)) return [];
    const applier = findApplier(raw) ?? '';
    const namesakes = policiesByName.get(auditPolicy) ?? [];
    const policyKey = `${namespace}/${auditPolicy}`;
    const isAppliedTogether = PRUNING_APPLIER.test(applier) && appliers.has(applier);
    if (namesakes.length > 0 && folder === 'whole' && isAppliedTogether && !isPruningDisabled(raw))
      return [{ namespace, name, outcome: 'pruned' }];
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

function isPruningDisabled(raw: unknown): boolean {
  return (
    (getAnnotation(raw, FLUX_PRUNE) ?? getLabel(raw, FLUX_PRUNE)) === 'disabled' ||
    getAnnotation(raw, 'argocd.argoproj.io/sync-options')?.includes('Prune=false') === true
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
