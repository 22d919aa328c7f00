import { configMapName, isObjectName } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import {
  CLUSTER_AUDIT_POLICIES,
  CLUSTER_DEPLOYMENTS,
  CONFIG_MAPS,
  HELM_RELEASES,
  type Resource,
} from '../../../api/kinds.ts';
import { readClusterDeployment, type ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import { readPolicyConfigMap } from '../../plan/objects/config-map.ts';
import { readHelmRelease } from '../../plan/objects/helm-release.ts';
import type { Store, StoreItem } from '../../../framework/runtime/store.ts';
import type { ClusterStore } from '../cluster-store.ts';

/** Reads everything that a ClusterDeployment refers to from the API server into the cache, because a watch may lag behind. */
export async function refreshDependencies(
  client: KubeClient,
  cache: ClusterStore,
  { namespace, name, auditPolicy = '' }: ClusterDeployment,
  signal: AbortSignal,
): Promise<void> {
  const read = <T extends StoreItem>(
    kind: Resource,
    store: Store<T>,
    object: string,
    project: (raw: unknown) => T | undefined,
  ): Promise<void> => readIntoStore(store, client, kind, { namespace, name: object }, project, signal);
  await Promise.all([
    read(HELM_RELEASES, cache.helmReleases, name, readHelmRelease),
    read(CONFIG_MAPS, cache.configMaps, configMapName(name), (raw) => {
      const configMap = readPolicyConfigMap(raw);
      return configMap.labelled ? configMap : undefined;
    }),
    ...(isObjectName(auditPolicy)
      ? [read(CLUSTER_AUDIT_POLICIES, cache.policies, auditPolicy, (raw) => cache.readPolicy(raw))]
      : []),
  ]);
}

/** Reads the ClusterDeployment itself into the cache. */
export function refreshDeployment(
  client: KubeClient,
  { deployments }: ClusterStore,
  { namespace, name }: ClusterDeployment,
  signal: AbortSignal,
): Promise<void> {
  return readIntoStore(
    deployments,
    client,
    CLUSTER_DEPLOYMENTS,
    { namespace, name },
    readClusterDeployment,
    signal,
  );
}

async function readIntoStore<T extends StoreItem>(
  store: Store<T>,
  client: KubeClient,
  kind: Resource,
  { namespace, name }: { namespace: string; name: string },
  project: (raw: unknown) => T | undefined,
  signal: AbortSignal,
): Promise<void> {
  const key = `${namespace}/${name}`;
  const before = store.get(key);
  const raw = await client.find(kind, { namespace, name }, { signal });
  const item = raw === undefined ? undefined : project(raw);
  // The watch may have delivered a newer version. Otherwise the answer counts, even if it is older: etcd may have been restored.
  if (store.get(key) !== before) {
    if (item) store.upsert(item);
  } else if (item) store.restore(item);
  else store.remove(key);
}
