import { count } from '../../../text/format.ts';
import type { SettingChange } from '../../fleet/forecast/setting-changes.ts';
import { formatLines } from './comparison.ts';
import { formatNames } from './references.ts';

const LABELS = { soak: 'soak time', 'canary-wave': 'canary wave', wave: 'wave' };

/** Prints each change once, with the objects that get it. */
export function formatSettingChanges(changes: readonly SettingChange[]): string[] {
  const groups = Map.groupBy(changes, ({ from, kind, setting, to }) => [kind, setting, from, to].join());
  const lines = [...groups.values()].map((group) => {
    const [{ from, kind, setting, to }] = group as [SettingChange];
    const objects =
      kind === 'ClusterDeployment'
        ? count(group.length, 'cluster')
        : count(group.length, 'policy', 'policies');
    const keys = group.map(({ name, namespace }) => `${namespace}/${name}`);
    return `${LABELS[setting]} ${from} → ${to} in ${objects}: ${formatNames(keys)}`;
  });
  return lines.length > 0 ? [formatLines(lines)] : [];
}
