import { MAX_REWRITES } from '../defaults.ts';
import { checkPolicyMounted } from '../facts/control-plane.ts';
import { canDeliver, findContent, hasExactContent, hasOwnHash } from '../facts/deployed-state.ts';
import { isRunning } from '../facts/facts.ts';
import { findAnnotatedRevision } from '../facts/record.ts';
import { failureWouldUninstall } from '../facts/takeover.ts';
import { isFinished } from '../objects/changes.ts';
import type { DeliveryTarget } from '../objects/target.ts';
import type { Assessment } from '../progress/assess.ts';
import { findEtcdRisk } from './etcd-guard.ts';

/**
 * Finds the sha256 of the revision that may return to the values while the desired policy waits, after another writer has overwritten the
 * reference or the HelmRelease was recreated without it. The number of attempts is limited.
 * @param mayRoll whether the return may roll the control plane. A revision that is still running is always restored.
 */
export function findRestorableRevision(cluster: Assessment, mayRoll: boolean): string | undefined {
  const { configMap, lostRevision, overwritten, ownership, target } = cluster;
  if (target === undefined || target.deleting || overwritten === undefined) return undefined;
  if (overwritten.reverts.count > MAX_REWRITES || (configMap && ownership !== 'ours')) return undefined;
  // Nobody overwrote the reference. The operator was killed before it updated the values, so the change must be queued again.
  if (hasOwnHash(target)) return undefined;
  // If the delivered revision never reached the control plane, an earlier revision is still running.
  return [overwritten.sha256, lostRevision].find(
    (each) => each && mayRestore(cluster, target, each, mayRoll),
  );
}

function mayRestore(cluster: Assessment, target: DeliveryTarget, sha256: string, mayRoll: boolean): boolean {
  const { configMap, controlPlane } = cluster;
  const hash = sha256.slice(0, 8);
  if (!canDeliver(cluster, hash)) return false;
  const mount = checkPolicyMounted(controlPlane, hash);
  // If the control plane cannot be read, assume that it is unchanged until Flux attempts a release.
  const isUnchanged = target.attemptedGeneration === 0 || target.isAwaitingPolicy === true;
  const isInUse = mount === 'reads' || (mount === 'unknown' && isUnchanged);
  const isHarmless = target.policyRef === undefined && isInUse;
  if (!isHarmless && (!mayRoll || isUnsafeToRoll(cluster, hash))) return false;
  const isRecreated = isHarmless && target.attemptedGeneration === 0;
  if (hasFailed(cluster, hash) && !isRecreated && !isRunning(cluster, hash)) return false;
  if (findContent(hash, cluster)?.sha256 === sha256) return true;
  // `clusterctl move` copies the ConfigMap but not the ControllerRevision. Anyone who can write ConfigMaps could have changed the data, so
  // it is only trusted if the control plane references its hash.
  // https://github.com/kubernetes-sigs/cluster-api/blob/ae7ff047db499ac3858ade268ba38db8c9f128bb/cmd/clusterctl/client/cluster/objectgraph.go#L345
  return configMap !== undefined && hasExactContent(configMap, sha256) && mount === 'reads';
}

function isUnsafeToRoll(cluster: Assessment, hash: string): boolean {
  if (cluster.target?.flux.suspended || failureWouldUninstall(cluster)) return true;
  return findEtcdRisk(cluster, { hash }) !== undefined;
}

/** Reports whether the revision's last rollout on this cluster failed, or was halted before it finished. */
function hasFailed(cluster: Assessment, hash: string): boolean {
  const { fleet, record, rollout } = cluster;
  const isLatest = record?.hash === hash;
  const { phase } = rollout.changes.find((entry) => entry.hash === hash) ?? {};
  if (phase === 'failed' || (isLatest && record.phase === 'failed')) return true;
  const halt = (isLatest ? fleet?.recorded?.halt : undefined) ?? findAnnotatedRevision(cluster, hash)?.halt;
  return halt !== undefined && phase !== undefined && !isFinished(phase);
}
