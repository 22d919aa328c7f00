import type { Api, KubeObject } from '../../test/support/api.ts';
import { computeNextStatus } from '../../test/support/flux-status.ts';
import { auditPolicies, clusterDeployments, helmReleases, namespaces } from '../../test/support/kinds.ts';
import { IN_FLIGHT, forEachConcurrently } from '../in-flight.ts';
import { buildClusterDeployment, buildDeploymentStatus } from './cluster-deployment.ts';
import type { Fleet } from './fleet.ts';
import { buildHelmRelease } from './helm-release.ts';

/** Mean sizes of the created objects in bytes of JSON, as the API server returns them, with managedFields. */
export interface SeedSizes {
  clusterDeployment: number;
  helmRelease: number;
}

const KCM = { fieldManager: 'manager' };

/**
 * Creates a fleet: namespace, policies, ClusterDeployments with a status, and HelmReleases that Flux has settled.
 * @param onCluster is called after each cluster
 * @param isInstalled false leaves the HelmReleases without a status
 * @param createTarget takes the place of the HelmReleases
 */
export async function seedFleet(
  api: Api,
  fleet: Fleet,
  signal: AbortSignal,
  onCluster: () => void,
  {
    isInstalled = true,
    createTarget,
  }: { isInstalled?: boolean; createTarget?: (name: string) => Promise<void> } = {},
): Promise<SeedSizes> {
  const { namespace, policies, clusters } = fleet;
  await api.create(namespaces(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  await forEachConcurrently(policies, IN_FLIGHT, async ({ name, policy }) => {
    await api.create(auditPolicies(namespace), {
      apiVersion: 'k0rdent.mirantis.com/v1beta1',
      kind: 'ClusterAuditPolicy',
      metadata: { name, namespace },
      spec: { policy },
    });
  });
  const now = new Date();
  const status = buildDeploymentStatus(now.toISOString().replace(/\.\d+Z$/, 'Z'));
  const bytes = { clusterDeployment: 0, helmRelease: 0 };
  await forEachConcurrently(clusters, IN_FLIGHT, async (cluster) => {
    signal.throwIfAborted();
    await api.create(clusterDeployments(namespace), buildClusterDeployment(namespace, cluster), {
      fieldManager: 'kubectl-client-side-apply',
    });
    const deployment = await api.patchStatus(clusterDeployments(namespace, cluster.name), status, KCM);
    if (createTarget) {
      await createTarget(cluster.name);
      onCluster();
      return;
    }
    const created = await api.create(helmReleases(namespace), buildHelmRelease(namespace, cluster), KCM);
    const release = isInstalled ? await settleRelease(api, created, now) : created;
    bytes.clusterDeployment += countJsonBytes(deployment);
    bytes.helmRelease += countJsonBytes(release);
    onCluster();
  });
  return {
    clusterDeployment: Math.round(bytes.clusterDeployment / clusters.length),
    helmRelease: Math.round(bytes.helmRelease / clusters.length),
  };
}

/** Writes the status that helm-controller sets after a successful rollout. */
async function settleRelease(api: Api, release: KubeObject, now: Date): Promise<KubeObject> {
  const { namespace = '', name } = release.metadata;
  const status = computeNextStatus(release, 'succeeded', now);
  return await api.patchStatus(helmReleases(namespace, name), status, { fieldManager: 'helm-controller' });
}

/** Writes the status of a completed rollout to the named HelmReleases of a fleet. */
export async function settleReleases(api: Api, fleet: Fleet, names: readonly string[]): Promise<void> {
  const now = new Date();
  await forEachConcurrently(names, IN_FLIGHT, async (name) => {
    await settleRelease(api, await api.get(helmReleases(fleet.namespace, name)), now);
  });
}

function countJsonBytes(object: KubeObject): number {
  return Buffer.byteLength(JSON.stringify(object));
}
