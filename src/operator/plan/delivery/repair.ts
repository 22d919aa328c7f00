import { configMapName } from '../../../api/names.ts';
import type { Assessment, Reverted } from '../assess.ts';
import { MAX_REWRITES } from '../defaults.ts';
import { hasOwnHash, holdsExactly } from '../state/deployed-state.ts';
import { checkPolicyMounted } from '../state/control-plane.ts';
import { isFinished } from '../objects/changes.ts';
import type { PolicyConfigMap } from '../objects/config-map.ts';
import type { HelmRelease } from '../objects/helm-release.ts';
import { startRecord, continueRecord } from '../rollout/record-writes.ts';
import { findAnnotatedRevision } from '../state/record.ts';
import { findLostRevision, isRunning } from '../state/recreated-release.ts';
import type { Action, ConfigMapContent, ConfigMapWrite, PlannedEvent } from '../types.ts';

/** How to restore the revision that the values name. */
export interface Repair {
  actions: Action[];
  events: PlannedEvent[];
  /** The revision that cannot be restored, as a sentence. */
  loss?: string;
}

const NO_OP: Repair = { actions: [], events: [] };

/**
 * Restores the *deployed* revision, never the desired one. A change may be held back, or its policy be refused or deleted, but a
 * control-plane node that starts now must read the same policy as the others.
 */
export function repairInPlace(cluster: Assessment): Repair {
  const { configMap, deployed, deployment, helmRelease, owner, ownership, replaced } = cluster;
  if (helmRelease === undefined || helmRelease.deleting || deployed === undefined) return NO_OP;
  if (configMap !== undefined && ownership !== 'ours') return NO_OP;
  const { hash } = deployed;
  const content = findContent(hash, cluster);
  const hasContent =
    content === undefined
      ? configMap?.sha256?.startsWith(hash) === true
      : configMap !== undefined && holdsExactly(configMap, content.sha256);
  if (hasContent && configMap?.labelled) return NO_OP;
  const problem = `ConfigMap "${configMapName(deployment.name)}": ${describeDrift(cluster)}.`;
  if (content === undefined) {
    const loss = `${problem} No copy of hash ${hash} is left to restore it.`;
    return { ...NO_OP, loss };
  }
  const message = `${problem} Restored hash ${hash}, which the HelmRelease values name.`;
  // Without the revision that another writer keeps replacing, the count of replacements would begin again.
  const isCounted = configMap?.reverts?.helmReleaseUid === helmRelease.uid;
  const delivered = replaced ?? (isCounted ? configMap.annotatedSha256 : undefined);
  return {
    actions: writeConfigMap(configMap, hasContent, {
      content,
      owner,
      ...continueRecord(cluster),
      ...(delivered === undefined ? {} : { delivered }),
      ...(configMap?.reverts ? { reverts: configMap.reverts } : {}),
    }),
    events: [{ reason: 'AuditPolicyConfigMapRepaired', message }],
  };
}

function describeDrift({ configMap, helmRelease }: Assessment): string {
  if (configMap === undefined) return 'deleted by another writer';
  const { annotatedSha256 } = configMap;
  const isIntact =
    annotatedSha256 !== undefined && holdsExactly(configMap, annotatedSha256) && configMap.labelled;
  return isIntact && !hasOwnHash(helmRelease)
    ? 'does not contain the revision that another writer referenced in the HelmRelease values'
    : 'changed by another writer';
}

/** Creates or patches a ConfigMap. An immutable one can only be replaced, unless its data stays. */
export function writeConfigMap(
  configMap: PolicyConfigMap | undefined,
  isSameData: boolean,
  write: ConfigMapWrite,
): Action[] {
  if (configMap === undefined) return [{ type: 'CreateConfigMap', ...write }];
  if (isSameData || !configMap.immutable) return [{ type: 'PatchConfigMap', configMap, ...write }];
  return [
    { type: 'DeleteConfigMap', configMap, toMakeRoom: true },
    { type: 'CreateConfigMap', ...write },
  ];
}

