import { ANNOTATION_HISTORY, FIELD_MANAGER, historyName, LABEL_MANAGED_BY } from '../../../api/names.ts';
import { buildSecondOwner, chooseOwner } from '../facts/deployed-state.ts';
import { formatHistory, type HistoryEntry } from '../objects/history.ts';
import { KCM_BACKUP_LABELS } from '../objects/object-meta.ts';
import type { StoredRevision } from '../objects/revision.ts';
import type { Observed } from '../types.ts';

/**
 * Builds the ControllerRevision that holds a cluster's history, or a merge patch if it is `stored` already. The data of that kind is
 * immutable, so the history is an annotation. With two owners, it survives both a rebuild and a pruned ClusterDeployment.
 */
export function buildHistory(
  observed: Observed,
  history: readonly HistoryEntry[],
  stored: StoredRevision | undefined,
): object {
  const { deployment, kcmPresent } = observed;
  const metadata = {
    labels: { [LABEL_MANAGED_BY]: FIELD_MANAGER, ...(kcmPresent && KCM_BACKUP_LABELS) },
    annotations: { [ANNOTATION_HISTORY]: formatHistory(history) },
    ownerReferences: [buildSecondOwner(deployment), chooseOwner(observed)].filter(({ uid }) => uid !== ''),
  };
  if (stored) return { metadata: { ...metadata, resourceVersion: stored.resourceVersion } };
  return {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: { name: historyName(deployment.name), namespace: deployment.namespace, ...metadata },
    data: { cluster: deployment.name },
    revision: 1,
  };
}
