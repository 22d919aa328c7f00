import { isDeepStrictEqual } from 'node:util';
import { parseConfigMapName } from '../../api/names.ts';
import type { ClusterAuditPolicy } from '../plan/objects/audit-policy.ts';
import type { ClusterDeployment } from '../plan/objects/cluster-deployment.ts';
import type { PolicyConfigMap } from '../plan/objects/config-map.ts';
import type { WorkQueue } from '../../framework/runtime/workqueue.ts';
import type { ClusterStore } from './cluster-store.ts';
import { enqueueRevisions } from './revisions/enqueue.ts';

export interface Queues {
  clusters: WorkQueue;
  /** Namespaces. */
  revisions: WorkQueue;
}

/**
 * Enqueues the keys that a change concerns. The controllers then decide from the cache alone.
 * @param isOwnRetryWrite whether a failed attempt of this operator left a cluster's ConfigMap as it is
 */
export function enqueueOnChange(
  cache: ClusterStore,
  { clusters, revisions }: Queues,
  isOwnRetryWrite: (cluster: string, configMap: PolicyConfigMap | undefined) => boolean,
  until: AbortSignal,
): void {
  cache.deployments.follow(({ key, before, after }) => {
    // The operator's own condition must not wake it again. A refused write whose message changes each time would loop.
    const isOwnCondition = before !== undefined && after !== undefined && cache.hasExpectedCondition(after);
    if (!(isOwnCondition && differsOnlyInCondition(before, after))) clusters.add(key);
  }, until);
  cache.helmReleases.follow(({ key }) => {
    if (cache.deployments.get(key)) clusters.add(key);
  }, until);
  cache.configMaps.follow(({ key, after }) => {
    const cluster = parseConfigMapName(key);
    if (cluster !== undefined && !isOwnRetryWrite(cluster, after)) clusters.add(cluster);
  }, until);
  cache.clusters.follow(({ before, after }) => {
    for (const item of [before, after]) if (item?.deploymentKey) clusters.add(item.deploymentKey);
  }, until);
  cache.policies.follow(({ key, before, after }) => {
    if (isEquivalentPolicy(before, after)) return;
    for (const deployment of cache.deployments.byIndex('policy', key)) clusters.add(deployment.key);
  }, until);
  cache.revisions.follow(({ before, after }) => {
    const revision = before ?? after;
    if (revision === undefined || (before !== undefined && after !== undefined)) return;
    const hash = revision.sha256.slice(0, 8);
    for (const { key, policyRef } of cache.helmReleases.byIndex('namespace', revision.namespace)) {
      // A deleted revision is stored again if values reference it. A new one may be what a cluster without a reference still runs.
      const isAffected =
        after === undefined ? policyRef?.hash === hash : !policyRef && desiresOtherRevision(cache, key, hash);
      if (isAffected) clusters.add(key);
    }
  }, until);
  enqueueRevisions(cache, revisions, until);
  // The CRDs decide how a kind is written, and whether KCM writes it, too.
  cache.crds.follow(() => {
    for (const key of cache.deployments.keys()) clusters.add(key);
  }, until);
}

function desiresOtherRevision(cache: ClusterStore, key: string, hash: string): boolean {
  const { auditPolicy, namespace = '' } = cache.deployments.get(key) ?? {};
  return (
    auditPolicy !== undefined &&
    cache.policies.get(`${namespace}/${auditPolicy}`)?.content.accepted?.hash !== hash
  );
}

/** Reports whether two versions of a deployment differ only in the operator's condition, as far as plans read them. */
function differsOnlyInCondition(before: ClusterDeployment, after: ClusterDeployment): boolean {
  const pickFields = (deployment: ClusterDeployment) => ({
    ...deployment,
    resourceVersion: '',
    condition: undefined,
    conditionIndex: 0,
    conditionCount: 0,
  });
  return isDeepStrictEqual(pickFields(before), pickFields(after));
}

/** Reports whether two versions of a policy are the same for its clusters. Mostly only the status differs. */
export function isEquivalentPolicy(before?: ClusterAuditPolicy, after?: ClusterAuditPolicy): boolean {
  if (before === undefined || after === undefined) return false;
  const pickFields = ({
    uid,
    content,
    deleting,
    paused,
    propagation,
    requestedAt,
    changeNow,
    soakMs,
  }: ClusterAuditPolicy) =>
    [uid, content, deleting, paused, propagation, requestedAt, changeNow, soakMs] as const;
  const previous = pickFields(before);
  return pickFields(after).every((fact, index) => fact === previous[index]);
}

/** KCM makes several writes for one change; one report covers them. */
export const REPORT_DEBOUNCE_MS = 1_000;

/** Enqueues the reports that a change concerns. Without KCM only existing reports matter. */
export function enqueueReports(cache: ClusterStore, reports: WorkQueue, until: AbortSignal): void {
  const add = (key: string): void => {
    if (cache.kcmPresent || cache.reports.get(key)) reports.addAfter(key, REPORT_DEBOUNCE_MS);
  };
  cache.deployments.follow(({ key }) => add(key), until);
  cache.helmReleases.follow(({ key }) => add(key), until);
  cache.reports.follow(({ key }) => add(key), until);
  cache.clusters.follow(({ before, after }) => {
    for (const item of [before, after]) if (item?.deploymentKey) add(item.deploymentKey);
  }, until);
  cache.configMaps.follow(({ key }) => {
    const cluster = parseConfigMapName(key);
    if (cluster !== undefined) add(cluster);
  }, until);
  cache.policies.follow(({ key }) => {
    for (const deployment of cache.deployments.byIndex('policy', key)) add(deployment.key);
  }, until);
  cache.crds.follow(() => {
    for (const key of cache.deployments.keys()) add(key);
  }, until);
}
