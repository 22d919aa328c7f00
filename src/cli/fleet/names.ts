import { LAST_WAVE } from '../../operator/plan/objects/cluster-deployment.ts';
import { formatList, formatNumber } from '../../text/format.ts';
import type { NamespacedName } from './read/follow.ts';

export const MAX_NAMES = 3;

export function qualifyName({ name, namespace }: NamespacedName, isAcrossNamespaces = false): string {
  return isAcrossNamespaces ? `${namespace}/${name}` : name;
}

export function formatWave(wave: number): string {
  return wave === LAST_WAVE ? 'Last, because the wave is invalid' : `Wave ${wave}`;
}

/** Lists the first few objects, as in `a, b, c and 997 more`. */
export function listNames(
  objects: readonly NamespacedName[],
  isAcrossNamespaces = false,
  max = MAX_NAMES,
): string {
  const names = [...new Set(objects.map((object) => qualifyName(object, isAcrossNamespaces)))];
  const more = names.length - max;
  return formatList(more > 0 ? [...names.slice(0, max), `${formatNumber(more)} more`] : names);
}

export function nameClusters(clusters: readonly { deployment: NamespacedName }[]): string {
  const deployments = clusters.map(({ deployment }) => deployment);
  return listNames(deployments, true);
}
