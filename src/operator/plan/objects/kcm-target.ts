import { at, getList, getNumber, getShortString, getString } from '../../../api/json.ts';
import { FIELD_MANAGER, POLICY_KEY, configMapName } from '../../../api/names.ts';
import type { AcceptedPolicy } from '../../../policy/content.ts';
import { KCM_TERMS } from './target-terms.ts';
import type { DeliveryTarget } from './target.ts';

/** The state of `spec.auditPolicy` on a ClusterDeployment that references its desired policy in an annotation instead (ADR 17). */
export interface Assignment {
  /** The policy that KCM delivers. */
  name: string | undefined;
  /** The field managers that own the field, except for the operator. */
  otherManagers: readonly string[];
  /** The index of the operator's entry in managedFields, if the operator owns the field. */
  ownEntry?: number;
}

export function readAssignment(raw: unknown): Assignment {
  const name = getShortString(raw, 'spec', 'auditPolicy');
  const owners = getList(raw, 'metadata', 'managedFields').map((entry) =>
    at(entry, 'fieldsV1', 'f:spec', 'f:auditPolicy') ? getShortString(entry, 'manager') : undefined,
  );
  const ownEntry = owners.indexOf(FIELD_MANAGER);
  return {
    name: name === '' ? undefined : name,
    otherManagers: owners.flatMap((manager) => (manager && manager !== FIELD_MANAGER ? manager : [])),
    ...(ownEntry >= 0 && { ownEntry }),
  };
}

/**
 * KCM sets this condition after it has written the HelmRelease, and never on a cluster that has only been a draft. `status.observedGeneration`
 * also advances when KCM fails before that write.
 * https://github.com/k0rdent/kcm/blob/8373a2411e30dec10222b47566a75da8abfcaf43/internal/controller/clusterdeployment_controller.go#L565
 */
export function findReleaseCondition(raw: unknown): unknown {
  return getList(raw, 'status', 'conditions').find((each) => getString(each, 'type') === 'HelmReleaseReady');
}

/** Returns the last generation of a ClusterDeployment that KCM has passed on to the HelmRelease. */
export function readDeliveredGeneration(raw: unknown): number {
  return (
    getNumber(findReleaseCondition(raw), 'observedGeneration') ??
    getNumber(raw, 'status', 'observedGeneration') ??
    0
  );
}

/**
 * Returns KCM's HelmRelease as it will be once KCM has passed on `spec.auditPolicy`. To the planner, a slow KCM looks like a slow Flux.
 * @param assigned undefined if that field references no valid policy
 */
export function toKcmTarget(
  release: DeliveryTarget,
  { otherManagers }: Assignment,
  assigned: AcceptedPolicy | undefined,
): DeliveryTarget {
  const hash = assigned?.hash ?? release.policyRef?.hash;
  const owner = { applies: true, keys: ['hash'], timeMs: release.policyRefOwners[0]?.timeMs ?? 0 };
  const target: DeliveryTarget = {
    ...release,
    terms: KCM_TERMS,
    policyRefOwners: hash ? [FIELD_MANAGER, ...otherManagers].map((manager) => ({ ...owner, manager })) : [],
    isEditedByReference: true,
    kcm: { assigned, release },
  };
  if (hash === undefined || hash === release.policyRef?.hash) return target;
  delete target.failure;
  delete target.isRetried;
  return {
    ...target,
    policyRef: { name: configMapName(release.name), key: POLICY_KEY, hash, isComplete: true },
    generation: release.generation + 1,
    settled: false,
    waitsFor: 'KCM has not updated the HelmRelease; see the conditions of the ClusterDeployment',
  };
}
