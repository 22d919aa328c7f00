import { ANNOTATION_PROPAGATION } from '../../../api/names.ts';
import { formatHoldRemoval } from '../../../operator/plan/reports/cluster/commands.ts';
import type { SettingOwner } from '../../input/setting-owners.ts';
import type { Fleet } from '../read/read-fleet.ts';
import { hasHeldCopies } from '../state/selection.ts';

/** Names every policy that is on hold. While no edit waits, nothing else shows a hold, although it will stop the next one. */
export function warnAboutHolds(owners: readonly SettingOwner[], fleets: readonly Fleet[]): string[] {
  const held = owners.filter(isHeld).map(({ key }) => {
    const [namespace = '', name = ''] = key.split('/');
    const isEverywhere = fleets.some((fleet) => hasHeldCopies(fleet, name));
    return { key, command: formatHoldRemoval(name, isEverywhere ? undefined : namespace) };
  });
  return [...Map.groupBy(held, ({ command }) => command)]
    .map(([command, group]) => {
      const keys = group.map(({ key }) => key).sort();
      return `ClusterAuditPolicy ${keys.join(', ')}: on hold, so edits wait. To end the hold, remove it in Git, or run ${command}`;
    })
    .sort();
}

function isHeld({ kind, settings }: SettingOwner): boolean {
  return (
    kind === 'ClusterAuditPolicy' &&
    settings.some(
      ({ key, type, value }) =>
        key === ANNOTATION_PROPAGATION && type === 'annotation' && !['', 'Immediate'].includes(value ?? ''),
    )
  );
}
