import type { CapiCluster } from '../objects/capi-cluster.ts';
import type { DeliveryTarget } from '../objects/target.ts';
import type { Observed } from '../types.ts';
import { isRestored } from './restore.ts';

/**
 * A new HelmRelease can take over a cluster that has run for years (ADR 23). Flux labels the Cluster only when Helm applies the chart, and
 * that same Helm action puts the policy into the control plane. Until then, only names link a HelmRelease to its Cluster.
 */

/** A policy that is referenced later than this after a cluster's creation is a change to a running cluster. */
export const MAX_NEW_CLUSTER_AGE_MS = 3_600_000;

/** Lists the `namespace/name` of the releases that may render an unlabelled Cluster: its Helm annotation, and its name without any suffixes. */
export function listPossibleReleases({
  deploymentKey,
  helmRelease,
  name,
  namespace,
  target,
}: CapiCluster): string[] {
  if (deploymentKey !== '' || target) return [];
  const names = name.split('-').map((_, index, parts) => parts.slice(0, index + 1).join('-'));
  return names.concat(helmRelease ?? []).map((each) => `${namespace}/${each}`);
}

/** Reports whether a Cluster has exactly the name of a release, or was installed by it, and no other HelmRelease has labelled that Cluster. */
export function isNamedAfter(cluster: CapiCluster, { flux, name }: DeliveryTarget): boolean {
  if (cluster.deploymentKey !== '' || cluster.remoteRelease !== undefined) return false;
  return [name, flux.releaseName ?? name].some(
    (each) => each === cluster.name || each === cluster.helmRelease,
  );
}

/** Reports whether a label assigns the Cluster to this ClusterDeployment. */
export function isLabelledFor({ deploymentKey, target }: CapiCluster, key: string): boolean {
  return deploymentKey === key || target?.key === key;
}

/** A Cluster without a status counts as running, because a move or a restore drops the status. */
export function mayBeRunning({ isEmpty, isInitializing }: CapiCluster): boolean {
  return !isEmpty && !isInitializing;
}

/**
 * Returns when a running cluster that awaits its first policy got its ClusterDeployment and its target. The rest of that commit may bring an
 * earlier wave, of which the operator knows nothing yet.
 */
export function findAdoptionTime({
  capiCluster,
  configMap,
  deployment,
  target,
}: Observed): number | undefined {
  if (capiCluster === undefined || configMap !== undefined) return undefined;
  const adoptedMs = Math.max(
    deployment.createdMs ?? 0,
    target?.createdMs ?? 0,
    target?.injection?.labelledMs ?? 0,
  );
  const isOld = (capiCluster.createdMs ?? 0) + MAX_NEW_CLUSTER_AGE_MS < adoptedMs;
  return isOld || !isLabelledFor(capiCluster, deployment.key) ? adoptedMs : undefined;
}

/** Reports whether the install has created a Cluster after the first delivery. The Cluster that was judged before was then another cluster. */
export function wasMistakenForRunning({ capiCluster, configMap, target }: Observed): boolean {
  if (configMap?.release?.version !== 0 || configMap.before?.uid !== target?.uid) return false;
  const { createdMs = 0 } = capiCluster ?? {};
  return createdMs > (target?.createdMs ?? Infinity) && createdMs >= (configMap.createdMs ?? Infinity);
}

/**
 * Flux remediates a failed first install by uninstalling the release, which deletes the objects that the release has just taken over.
 * https://github.com/fluxcd/helm-controller/blob/v1.6.3/internal/reconcile/uninstall_remediation.go
 */
export function failureWouldUninstall(observed: Observed): boolean {
  const { capiCluster, target } = observed;
  if (!target?.flux.uninstallsOnFailure || target.kcm) return false;
  return isRestored(observed) || (capiCluster !== undefined && mayBeRunning(capiCluster));
}
