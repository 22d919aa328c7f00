import {
  CAPI_GROUP,
  FIELD_MANAGER,
  HELM_RELEASE_API_VERSION,
  K0RDENT_API_VERSION,
  POLICY_KEY,
  configMapName,
} from '../../../api/names.ts';
import type { AcceptedPolicy } from '../../../policy/content.ts';
import type { ClusterDeployment } from '../objects/cluster-deployment.ts';
import type { ObservedOwner, Owner, PolicyConfigMap } from '../objects/config-map.ts';
import type { HelmRelease, PolicyRef } from '../objects/helm-release.ts';
import type { PolicyRefOwner } from '../objects/managed-fields.ts';
import type { Observed } from '../types.ts';

/** Single facts about a cluster. The steps of the plan find them all in an `Assessment`. */

/** Reports whether KCM (1.10 or newer) delivers policies to the cluster: then the operator writes nothing there, not even a repair. */
export function isObserver({
  kcmPresent,
  helmRelease,
}: Pick<Observed, 'kcmPresent' | 'helmRelease'>): boolean {
  return kcmPresent && (helmRelease === undefined || helmRelease.managedByKcm);
}

/** Returns the policy that the deployment names, unless it is missing or invalid. */
export function getAcceptedPolicy({ policy }: Pick<Observed, 'policy'>): AcceptedPolicy | undefined {
  return policy?.content.accepted;
}

/** A reference of the form that k0rdent fixes. */
export type DeployedPolicyRef = PolicyRef & { hash: string };

/** Returns the reference to our ConfigMap in the values: the control plane runs the revision with its hash. */
export function findDeployedRef({
  deployment,
  helmRelease,
}: Pick<Observed, 'deployment' | 'helmRelease'>): DeployedPolicyRef | undefined {
  const ref = helmRelease?.policyRef;
  if (ref?.hash === undefined || !/^[0-9a-f]{8}$/.test(ref.hash)) return undefined;
  if (ref.name !== configMapName(deployment.name) || ref.key !== POLICY_KEY) return undefined;
  return { ...ref, hash: ref.hash };
}

/** Reports whether both the ConfigMap and the values have exactly the desired policy. */
export function isDelivered(
  observed: Pick<Observed, 'policy' | 'deployment' | 'helmRelease' | 'configMap'>,
): boolean {
  const desired = getAcceptedPolicy(observed);
  const { configMap } = observed;
  return (
    desired !== undefined &&
    configMap !== undefined &&
    findDeployedRef(observed)?.hash === desired.hash &&
    holdsExactly(configMap, desired.sha256)
  );
}

/** Names the target of the release; undefined if it stays in this cluster and namespace. */
export function findRemoteTarget({ deployment, helmRelease }: Observed): string | undefined {
  const { region } = deployment;
  return region === undefined ? helmRelease?.remoteTarget : `region "${region}" (status.region)`;
}

export type Ownership = 'ours' | 'adoptable' | 'foreign';

/**
 * Decides who owns a ConfigMap of our name (ADR 3). Label, uid and owner alone prove nothing, since everybody who may write ConfigMaps can
 * set or remove them. The ConfigMap is ours when
 * - the values that we wrote name it;
 * - it has our label, and the deployed or desired bytes;
 * - it has our label and the uid of the ClusterDeployment, and the values name it;
 * - it has our label and the uid or an owner of this cluster, and bytes that we have kept or that its rollout record names.
 *
 * It is adoptable when KCM made it and it has exactly the desired bytes.
 */
export function determineOwnership(configMap: PolicyConfigMap, observed: Observed): Ownership {
  const { helmRelease, deployment } = observed;
  const desired = getAcceptedPolicy(observed)?.sha256;
  const deployed = findDeployedRef(observed)?.hash;
  const { sha256 } = configMap;
  if (deployed !== undefined && helmRelease !== undefined && appliesPolicyRef(helmRelease)) return 'ours';
  const isReferenced = deployed !== undefined;
  const isDeployed = isReferenced && sha256?.startsWith(deployed) === true;
  const isDesired = sha256 !== undefined && sha256 === desired;
  if (configMap.labelled) {
    const hasDeploymentUid = configMap.deploymentUid === deployment.uid;
    // Objects that are created again have other uids, and the same names.
    const names = [deployment.name, chooseOwner(observed).name];
    const isOwned = configMap.owners.some((owner) => isPrimaryOwner(owner) && names.includes(owner.name));
    const isKnownContent =
      (hasDeploymentUid || isOwned) &&
      (hasStoredContent(configMap, observed) || hasRecordedContent(configMap));
    return isDesired || isDeployed || (hasDeploymentUid && isReferenced) || isKnownContent
      ? 'ours'
      : 'foreign';
  }
  const isCreatedByKcm = configMap.managedByKcm || isDeployed;
  return isCreatedByKcm && isDesired && holdsExactly(configMap, desired) ? 'adoptable' : 'foreign';
}

