import { CAPI_CLUSTER_VERSIONS, KUBEADM_CONTROL_PLANES, type Resource } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { readCapiCluster, type CapiCluster } from '../../../operator/plan/objects/capi-cluster.ts';
import {
  hasInjectionLabel,
  readLabelledControlPlane,
  type LabelledControlPlane,
} from '../../../operator/plan/objects/injection-target.ts';

/** The objects of Cluster API that several checks read, by key. A map is undefined if its kind cannot be listed. */
export interface ClusterApiObjects {
  clusters: ReadonlyMap<string, CapiCluster> | undefined;
  /** The control planes that have the injection label, or an injected policy. */
  controlPlanes: ReadonlyMap<string, LabelledControlPlane> | undefined;
  /** False if the API server does not have the version that injection uses. Control planes may still exist in another version. */
  areControlPlanesServed: boolean;
}

/** @param namespaces an empty list means all namespaces */
export async function readClusterApi(
  client: KubeClient,
  namespaces: readonly string[],
): Promise<ClusterApiObjects> {
  const scopes = namespaces.length === 0 ? [undefined] : namespaces;
  const unserved = new Set<Resource>();
  const list = async <T extends { key: string }>(
    [kind, ...older]: readonly Resource[],
    project: (raw: unknown) => T | undefined,
    isMetadataOnly?: true,
  ): Promise<Map<string, T> | undefined> => {
    if (kind === undefined) return new Map();
    try {
      const lists = await Promise.all(
        scopes.map((namespace) => listAll(client, kind, { namespace, isMetadataOnly }, project)),
      );
      return new Map(lists.flat().flatMap((item) => (item ? [[item.key, item]] : [])));
    } catch (error) {
      if (isKubeError(error, 'NotFound')) {
        unserved.add(kind);
        return list(older, project, isMetadataOnly);
      }
      if (isKubeError(error, 'Forbidden')) return undefined;
      // The provider's conversion webhook may be down.
      if (kind === KUBEADM_CONTROL_PLANES && isKubeError(error)) return undefined;
      throw error;
    }
  };
  return {
    clusters: await list(CAPI_CLUSTER_VERSIONS, readCapiCluster),
    controlPlanes: await list([KUBEADM_CONTROL_PLANES], readIfInjected, true),
    areControlPlanesServed: !unserved.has(KUBEADM_CONTROL_PLANES),
  };
}

function readIfInjected(raw: unknown): LabelledControlPlane | undefined {
  const controlPlane = readLabelledControlPlane(raw);
  return hasInjectionLabel(raw) || controlPlane.hash ? controlPlane : undefined;
}

/** Reports whether the Cluster with this key uses injection. Returns undefined if the user may not see that. */
export function usesInjection(
  { clusters, controlPlanes }: ClusterApiObjects,
  key: string,
): boolean | undefined {
  if (clusters === undefined) return undefined;
  const { controlPlane, namespace = '' } = clusters.get(key) ?? {};
  return (
    controlPlane?.kind === KUBEADM_CONTROL_PLANES.kind &&
    controlPlanes?.has(`${namespace}/${controlPlane.name}`)
  );
}
