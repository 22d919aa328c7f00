import { CONFIG_MAPS, HELM_RELEASES } from '../../../api/kinds.ts';
import { configMapName } from '../../../api/names.ts';
import type { WriteResult } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import * as manifests from '../../plan/writes/manifests.ts';
import { readPolicyConfigMap } from '../../plan/objects/config-map.ts';
import type { DeliveryTarget } from '../../plan/objects/target.ts';
import { isValuesWritePending } from '../../plan/facts/deployed-state.ts';
import { takeSnapshot } from '../../plan/writes/record.ts';
import { refreshTarget } from './refresh.ts';
import type { TargetWrite, TargetWriteOptions } from './write-options.ts';

/** After this many conflicts, the reconcile fails and is retried with back-off. */
const MAX_CONFLICTS = 3;

/**
 * Writes the policy reference to a HelmRelease, or removes it.
 *
 * The ConfigMap already has a snapshot of the cached HelmRelease, and later plans attribute the next generation to this write. The write
 * therefore has a resourceVersion precondition. After a conflict, the snapshot is corrected first, and the write is sent again (ADR 20).
 */
export async function writeRelease(action: TargetWrite, options: TargetWriteOptions): Promise<WriteResult> {
  const { cache, client, request } = options;
  let { target } = action;
  // These two writes take keys from other field managers, so only a new plan can repeat them (ADR 2).
  if (action.type === 'RemovePolicyRef')
    return client.jsonPatch(HELM_RELEASES, target, manifests.buildPolicyRefRemoval(target), request);
  if (action.type === 'SetPolicyRef' && action.overLeftBehind)
    return forceValues(target, action.hash, options);

  const hash = action.type === 'SetPolicyRef' ? action.hash : undefined;
  // A write before the installation races with Flux, and a retry could lose that race.
  if (!target.installed || request.serverDryRun) return applyValues(target, hash, undefined, options);
  for (let conflicts = 1; ; conflicts += 1) {
    try {
      return await applyValues(target, hash, target.resourceVersion, options);
    } catch (error) {
      if (!isKubeError(error, 'Conflict') || error.conflicts.length > 0) throw error;
      await refreshTarget(client, cache, target, request.signal);
      const current = cache.helmReleases.get(target.key);
      // The HelmRelease was replaced, or an earlier write has succeeded although its response was lost.
      if (current?.uid !== target.uid || current.policyRef?.hash === hash) throw error;
      await correctSnapshot(target, current, options);
      if (conflicts === MAX_CONFLICTS) throw error;
      target = current;
    }
  }
}

/**
 * The apply is only forced if another field manager owns `values` or `audit` as an empty map (ADR 2).
 * @param hash undefined to remove the reference
 */
async function applyValues(
  target: DeliveryTarget,
  hash: string | undefined,
  resourceVersion: string | undefined,
  options: TargetWriteOptions,
): Promise<WriteResult> {
  const { client, request } = options;
  if (hash === undefined)
    return client.apply(HELM_RELEASES, target, manifests.buildEmptyApply(target, resourceVersion), request);
  try {
    const body = manifests.buildPolicyRefApply(target, hash, resourceVersion);
    return await client.apply(HELM_RELEASES, target, body, request);
  } catch (error) {
    if (!isKubeError(error, 'Conflict') || error.conflicts.length === 0) throw error;
    if (!error.conflicts.every(({ field }) => target.flux.emptyContainers.includes(field))) throw error;
    return forceValues(target, hash, options);
  }
}

function forceValues(
  target: DeliveryTarget,
  hash: string,
  { client, request }: TargetWriteOptions,
): Promise<WriteResult> {
  const body = manifests.buildPolicyRefApply(target, hash, target.resourceVersion);
  return client.apply(HELM_RELEASES, target, body, { ...request, force: true });
}

/** Does nothing if the plan has taken no snapshot for this write. */
async function correctSnapshot(
  stale: DeliveryTarget,
  current: DeliveryTarget,
  { cache, client, request: { signal } }: TargetWriteOptions,
): Promise<void> {
  const configMap = cache.configMaps.get(`${stale.namespace}/${configMapName(stale.name)}`);
  if (configMap === undefined || !isValuesWritePending({ configMap, target: stale })) return;
  const patch = manifests.buildAnnotationPatch(configMap, manifests.formatSnapshot(takeSnapshot(current)));
  const { object } = await client.mergePatch(CONFIG_MAPS, configMap, patch, { signal });
  cache.configMaps.upsert(readPolicyConfigMap(object));
}
