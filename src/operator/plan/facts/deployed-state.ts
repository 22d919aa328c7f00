import {
  CAPI_GROUP,
  configMapName,
  FIELD_MANAGER,
  HELM_RELEASE_API_VERSION,
  K0RDENT_API_VERSION,
  POLICY_KEY,
} from '../../../api/names.ts';
import type { AcceptedPolicy } from '../../../policy/content.ts';
import type { ClusterAuditPolicy } from '../objects/audit-policy.ts';
import { NO_POLICY } from '../objects/changes.ts';
import type { ClusterDeployment } from '../objects/cluster-deployment.ts';
import type { ObservedOwner, Owner, PolicyConfigMap } from '../objects/config-map.ts';
import type { PolicyRefOwner } from '../objects/managed-fields.ts';
import type { DeliveryTarget, PolicyRef } from '../objects/target.ts';
import type { ConfigMapContent, Observed } from '../types.ts';
import { isLabelledFor } from './takeover.ts';

/** Helpers that derive the state of the ConfigMap and the Helm values. The planner reads the results from `ClusterFacts`. */

type ModeInput = Pick<Observed, 'deployment' | 'kcmPresent' | 'target'>;

export function isManagedByKcm({ kcmPresent, target }: ModeInput): boolean {
  return kcmPresent && (target === undefined || target.flux.managedByKcm);
}

/** Reports whether KCM (1.10 or newer) alone delivers this cluster's policy. If so, the operator only observes and does not repair drift. */
export function isObserver(observed: ModeInput): boolean {
  return isManagedByKcm(observed) && observed.deployment.assignment === undefined;
}

/** Reports whether the operator sets `spec.auditPolicy`, and KCM then delivers that policy (ADR 17). */
export function rollsOutThroughKcm(observed: ModeInput): boolean {
  return isManagedByKcm(observed) && observed.deployment.assignment !== undefined;
}

/** Reports whether the target can receive this hash, or `none`. */
export function canDeliver({ assignable }: Pick<Observed, 'assignable'>, hash: string): boolean {
  return assignable === undefined || findPolicyName(assignable, hash) !== undefined;
}

export function findPolicyName(policies: readonly ClusterAuditPolicy[], hash: string): string | undefined {
  return policies.find(({ content, deleting }) => content.accepted?.hash === hash && !deleting)?.name;
}

export function getAcceptedPolicy({ policy }: Pick<Observed, 'policy'>): AcceptedPolicy | undefined {
  return policy?.content.accepted;
}

/** A policy reference in the format that k0rdent defines. */
export type DeployedPolicyRef = PolicyRef & { hash: string };

/** Returns the policy reference from the Helm values, if it points to the operator's ConfigMap and has a well-formed hash. */
export function findDeployedRef({
  deployment,
  target,
}: Pick<Observed, 'deployment' | 'target'>): DeployedPolicyRef | undefined {
  const ref = target?.policyRef;
  if (ref?.hash === undefined || !/^[0-9a-f]{8}$/.test(ref.hash)) return undefined;
  if (ref.name !== configMapName(deployment.name) || ref.key !== POLICY_KEY) return undefined;
  return { ...ref, hash: ref.hash };
}

export function isDelivered(
  observed: Pick<Observed, 'policy' | 'deployment' | 'target' | 'configMap'>,
): boolean {
  const desired = getAcceptedPolicy(observed);
  const { configMap } = observed;
  return (
    desired !== undefined &&
    configMap !== undefined &&
    findDeployedRef(observed)?.hash === desired.hash &&
    hasExactContent(configMap, desired.sha256)
  );
}

export function findRemoteTarget({ deployment, target }: Observed): string | undefined {
  const { region } = deployment;
  return region === undefined ? target?.flux.remoteTarget : `region "${region}" (status.region)`;
}

export type Ownership = 'ours' | 'adoptable' | 'foreign';

/**
 * Determines who owns the ConfigMap with our name (ADR 3). The label, uid and owner references prove nothing by themselves, because anyone
 * who can write ConfigMaps can change them. The ConfigMap is ours if any of these is true:
 * - The values that we wrote reference it.
 * - It has our label and the deployed or desired content.
 * - It has our label and the ClusterDeployment's uid, and the values reference it.
 * - It has our label, this cluster's uid or owner reference, and content that we have stored or that its rollout record lists. Velero's
 *   label counts instead of the uid and the owner, because a restore loses both.
 *
 * It is adoptable if KCM created it and it has exactly the desired content.
 */
