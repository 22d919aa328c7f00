import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';
import { readClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import { findApplier, readGitOpsOwner } from '../../../operator/plan/objects/gitops-owner.ts';
import { getAnnotation, getLabel } from '../../../operator/plan/objects/object-meta.ts';
import type { LiveObjects } from './live-objects.ts';
import { listNames } from '../names.ts';
import type { Manifests } from '../../input/manifests.ts';

const PRUNING_MANAGER = /^(?:kustomize-controller$|argocd-)/;
export const ARGO_SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';
export const FLUX_PRUNE = 'kustomize.toolkit.fluxcd.io/prune';

/**
 * Returns the Flux Kustomization or Argo CD application that has applied all of the folder's deployed policies, or its ClusterDeployments
 * if all policies are new. Several owners mean that objects are moving between folders, so that the folder's own is unknown.
 */
export function findPruner(live: LiveObjects, { deployments, policies }: Manifests): string | undefined {
  const listDeployed = (kind: string, keys: Iterable<string>) =>
    [...keys].flatMap((key) => live.get(kind, key) ?? []);
  const ofPolicies = listDeployed(CLUSTER_AUDIT_POLICIES.kind, policies.keys());
  const deployed =
    ofPolicies.length > 0 ? ofPolicies : listDeployed(CLUSTER_DEPLOYMENTS.kind, deployments.keys());
  const appliers = new Set(deployed.map(findApplier));
  return appliers.size === 1 && canBePruned(deployed[0]) ? findApplier(deployed[0]) : undefined;
}

/** Without the labels of its owner, only an object's field manager shows the tool. */
function canBePruned(raw: unknown): boolean {
  const owner = readGitOpsOwner(raw);
  return owner ? owner.kind !== 'HelmRelease' : PRUNING_MANAGER.test(findApplier(raw) ?? '');
}

/** Reports whether a deployed object is deleted if it is missing from the folder. */
export function isPrunedBy(pruner: string | undefined, raw: unknown): boolean {
  return pruner !== undefined && findApplier(raw) === pruner && !isPruningDisabled(raw);
}

/** Reports whether Flux or Argo CD may delete a deployed object that leaves their build. */
export function isPrunable(raw: unknown): boolean {
  return canBePruned(raw) && !isPruningDisabled(raw);
}

function isPruningDisabled(raw: unknown): boolean {
  return (
    (getAnnotation(raw, FLUX_PRUNE) ?? getLabel(raw, FLUX_PRUNE)) === 'disabled' ||
    getAnnotation(raw, ARGO_SYNC_OPTIONS)?.includes('Prune=false') === true
  );
}

/** Warns about the clusters that would remain with a reference to a pruned policy. */
export function warnAboutPrunedPolicies(
  live: LiveObjects,
  { deployments, policies }: Manifests,
  pruner: string | undefined,
): string[] {
  const outside = live
    .list(CLUSTER_DEPLOYMENTS.kind)
    .filter((raw) => !isPrunedBy(pruner, raw))
    .map((raw) => readClusterDeployment(raw))
    .filter(({ deleting, key }) => !deleting && !deployments.has(key));
  const stranded = [...deployments.values(), ...outside].filter(({ auditPolicy = '', namespace }) => {
    const key = `${namespace}/${auditPolicy}`;
    return !policies.has(key) && isPrunedBy(pruner, live.get(CLUSTER_AUDIT_POLICIES.kind, key));
  });
  return [...Map.groupBy(stranded, ({ auditPolicy = '' }) => auditPolicy)].map(
    ([name, clusters]) =>
      `${listNames(clusters, true)} would still reference policy "${name}", which the folder no longer builds there. The webhook denies the deletion of a referenced policy, so a sync with pruning would fail. Restore the policy, or change the references in the same commit.`,
  );
}
