import * as kinds from '../../api/kinds.ts';
import { FIELD_MANAGER, LABEL_MANAGED_BY } from '../../api/names.ts';
import { readClusterAuditReport } from '../plan/objects/audit-report.ts';
import { readCapiCluster } from '../plan/objects/capi-cluster.ts';
import { readClusterDeployment } from '../plan/objects/cluster-deployment.ts';
import { readPolicyConfigMap } from '../plan/objects/config-map.ts';
import { readHelmRelease } from '../plan/objects/helm-release.ts';
import { INJECTION_SELECTOR, readLabelledControlPlane } from '../plan/objects/injection-target.ts';
import { readStoredRevision } from '../plan/objects/revision.ts';
import type { Store, StoreItem } from '../../framework/runtime/store.ts';
import type { ClusterStore } from './cluster-store.ts';

/** The API versions of one kind, in order of preference. */
export type KindVersions = readonly [kinds.Resource, ...kinds.Resource[]];

type KindVisitor<R> = <T extends StoreItem>(
  versions: KindVersions,
  store: Store<T>,
  project: (raw: unknown) => T,
  labelSelector?: string,
  isMetadataOnly?: true,
) => R;

/** Calls `visit` for each kind that the cluster planner reads, and returns the results. */
export function mapPlannedKinds<R>(cache: ClusterStore, visit: KindVisitor<R>): R[] {
  const managedSelector = `${LABEL_MANAGED_BY}=${FIELD_MANAGER}`;
  return [
    visit([kinds.CLUSTER_DEPLOYMENTS], cache.deployments, readClusterDeployment),
    visit([kinds.CLUSTER_AUDIT_POLICIES], cache.policies, (raw) => cache.readPolicy(raw)),
    visit([kinds.HELM_RELEASES], cache.helmReleases, readHelmRelease),
    visit(kinds.CAPI_CLUSTER_VERSIONS, cache.clusters, readCapiCluster),
    visit([kinds.CONFIG_MAPS], cache.configMaps, readPolicyConfigMap, managedSelector),
    visit([kinds.CONTROLLER_REVISIONS], cache.revisions, readStoredRevision, managedSelector, true),
  ];
}

/** Calls `visit` for each kind that `observe` reads from the cache, and returns the results. */
export function mapObservedKinds<R>(cache: ClusterStore, visit: KindVisitor<R>): R[] {
  return [
    ...mapPlannedKinds(cache, visit),
    visit([kinds.CLUSTER_AUDIT_REPORTS], cache.reports, readClusterAuditReport),
    visit(
      [kinds.KUBEADM_CONTROL_PLANES],
      cache.labelledControlPlanes,
      readLabelledControlPlane,
      INJECTION_SELECTOR,
      true,
    ),
  ];
}

export const WATCHED_CRDS: readonly kinds.Resource[] = [
  kinds.CLUSTER_AUDIT_POLICIES,
  kinds.CLUSTER_AUDIT_REPORTS,
  kinds.CLUSTER_DEPLOYMENTS,
  kinds.MANAGEMENTS,
];