export function determineOwnership(configMap: PolicyConfigMap, observed: Observed): Ownership {
  const { target, deployment } = observed;
  const desired = getAcceptedPolicy(observed)?.sha256;
  const deployed = findDeployedRef(observed)?.hash;
  const { sha256 } = configMap;
  if (deployed !== undefined && target !== undefined && appliesPolicyRef(target)) return 'ours';
  const isReferenced = deployed !== undefined;
  const isDeployed = isReferenced && sha256?.startsWith(deployed) === true;
  const isDesired = sha256 !== undefined && sha256 === desired;
  if (configMap.labelled) {
    const hasDeploymentUid = configMap.deploymentUid === deployment.uid;
    // Owners are matched by name, because recreated objects have new uids.
    const names = [deployment.name, chooseOwner(observed).name];
    const isOwned = configMap.owners.some((owner) => isPrimaryOwner(owner) && names.includes(owner.name));
    const isKnownContent =
      (hasDeploymentUid || isOwned || configMap.hasRestoreLabel === true) &&
      (hasStoredContent(configMap, observed) || hasRecordedContent(configMap));
    return isDesired || isDeployed || (hasDeploymentUid && isReferenced) || isKnownContent
      ? 'ours'
      : 'foreign';
  }
  const isCreatedByKcm = configMap.managedByKcm || isDeployed;
  return isCreatedByKcm && isDesired && hasExactContent(configMap, desired) ? 'adoptable' : 'foreign';
}

/** Reports whether the content matches a stored revision. A ConfigMap awaiting deletion is never repaired, so check its annotation too. */
function hasStoredContent(configMap: PolicyConfigMap, { storedRevisions }: Observed): boolean {
  const { annotatedSha256 = '', releasedAt, sha256 = '' } = configMap;
  return (
    storedRevisions.includes(sha256) ||
    (releasedAt !== undefined && storedRevisions.includes(annotatedSha256))
  );
}

/**
 * Reports whether the content matches the rollout record. This is needed because a deleted ControllerRevision is never recreated. After a
 * repair, the annotation can still name another revision. If the policy was removed before it ever reached the values, the rollout record has only
 * that removal.
 */
function hasRecordedContent({ annotatedSha256, changes, releasedAt, sha256 }: PolicyConfigMap): boolean {
  if (changes.some(({ hash }) => sha256?.startsWith(hash))) return true;
  return sha256 === annotatedSha256 && releasedAt !== undefined && changes.length > 0;
}

/** Reports whether a ConfigMap contains the policy with this digest and no other keys. */
export function hasExactContent(configMap: PolicyConfigMap, sha256: string): boolean {
  return (
    configMap.sha256 === sha256 && configMap.extraKeys.length === 0 && configMap.extraBinaryKeys.length === 0
  );
}

/** Reports whether the ConfigMap was updated but the Helm values were not, meaning that the HelmRelease has not changed since. */
export function isValuesWritePending({ configMap, target }: Pick<Observed, 'configMap' | 'target'>): boolean {
  const before = configMap?.before;
  return before !== undefined && before.uid === target?.uid && before.generation === target.generation;
}

/** Returns the object that mounts the ConfigMap. That object must own the ConfigMap, so that both have the same lifetime. */
export function chooseOwner({ capiCluster, deployment, target }: Observed): Owner {
  // A Cluster that was found by its name may be another cluster, whose deletion must not take the ConfigMap along.
  return capiCluster && isLabelledFor(capiCluster, deployment.key)
    ? { apiVersion: capiCluster.apiVersion, kind: 'Cluster', name: capiCluster.name, uid: capiCluster.uid }
    : {
        apiVersion: HELM_RELEASE_API_VERSION,
        kind: 'HelmRelease',
        name: deployment.name,
        uid: target?.uid ?? '',
      };
}

/**
 * Returns the owner reference that protects the ConfigMap while its HelmRelease is recreated (ADR 3). The explicit `controller: false`
 * distinguishes it from a reference written by KCM, because controller-runtime either omits that field or sets it to true.
 */
export function buildSecondOwner({ name, uid }: ClusterDeployment): Owner & { controller: false } {
  return { apiVersion: K0RDENT_API_VERSION, kind: 'ClusterDeployment', name, uid, controller: false };
}

