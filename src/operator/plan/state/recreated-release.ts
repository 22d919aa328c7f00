import { determineOwnership } from './deployed-state.ts';
import { checkPolicyMounted } from './control-plane.ts';
import { isFinished } from '../objects/changes.ts';
import { readRolloutRecord } from './record.ts';
import type { Observed } from '../types.ts';

/**
 * A HelmRelease from Git has no `audit.policyRef`. When it is created again for a running cluster, as after `clusterctl move`, Flux
 * removes the policy from the control plane unless the reference is back first. These functions find what the cluster runs.
 */

/** Whether the control plane already uses a revision, so that writing it to the values changes no node. */
export function isRunning(observed: Observed, hash: string): boolean {
  if (checkPolicyMounted(observed, hash) !== 'reads') return false;
  if (findHashAtRisk(observed) === hash) return true;
  const record = readRolloutRecord(observed);
  // The spec also references a failed revision that somebody is removing, or one that was reverted before Flux could act.
  const last = record && [record, ...record.earlier].find((entry) => entry.hash === hash);
  return last === undefined || isFinished(last.state);
}

/** Returns the sha256 of the revision that a cluster had before its values lost the reference; undefined if its bytes are gone. */
export function findLostRevision(observed: Observed): string | undefined {
  const { configMap, helmRelease, storedRevisions } = observed;
  if (helmRelease === undefined || helmRelease.policyRef !== undefined) return undefined;
  // The operator has removed the reference itself.
  if ((configMap?.releasedAt ?? configMap?.refusedBy) !== undefined) return undefined;
  const delivered =
    configMap && determineOwnership(configMap, observed) === 'ours' ? configMap.sha256 : undefined;
  const running = [delivered, ...storedRevisions].find(
    (sha256) => sha256 && checkPolicyMounted(observed, sha256.slice(0, 8)) === 'reads',
  );
  const [last] = configMap?.changes ?? [];
  const isRecreated = configMap?.before?.uid !== helmRelease.uid;
  const wasInUse = isRecreated && last && last.state !== 'failed' && delivered?.startsWith(last.hash);
  return running ?? (wasInUse ? delivered : undefined);
}

/** Returns the hash of a policy that Flux will remove from the control plane when it first applies a recreated HelmRelease. */
export function findHashAtRisk({ configMap, controlPlaneStatus, helmRelease }: Observed): string | undefined {
  if (helmRelease?.attemptedGeneration !== 0 || helmRelease.policyRef !== undefined) return undefined;
  if (configMap?.releasedAt !== undefined) return undefined;
  return /policy-([0-9a-f]{8})\b/.exec(controlPlaneStatus?.controlPlane?.policyFile ?? '')?.[1];
}
