import { configMapName, isObjectName } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import * as kinds from '../../../api/kinds.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { readCapiCluster } from '../../plan/objects/capi-cluster.ts';
import { readClusterDeployment, type ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import { readPolicyConfigMap } from '../../plan/objects/config-map.ts';
import { readHelmRelease } from '../../plan/objects/helm-release.ts';
import { hasInjectionLabel, readLabelledControlPlane } from '../../plan/objects/injection-target.ts';
import type { DeliveryTarget } from '../../plan/objects/target.ts';
import type { Store, StoreItem } from '../../../framework/runtime/store.ts';
import type { ClusterStore } from '../cluster-store.ts';

type Projector<T> = (raw: unknown) => T | undefined;

/** Refreshes the cached target, ConfigMap and policy of a ClusterDeployment from the API server, in case a watch is lagging. */
export async function refreshDependencies(
  client: KubeClient,
  cache: ClusterStore,
  { namespace, name, auditPolicy = '' }: ClusterDeployment,
  signal: AbortSignal,
): Promise<void> {
  const read = createReader(client, namespace, signal);
  await Promise.all([
    refreshTarget(client, cache, { namespace, name }, signal),
    read(kinds.CONFIG_MAPS, cache.configMaps, configMapName(name), (raw) => {
      const configMap = readPolicyConfigMap(raw);
      return configMap.labelled ? configMap : undefined;
    }),
    ...(isObjectName(auditPolicy)
      ? [read(kinds.CLUSTER_AUDIT_POLICIES, cache.policies, auditPolicy, (raw) => cache.readPolicy(raw))]
      : []),
  ]);
}

export function refreshTarget(
  client: KubeClient,
  cache: ClusterStore,
  { namespace, name }: Pick<DeliveryTarget, 'name' | 'namespace'>,
  signal: AbortSignal,
): Promise<void> {
  const read = createReader(client, namespace, signal);
  const { cluster, injection } = cache.targets.get(`${namespace}/${name}`) ?? {};
  if (injection)
    return read(kinds.KUBEADM_CONTROL_PLANES, cache.labelledControlPlanes, injection.controlPlane, (raw) =>
      hasInjectionLabel(raw) ? readLabelledControlPlane(raw) : undefined,
    );
  return cluster
    ? read(kinds.toCapiResource({ ...cluster, kind: 'Cluster' }), cache.clusters, name, readCapiCluster)
    : read(kinds.HELM_RELEASES, cache.helmReleases, name, readHelmRelease);
}

export function refreshDeployment(
  client: KubeClient,
  { deployments }: ClusterStore,
  { namespace, name }: ClusterDeployment,
  signal: AbortSignal,
): Promise<void> {
  const read = createReader(client, namespace, signal);
  return read(kinds.CLUSTER_DEPLOYMENTS, deployments, name, readClusterDeployment);
}

/** Returns a function that fetches one object from the namespace and updates the corresponding store. */
function createReader(client: KubeClient, namespace: string, signal: AbortSignal) {
  return async <T extends StoreItem>(
    kind: kinds.Resource,
    store: Store<T>,
    name: string,
    project: Projector<T>,
  ) => {
    const key = `${namespace}/${name}`;
    const before = store.get(key);
    // The operator's role does not allow `get` on Clusters.
    const [raw] =
      kind.kind === 'Cluster'
        ? await listAll(client, kind, { namespace, fieldSelector: `metadata.name=${name}` }, (each) => each, {
            signal,
          })
        : [await client.find(kind, { namespace, name }, { signal })];
    const item = raw === undefined ? undefined : project(raw);
    // If the watch updated the item during the read, keep the newer version. Otherwise trust the response, even an older one: etcd may have
    // been restored from a backup.
    if (store.get(key) !== before) {
      if (item) store.upsert(item);
    } else if (item) store.restore(item);
    else store.remove(key);
  };
}