/**
 * Restores a reference that another writer has replaced, or that a recreated HelmRelease does not have, while the cluster must not get the
 * desired policy yet. The number of rewrites is limited.
 * @param mayRoll whether the control plane may roll for it. A revision that it still runs is always restored.
 */
export function reapplyReverted(cluster: Assessment, mayRoll: boolean): Action[] {
  const { configMap, helmRelease, ownership, reverted } = cluster;
  if (helmRelease === undefined || helmRelease.deleting || reverted === undefined) return [];
  if (reverted.reverts.count > MAX_REWRITES || (configMap !== undefined && ownership !== 'ours')) return [];
  // Nobody has replaced anything: the operator was killed before it wrote these values, so they must wait for their turn.
  if (hasOwnHash(helmRelease)) return [];
  // The delivered revision may not have reached the control plane, which then runs an earlier one.
  for (const sha256 of new Set([reverted.sha256, findLostRevision(cluster)])) {
    const actions =
      sha256 === undefined ? [] : reapply(cluster, helmRelease, { ...reverted, sha256 }, mayRoll);
    if (actions.length > 0) return actions;
  }
  return [];
}

function reapply(
  cluster: Assessment,
  helmRelease: HelmRelease,
  { reverts, sha256 }: Reverted,
  mayRoll: boolean,
): Action[] {
  const { configMap, owner } = cluster;
  const hash = sha256.slice(0, 8);
  const reading = checkPolicyMounted(cluster, hash);
  // Where the control plane cannot be read, it has not changed as long as Flux has done nothing.
  const isInUse = reading === 'reads' || (reading === 'unknown' && helmRelease.attemptedGeneration === 0);
  const isHarmless = helmRelease.policyRef === undefined && isInUse;
  if (!isHarmless && (!mayRoll || helmRelease.suspended)) return [];
  const isRecreated = isHarmless && helmRelease.attemptedGeneration === 0;
  if (hasFailed(cluster, hash) && !isRecreated && !isRunning(cluster, hash)) return [];
  const write = { ...startRecord(cluster, hash), reverts };
  const values: Action = { type: 'SetPolicyRef', helmRelease, hash, overLeftBehind: false };
  const content = findContent(hash, cluster);
  const hasBytes = configMap !== undefined && holdsExactly(configMap, sha256);
  // `clusterctl move` takes the ConfigMap along, but no ControllerRevision. Anyone who may write ConfigMaps could have put those bytes
  // there, so only the control plane can vouch for them.
  if (content?.sha256 !== sha256)
    return hasBytes && reading === 'reads' ? [{ type: 'MarkChange', configMap, ...write }, values] : [];
  const policy = configMap?.policy === undefined ? {} : { policy: configMap.policy };
  return [...writeConfigMap(configMap, hasBytes, { content, owner, ...policy, ...write }), values];
}

/** Whether the last rollout of a revision has failed here, or was halted before it had finished. */
function hasFailed(cluster: Assessment, hash: string): boolean {
  const { changes, record } = cluster.rollout;
  const isLatest = record?.hash === hash;
  const { state } = changes.find((entry) => entry.hash === hash) ?? {};
  if (state === 'failed' || (isLatest && record.state === 'failed')) return true;
  const halt =
    (isLatest ? cluster.fleet?.recorded?.halt : undefined) ?? findAnnotatedRevision(cluster, hash)?.halt;
  return halt !== undefined && state !== undefined && !isFinished(state);
}

/** Finds the revision behind a deployed hash: in the desired policy, or in a kept revision. */
export function findContent(
  hash: string,
  { desired, storedRevisions }: Pick<Assessment, 'desired' | 'storedRevisions'>,
): ConfigMapContent | undefined {
  const stored = storedRevisions.find((sha256) => sha256.startsWith(hash));
  if (desired?.hash === hash && (stored === undefined || stored === desired.sha256)) {
    return { sha256: desired.sha256, yaml: desired.yaml };
  }
  return stored === undefined ? undefined : { sha256: stored, fromRevision: true };
}
