import { CONFIG_MAPS, CONTROLLER_REVISIONS } from '../../../api/kinds.ts';
import { parseConfigMapName } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { KCM_BACKUP_LABELS } from '../../plan/objects/object-meta.ts';
import type { ClusterStore } from '../cluster-store.ts';

/** Adds the halts and rollout records that 0.6.0 stored to KCM's ManagementBackup. Newer objects get the label with their first write. */
export async function labelForBackup(
  { cache, client }: { cache: ClusterStore; client: KubeClient },
  namespace: string,
  signal: AbortSignal,
): Promise<void> {
  if (!cache.kcmPresent) return;
  const records = cache.configMaps
    .byIndex('namespace', namespace)
    .filter(({ key }) => cache.deployments.get(parseConfigMapName(key) ?? '')?.assignment);
  if (records.length === 0) return;
  const revisions = cache.revisions
    .byIndex('namespace', namespace)
    .filter(({ history, sha256 }) => sha256 !== '' || history);
  for (const [kind, objects] of [
    [CONTROLLER_REVISIONS, revisions],
    [CONFIG_MAPS, records],
  ] as const)
    for (const { isBackedUp, name, uid } of objects)
      if (!isBackedUp)
        await client.mergePatch(
          kind,
          { namespace, name },
          { metadata: { uid, labels: KCM_BACKUP_LABELS } },
          { signal },
        );
}
