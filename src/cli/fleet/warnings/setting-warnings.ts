import * as kinds from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { describeIgnoredDelay, isDelay } from '../../../operator/webhook/rollout-annotations.ts';
import { checkSetting, isMisplaced, isRead, type Setting } from '../../../operator/webhook/settings.ts';
import { count, formatList } from '../../../text/format.ts';
import {
  indexClusters,
  isSetForAll,
  matchWorkingSettings,
  readSettingOwner,
  type SettingOwner,
} from '../../input/setting-owners.ts';

const MAX_WARNINGS = 10;

const OWNER_KINDS = [
  [kinds.CLUSTER_DEPLOYMENTS],
  [kinds.CLUSTER_AUDIT_POLICIES],
  [kinds.HELM_RELEASES],
  kinds.CAPI_CLUSTER_VERSIONS,
];

/**
 * Lists the objects that can have settings, and skips the kinds that the user may not list.
 * @param resources the API versions of each kind, in order of preference
 */
export async function listSettingOwners(
  client: KubeClient,
  namespace: string | undefined,
  resources: readonly (readonly kinds.Resource[])[] = OWNER_KINDS,
): Promise<SettingOwner[]> {
  const list = async ([kind, ...older]: readonly kinds.Resource[]): Promise<SettingOwner[]> => {
    try {
      return kind
        ? await listAll(client, kind, { namespace }, (raw) => readSettingOwner(raw, kind.kind))
        : [];
    } catch (error) {
      if (isKubeError(error, 'NotFound')) return list(older);
      if (isKubeError(error, 'Forbidden')) return [];
      throw error;
    }
  };
  return (await Promise.all(resources.map(list))).flat();
}

/**
 * Returns one warning for each mistake, however many objects have it.
 * @param kcmClusters the keys of the clusters to which KCM delivers without the operator
 * @param isShown selects an object by its key and by the keys of its clusters
 */
export function warnAboutSettings(
  owners: readonly SettingOwner[],
  kcmClusters: ReadonlySet<string>,
  kcmNamespace?: string,
  isShown: (key: string, clusters: readonly string[]) => boolean = () => true,
): string[] {
  const index = indexClusters(owners, kcmNamespace);
  const isSetElsewhere = matchWorkingSettings(owners.flatMap(({ settings }) => settings));
  const problems = owners.flatMap(({ id, key, kind, settings }) => {
    const clusters = index.get(id) ?? [];
    const keys = clusters.map(({ deployment }) => deployment.key);
    // KCM and `commonAnnotations` repeat a ClusterDeployment's keys on the cluster's other objects.
    const repeated = kind === 'Cluster' || kind === 'HelmRelease' ? clusters[0]?.deployment.settings : [];
    const describe = (setting: Setting): string | undefined => {
      if (isMisplaced(setting) && (isSetForAll(setting, clusters) ?? isSetElsewhere(setting)))
        return undefined;
      if (
        !isRead(setting) &&
        repeated?.some((other) => other.key === setting.key && other.value === setting.value)
      )
        return undefined;
      const isIgnored = isDelay(setting) && keys.some((cluster) => kcmClusters.has(cluster));
      return isIgnored ? describeIgnoredDelay(setting.key) : checkSetting(setting)?.message;
    };
    if (!isShown(key, keys)) return [];
    return settings.flatMap((setting) => describe(setting) ?? []).map((message) => ({ key, kind, message }));
  });
  const warnings = [...Map.groupBy(problems, ({ kind }) => kind)]
    .flatMap(([kind, ofKind]) =>
      [...Map.groupBy(ofKind, ({ message }) => message)].map(
        ([message, group]) =>
          `${kind} ${formatList([...new Set(group.map(({ key }) => key))].sort())}: ${message}`,
      ),
    )
    .sort();
  const more = warnings.splice(MAX_WARNINGS).length;
  if (more > 0)
    warnings.push(
      `${count(more, 'more problem')} with settings. Correct those above, or run "status" for one cluster`,
    );
  return warnings;
}