export function isSecondOwner({ apiVersion, kind, raw }: ObservedOwner): boolean {
  return apiVersion === K0RDENT_API_VERSION && kind === 'ClusterDeployment' && raw.controller === false;
}

/** Returns the owner references that other writers have added. The operator preserves them. */
export function listOtherOwners(configMap: PolicyConfigMap): ObservedOwner[] {
  return configMap.owners.filter((owner) => !isPrimaryOwner(owner) && !isSecondOwner(owner));
}

/** A HelmRelease or Cluster owner reference is always treated as ours, even if its uid is stale. */
function isPrimaryOwner({ apiVersion, kind }: Owner): boolean {
  const [group] = apiVersion.split('/');
  return (
    (kind === 'HelmRelease' && group === 'helm.toolkit.fluxcd.io') ||
    (kind === 'Cluster' && group === CAPI_GROUP)
  );
}

/** The second owner reference is optional here, so that upgrading the operator does not cause any writes. */
export function hasDesiredMetadata(observed: Observed, sha256: string): boolean {
  const { configMap, deployment } = observed;
  if (configMap === undefined) return false;
  const owners = configMap.owners.filter(isPrimaryOwner);
  const owner = chooseOwner(observed);
  return (
    configMap.labelled &&
    configMap.deploymentUid === deployment.uid &&
    configMap.annotatedSha256 === sha256 &&
    configMap.policy === deployment.auditPolicy &&
    configMap.releasedAt === undefined &&
    owners.length === 1 &&
    matchesOwner(owners[0], owner) &&
    (owner.kind === 'HelmRelease' || !configMap.owners.some(isSecondOwner))
  );
}

/**
 * The garbage collector would delete the ConfigMap if the owner reference had the right uid but the wrong name. The operator never sets
 * `controller` or `blockOwnerDeletion`, which could block the deletion of the owner.
 */
function matchesOwner(found: ObservedOwner | undefined, { apiVersion, kind, name, uid }: Owner): boolean {
  return (
    found?.uid === uid &&
    found.name === name &&
    found.kind === kind &&
    found.apiVersion === apiVersion &&
    found.raw.controller !== true &&
    found.raw.blockOwnerDeletion !== true
  );
}

/** Reports whether the operator wrote the reference, as shown by its server-side apply entry in managedFields. */
export function appliesPolicyRef({ policyRefOwners }: DeliveryTarget): boolean {
  return policyRefOwners.some(({ manager, applies }) => manager === FIELD_MANAGER && applies);
}

/** Reports whether the hash in the values is still the hash that the operator last wrote. */
export function hasOwnHash(target: DeliveryTarget | undefined): boolean {
  if (target === undefined || !appliesPolicyRef(target)) return false;
  return listOtherManagers(target).every(({ keys }) => !keys.includes('hash'));
}

export function listOtherManagers(target: DeliveryTarget | undefined): PolicyRefOwner[] {
  return (target?.policyRefOwners ?? []).filter(({ manager }) => manager !== FIELD_MANAGER);
}

/** Returns the field managers that would conflict with a non-forced server-side apply of this hash. */
export function listConflictingManagers(target: DeliveryTarget | undefined, hash: string): PolicyRefOwner[] {
  if (target?.policyRef === undefined) return [];
  const { policyRef, name } = target;
  const desired = { name: configMapName(name), key: POLICY_KEY, hash };
  const changing = (['name', 'key', 'hash'] as const).filter((key) => policyRef[key] !== desired[key]);
  return listOtherManagers(target).filter(({ keys }) => changing.some((key) => keys.includes(key)));
}

/** Returns the hash that a cluster should run, or `none`. Returns undefined while the policy is missing or invalid. */
export function getDesiredHash(observed: Pick<Observed, 'deployment' | 'policy'>): string | undefined {
  return observed.deployment.auditPolicy === undefined ? NO_POLICY : getAcceptedPolicy(observed)?.hash;
}

/** Resolves a short hash to its content, using the desired policy or a stored revision. */
export function findContent(
  hash: string,
  { desired, storedRevisions }: { desired: AcceptedPolicy | undefined; storedRevisions: readonly string[] },
): ConfigMapContent | undefined {
  const stored = storedRevisions.find((sha256) => sha256.startsWith(hash));
  if (desired?.hash === hash && (stored === undefined || stored === desired.sha256)) {
    return { sha256: desired.sha256, yaml: desired.yaml };
  }
  return stored === undefined ? undefined : { sha256: stored, fromRevision: true };
}
