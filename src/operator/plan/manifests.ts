import {
  ANNOTATION_BEFORE,
  ANNOTATION_BROKE,
  ANNOTATION_BROKE_AT,
  ANNOTATION_CANARY,
  ANNOTATION_CHANGES,
  ANNOTATION_DEPLOYMENT_UID,
  ANNOTATION_DONE,
  ANNOTATION_POLICY,
  ANNOTATION_REFUSED_BY,
  ANNOTATION_RELEASE,
  ANNOTATION_RELEASED_AT,
  ANNOTATION_REVERTED,
  ANNOTATION_SHA256,
  ANNOTATION_VERIFIED,
  ANNOTATION_WELL,
  FIELD_MANAGER,
  HELM_RELEASE_API_VERSION,
  LABEL_HASH,
  LABEL_MANAGED_BY,
  POLICY_KEY,
  configMapName,
  revisionName,
} from '../../api/names.ts';
import type { ClusterDeployment } from './objects/cluster-deployment.ts';
import { listForeignOwners, buildSecondOwner } from './state/deployed-state.ts';
import { formatRolloutEntries } from './objects/changes.ts';
import { HEALTH_VALUES, type ObservedOwner, type Owner, type PolicyConfigMap } from './objects/config-map.ts';
import type { HelmRelease } from './objects/helm-release.ts';
import type { ObjectMeta } from './objects/object-meta.ts';
import type { Canary, Halt, StoredRevision } from './objects/revision.ts';
import type { ConfigMapWrite, RecordWrite } from './types.ts';

/** The bodies of all writes, as plain JSON. Objects from files have no uid, and the fields that need one are left out. */

/** The desired state of our ConfigMap, with its bytes. */
export interface DesiredConfigMap extends Omit<ConfigMapWrite, 'content'> {
  yaml: string;
  /** The digest of `yaml`. */
  sha256: string;
}

/** Makes the ConfigMap of a deployment. `data.policy` has exactly the bytes that KCM writes. */
export function buildConfigMap(deployment: ClusterDeployment, desired: DesiredConfigMap): object {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      name: configMapName(deployment.name),
      namespace: deployment.namespace,
      ...buildMetadata(deployment, desired),
    },
    data: { [POLICY_KEY]: desired.yaml },
  };
}

/**
 * Makes a merge patch that corrects our ConfigMap, for exactly the version that was read. Labels and annotations of others stay. Other keys
 * of the data are removed, since the control plane may mount them all.
 */
export function buildConfigMapPatch(
  configMap: PolicyConfigMap,
  deployment: ClusterDeployment,
  desired: DesiredConfigMap,
): object {
  const { sha256, yaml, owner } = desired;
  const { annotations, labels } = buildMetadata(deployment, desired);
  return {
    metadata: {
      resourceVersion: configMap.resourceVersion,
      labels,
      annotations: {
        [ANNOTATION_RELEASED_AT]: null,
        [ANNOTATION_REVERTED]: null,
        // A new change begins.
        ...(desired.stateBefore === undefined ? {} : { [ANNOTATION_REFUSED_BY]: null }),
        ...clearOldRecord(configMap, desired),
        ...annotations,
      },
      ownerReferences: buildOwnerReferences(deployment, owner, listForeignOwners(configMap)),
    },
    ...(configMap.sha256 === sha256 && configMap.extraKeys.length === 0
      ? {}
      : { data: { ...toNullEntries(configMap.extraKeys), [POLICY_KEY]: yaml } }),
    ...(configMap.extraBinaryKeys.length > 0 ? { binaryData: null } : {}),
  };
}

/**
 * Makes a JSON patch that removes everything of others as well, for a ConfigMap that they have made too large. Only KCM's owner
 * reference to the ClusterDeployment stays.
 */
export function buildConfigMapReset(
  configMap: PolicyConfigMap,
  deployment: ClusterDeployment,
  desired: DesiredConfigMap,
): object[] {
  const { resourceVersion, extraBinaryKeys } = configMap;
  const retainedOwners = listForeignOwners(configMap).filter(({ uid }) => uid === deployment.uid);
  return [
    { op: 'replace', path: '/metadata/resourceVersion', value: resourceVersion },
    ...Object.entries(buildMetadata(deployment, desired, retainedOwners)).map(([key, value]) => ({
      op: 'add',
      path: `/metadata/${key}`,
      value,
    })),
    { op: 'add', path: '/data', value: { [POLICY_KEY]: desired.yaml } },
    ...(extraBinaryKeys.length > 0 ? [{ op: 'remove', path: '/binaryData' }] : []),
  ];
}

