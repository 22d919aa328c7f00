import type { ClusterState } from '../../fleet/state/cluster-state.ts';
import { warnAboutDependencies } from '../../fleet/warnings/flux-dependency.ts';
import type { Selection } from '../../fleet/state/selection.ts';
import { warnAboutSettings } from '../../fleet/warnings/setting-warnings.ts';
import { warnAboutHolds } from '../../fleet/warnings/hold-warnings.ts';
import { warnAboutLogLoss } from '../../fleet/warnings/log-warnings.ts';
import { formatParagraphs, splitMessage, type Paragraph } from '../../output/paragraphs.ts';
import { wrap } from '../../output/wrap.ts';
import type { StatusSource } from './source.ts';

/** Formats the problems that a cluster can have even while its policy is in place. */
export function formatWarnings(
  { fleet, owners }: StatusSource,
  items: readonly ClusterState[],
  { names, namespace, selector }: Selection,
): string {
  const selected = new Set(items.map(toKey));
  const isWholeScope = names.length === 0 && selector === undefined;
  const isShown = (key: string, clusters: readonly string[]) =>
    clusters.some((cluster) => selected.has(cluster)) ||
    (isWholeScope && (namespace === undefined || key.startsWith(`${namespace}/`)));
  // A tenant cannot tell who delivers to a cluster that has no report, which is then `Pending`.
  const kcmClusters = items.filter(({ mode, state }) => mode === 'observer' && state !== 'Pending');
  const releases = fleet?.cache.helmReleases.list().filter(({ key }) => isShown(key, [key])) ?? [];
  const users = Map.groupBy(items, (item) => `${item.namespace}/${item.policy?.name ?? ''}`);
  const others = [
    ...warnAboutDependencies(releases),
    ...warnAboutHolds(
      owners.filter(({ key }) => isShown(key, users.get(key)?.map(toKey) ?? [])),
      fleet ? [fleet] : [],
    ),
    ...warnAboutSettings(owners, new Set(kcmClusters.map(toKey)), fleet?.cache.kcmNamespace, isShown),
  ]
    .map((warning) => wrap(`warning: ${warning}.`, '  '))
    .join('');
  return others + formatLogWarnings(items);
}

export function formatLogWarnings(items: readonly ClusterState[]): string {
  const warnings = [warnAboutLogLoss(items), ...items.map(warnAboutGuard)];
  return warnings.map((paragraphs) => formatParagraphs('warning: ', paragraphs)).join('');
}

/** The operator's message names a guard only during an update, and up to a minute later. */
function warnAboutGuard(cluster: ClusterState): Paragraph[] {
  const { expiredGuard, guard, message, namespace } = cluster;
  const warning = guard && !message.includes(guard.pod) ? guard.message : expiredGuard;
  return warning === undefined ? [] : splitMessage(`${toKey(cluster)}: ${warning}`, namespace);
}

function toKey({ name, namespace }: ClusterState): string {
  return `${namespace}/${name}`;
}
