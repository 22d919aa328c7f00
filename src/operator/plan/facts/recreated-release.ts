import { isFinished } from '../objects/changes.ts';
import type { Observed } from '../types.ts';
import { checkPolicyMounted, type ControlPlaneState } from './control-plane.ts';
import { isValuesWritePending, type Ownership } from './deployed-state.ts';

/**
 * A HelmRelease from Git has no `audit.policyRef`. If it is recreated for a running cluster, as after `clusterctl move`, Flux removes the
 * policy from the control plane unless the reference is restored first. These functions find the revision to restore.
 */

/** Returns the sha256 of the revision that the cluster had before its values lost the reference, if its content is still available. */
export function findLostRevision(
  observed: Observed,
  ownership: Ownership | undefined,
  controlPlane: ControlPlaneState,
): string | undefined {
  const { configMap, target, storedRevisions } = observed;
  if (target === undefined || target.policyRef !== undefined) return undefined;
  // The operator removed the reference on purpose.
  if ((configMap?.releasedAt ?? configMap?.refusedBy) !== undefined) return undefined;
  const delivered = ownership === 'ours' ? configMap?.sha256 : undefined;
  const running = [delivered, ...storedRevisions].find(
    (sha256) => sha256 && checkPolicyMounted(controlPlane, sha256.slice(0, 8)) === 'reads',
  );
  const [last] = configMap?.changes ?? [];
  const isRecreated = configMap?.before?.uid !== target.uid;
  // Until Flux has attempted a release, the control plane is unchanged, even if the reference was restored and lost again.
  const wasInUse =
    (isRecreated || (target.attemptedGeneration === 0 && !wasNeverWritten(observed))) &&
    last &&
    last.phase !== 'failed' &&
    delivered?.startsWith(last.hash);
  return running ?? (wasInUse ? delivered : findFallback(observed, ownership, controlPlane));
}

/** A first policy that has reached only the ConfigMap is not lost. Restoring it would skip the canary. */
function wasNeverWritten(observed: Observed): boolean {
  return isValuesWritePending(observed) && observed.configMap?.reverts === undefined;
}

/** If Flux has already removed the policy, the cluster returns to the last revision that worked. */
function findFallback(
  { configMap, storedRevisions }: Observed,
  ownership: Ownership | undefined,
  { object }: ControlPlaneState,
): string | undefined {
  const isRemoved = object !== undefined && object.policyFile === undefined;
  if (!isRemoved || ownership !== 'ours') return undefined;
  const worked = configMap?.changes.find(({ phase }) => isFinished(phase));
  return worked && storedRevisions.find((sha256) => sha256.startsWith(worked.hash));
}

/** Returns the hash of a policy that Flux will remove from the control plane when it first applies a recreated HelmRelease. */
export function findHashAtRisk({ configMap, controlPlaneStatus, target }: Observed): string | undefined {
  if (target?.attemptedGeneration !== 0 || target.policyRef !== undefined) return undefined;
  if (configMap?.releasedAt !== undefined) return undefined;
  return /policy-([0-9a-f]{8})\b/.exec(controlPlaneStatus?.controlPlane?.policyFile ?? '')?.[1];
}