/** Restores our label on the version that was read, and changes nothing else. */
export function buildLabelPatch({ uid, resourceVersion }: PolicyConfigMap): object {
  return { metadata: { uid, resourceVersion, labels: { [LABEL_MANAGED_BY]: FIELD_MANAGER } } };
}

/** Removes all finalizers of a ConfigMap that is being replaced. The uid protects the new one. */
export function buildFinalizerRemoval({ uid }: PolicyConfigMap): object {
  return { metadata: { uid, finalizers: null } };
}

function buildMetadata(
  deployment: ClusterDeployment,
  desired: DesiredConfigMap,
  retainedOwners: ObservedOwner[] = [],
) {
  const { sha256, owner, policy, delivered } = desired;
  return {
    labels: { [LABEL_MANAGED_BY]: FIELD_MANAGER },
    annotations: {
      ...(deployment.uid ? { [ANNOTATION_DEPLOYMENT_UID]: deployment.uid } : {}),
      ...(policy === undefined ? {} : { [ANNOTATION_POLICY]: policy }),
      ...formatReverts(desired),
      ...formatRecord(desired),
      [ANNOTATION_SHA256]: delivered ?? sha256,
    },
    ...(owner.uid ? { ownerReferences: buildOwnerReferences(deployment, owner, retainedOwners) } : {}),
  };
}

/** A Cluster gets no second owner beside it, because `clusterctl move` follows owner references and does not move ClusterDeployments. */
function buildOwnerReferences(
  deployment: ClusterDeployment,
  owner: Owner,
  foreign: ObservedOwner[],
): object[] {
  const needsSecondOwner =
    owner.kind === 'HelmRelease' &&
    deployment.uid !== '' &&
    foreign.every(({ uid }) => uid !== deployment.uid);
  return [
    ...foreign.map(({ raw }) => raw),
    owner,
    ...(needsSecondOwner ? [buildSecondOwner(deployment)] : []),
  ];
}

function formatReverts({ reverts }: RecordWrite): Record<string, string> {
  return reverts ? { [ANNOTATION_REVERTED]: `${reverts.helmReleaseUid}/${reverts.count}` } : {};
}

function toNullEntries(keys: readonly string[]): Record<string, null> {
  return Object.fromEntries(keys.map((key) => [key, null]));
}

/** Returns the annotations of a rollout record. A finished rollout is also written as version 0.1.0 reads it. */
function formatRecord(record: RecordWrite): Record<string, string> {
  const { before, changes, isVerified, release, stateBefore } = record;
  const [last] = changes;
  if (last === undefined) return {};
  return {
    [ANNOTATION_CHANGES]: formatRolloutEntries(changes),
    ...(last.state === 'done' && {
      [ANNOTATION_DONE]: `${last.hash}/${new Date(last.sinceMs).toISOString()}`,
    }),
    ...(isVerified && { [ANNOTATION_VERIFIED]: last.hash }),
    ...(stateBefore && { [ANNOTATION_WELL]: HEALTH_VALUES[stateBefore] }),
    ...(before && { [ANNOTATION_BEFORE]: `${before.uid}/${before.generation}` }),
    ...(before &&
      release && {
        [ANNOTATION_RELEASE]: `${before.generation}/${release.version}/${release.digest}${release.wasFailing ? '/failing' : ''}`,
      }),
  };
}

/**
 * Removes the annotations of an earlier record, unless the new record writes them again. A rollout that an older operator began has no
 * release. Its verification is tied to the generation alone, so that it expires when that operator writes the values again.
 */
function clearOldRecord(
  { before, release }: PolicyConfigMap,
  { isVerified }: RecordWrite,
): Record<string, string | null> {
  const generation = isVerified ? String(before?.generation ?? 0) : null;
  return {
    ...toNullEntries([ANNOTATION_DONE, ANNOTATION_VERIFIED]),
    ...(release ? {} : { [ANNOTATION_RELEASE]: generation }),
  };
}

/** Writes the rollout record into exactly the version of the ConfigMap that was read. */
export function buildRecordPatch(configMap: PolicyConfigMap, record: RecordWrite): object {
  return buildAnnotationPatch(configMap, {
    ...clearOldRecord(configMap, record),
    ...formatReverts(record),
    ...formatRecord(record),
  });
}