/** Reports whether a ConfigMap holds bytes that we have kept. Nobody repairs a released one, so there the annotation counts as well. */
function hasStoredContent(configMap: PolicyConfigMap, { storedRevisions }: Observed): boolean {
  const { annotatedSha256 = '', releasedAt, sha256 = '' } = configMap;
  return (
    storedRevisions.includes(sha256) ||
    (releasedAt !== undefined && storedRevisions.includes(annotatedSha256))
  );
}

/** Whether a ConfigMap is as a rollout has left it. Its ControllerRevision may be deleted, and nothing creates that again. */
function hasRecordedContent({ annotatedSha256, changes, sha256 }: PolicyConfigMap): boolean {
  return sha256 === annotatedSha256 && changes.some(({ hash }) => sha256?.startsWith(hash));
}

/** Reports whether a ConfigMap holds these bytes and nothing else. */
export function holdsExactly(configMap: PolicyConfigMap, sha256: string): boolean {
  return (
    configMap.sha256 === sha256 && configMap.extraKeys.length === 0 && configMap.extraBinaryKeys.length === 0
  );
}

/** Reports whether the values were not written since the ConfigMap was made ready for them: the HelmRelease is still the same version. */
export function isValuesWritePending({
  configMap,
  helmRelease,
}: Pick<Observed, 'configMap' | 'helmRelease'>): boolean {
  const before = configMap?.before;
  return (
    before !== undefined && before.uid === helmRelease?.uid && before.generation === helmRelease.generation
  );
}

/** Returns the object that must own the ConfigMap: the one that mounts it, so that both live equally long. */
export function chooseOwner({ capiCluster, deployment, helmRelease }: Observed): Owner {
  return capiCluster
    ? { apiVersion: capiCluster.apiVersion, kind: 'Cluster', name: capiCluster.name, uid: capiCluster.uid }
    : {
        apiVersion: HELM_RELEASE_API_VERSION,
        kind: 'HelmRelease',
        name: deployment.name,
        uid: helmRelease?.uid ?? '',
      };
}

/**
 * Returns the owner reference that keeps the ConfigMap while its HelmRelease is deleted and created again (ADR 3). The explicit
 * `controller: false` distinguishes it from a reference that KCM wrote: controller-runtime omits that field or sets it to true.
 */
export function buildSecondOwner({ name, uid }: ClusterDeployment): Owner & { controller: false } {
  return { apiVersion: K0RDENT_API_VERSION, kind: 'ClusterDeployment', name, uid, controller: false };
}

function isSecondOwner({ apiVersion, kind, raw }: ObservedOwner): boolean {
  return apiVersion === K0RDENT_API_VERSION && kind === 'ClusterDeployment' && raw.controller === false;
}

/** Returns the owners that another writer has added. The operator does not remove them. */
export function listForeignOwners(configMap: PolicyConfigMap): ObservedOwner[] {
  return configMap.owners.filter((owner) => !isPrimaryOwner(owner) && !isSecondOwner(owner));
}

/** Reports whether an owner is of a kind that mounts the policy: then it is our entry, also with an outdated uid. */
function isPrimaryOwner({ apiVersion, kind }: Owner): boolean {
  const [group] = apiVersion.split('/');
  return (
    (kind === 'HelmRelease' && group === 'helm.toolkit.fluxcd.io') ||
    (kind === 'Cluster' && group === CAPI_GROUP)
  );
}

/**
 * Reports whether everything but the data of our ConfigMap is up to date for this revision. The second owner may be missing, so that an
 * upgrade of the operator writes nothing.
 */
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
 * With a wrong name and the right uid, the garbage collector would delete the ConfigMap. Flags that we do not set could block the
 * deletion of the owner.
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

/** Reports whether our field manager owns keys of the reference by server-side apply: then we wrote it. */
export function appliesPolicyRef({ policyRefOwners }: HelmRelease): boolean {
  return policyRefOwners.some(({ manager, applies }) => manager === FIELD_MANAGER && applies);
}

/** Whether the hash in the values is the one that the operator wrote last, so that no other writer has replaced it. */
export function hasOwnHash(helmRelease: HelmRelease | undefined): boolean {
  if (helmRelease === undefined || !appliesPolicyRef(helmRelease)) return false;
  return listOtherManagers(helmRelease).every(({ keys }) => !keys.includes('hash'));
}

/** Returns the other managers that own keys of the reference. */
export function listOtherManagers(helmRelease: HelmRelease | undefined): PolicyRefOwner[] {
  return (helmRelease?.policyRefOwners ?? []).filter(({ manager }) => manager !== FIELD_MANAGER);
}

/** Returns the other managers that own keys which must change before the values name this hash: an unforced apply would be refused. */
export function listConflictingManagers(
  helmRelease: HelmRelease | undefined,
  hash: string,
): PolicyRefOwner[] {
  if (helmRelease?.policyRef === undefined) return [];
  const { policyRef, name } = helmRelease;
  const desired = { name: configMapName(name), key: POLICY_KEY, hash };
  const changing = (['name', 'key', 'hash'] as const).filter((key) => policyRef[key] !== desired[key]);
  return listOtherManagers(helmRelease).filter(({ keys }) => changing.some((key) => keys.includes(key)));
}