/**
 * Marks a ConfigMap that the values no longer name, in exactly the version that was read. From now on only our label and the uid of the
 * deployment show that it is ours, so they are written again.
 */
export function buildReleasedPatch(
  configMap: PolicyConfigMap,
  deployment: ClusterDeployment,
  { releasedAt, ...record }: RecordWrite & { releasedAt: string },
): object {
  return {
    metadata: {
      resourceVersion: configMap.resourceVersion,
      labels: { [LABEL_MANAGED_BY]: FIELD_MANAGER },
      annotations: {
        [ANNOTATION_DEPLOYMENT_UID]: deployment.uid,
        [ANNOTATION_RELEASED_AT]: releasedAt,
        ...clearOldRecord(configMap, record),
        ...formatRecord(record),
      },
    },
  };
}

/** Changes annotations of exactly the version that was read. */
export function buildAnnotationPatch(
  { resourceVersion, uid }: ObjectMeta,
  annotations: Record<string, string | null>,
): object {
  return { metadata: { uid, resourceVersion, annotations } };
}

/** Version 0.1.0 ignores a longer annotation, so a downgrade would end the halt. */
const MAX_HALT_LENGTH = 256;

/** Records on a kept revision that it has broken a cluster or, without a halt, when the halt ended. */
export function buildHaltPatch(revision: StoredRevision, halt?: Required<Halt>, endedMs?: number): object {
  const text = ({ cluster, error }: Halt) => JSON.stringify({ [cluster]: error });
  const truncated = halt && {
    ...halt,
    error: halt.error.slice(0, MAX_HALT_LENGTH - text({ ...halt, error: '' }).length),
  };
  const atMs = halt?.sinceMs ?? endedMs;
  return buildAnnotationPatch(revision, {
    [ANNOTATION_BROKE]: truncated ? text(truncated) : null,
    [ANNOTATION_BROKE_AT]: atMs === undefined ? null : new Date(atMs).toISOString(),
  });
}

/** Names the canary on a kept revision, or removes the name. */
export function buildCanaryPatch(revision: StoredRevision, canary?: Canary): object {
  const text = canary && [canary.key, canary.uid, canary.kind].filter(Boolean).join('/');
  return buildAnnotationPatch(revision, { [ANNOTATION_CANARY]: text ?? null });
}

/**
 * Makes the server-side apply of the reference, with our three keys only. Because of the uid, the API server answers 409 instead of
 * creating a deleted release. A resourceVersion limits the apply to the version that was read.
 */
export function buildPolicyRefApply(
  helmRelease: HelmRelease,
  hash: string,
  resourceVersion?: string,
): object {
  const { metadata, ...identity } = identifyHelmRelease(helmRelease);
  return {
    ...identity,
    metadata: { ...metadata, ...(resourceVersion === undefined ? {} : { resourceVersion }) },
    spec: {
      values: { audit: { policyRef: { name: configMapName(helmRelease.name), key: POLICY_KEY, hash } } },
    },
  };
}

/** Makes the server-side apply that gives up our keys: it names none. */
export function buildEmptyApply(helmRelease: HelmRelease): object {
  return identifyHelmRelease(helmRelease);
}

function identifyHelmRelease({ name, namespace, uid }: HelmRelease) {
  return {
    apiVersion: HELM_RELEASE_API_VERSION,
    kind: 'HelmRelease',
    metadata: { name, namespace, ...(uid ? { uid } : {}) },
  };
}

/** Makes the JSON patch that removes a reference of another manager, from exactly the version that was read. */
export function buildPolicyRefRemoval({ uid, resourceVersion }: HelmRelease): object[] {
  return [
    { op: 'test', path: '/metadata/uid', value: uid },
    { op: 'test', path: '/metadata/resourceVersion', value: resourceVersion },
    { op: 'remove', path: '/spec/values/audit/policyRef' },
  ];
}

/** Makes the second copy of a policy. It has no owner, so it outlives every ConfigMap that uses it. */
export function buildRevision(namespace: string, sha256: string, yaml: string): object {
  return {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: {
      name: revisionName(sha256),
      namespace,
      labels: { [LABEL_MANAGED_BY]: FIELD_MANAGER, [LABEL_HASH]: sha256.slice(0, 8) },
    },
    data: { [POLICY_KEY]: yaml },
    revision: 1,
  };
}
