import { at, isObject, getShortString, getList, getString } from '../../../api/json.ts';
import { FIELD_MANAGER } from '../../../api/names.ts';

/** A field manager that owns fields under `spec.values.audit.policyRef`. */
export interface PolicyRefOwner {
  manager: string;
  /** True if the manager uses server-side apply and will therefore write the fields again, unlike a one-off update. */
  applies: boolean;
  /** The keys that this manager owns. If it owns the whole map, all three keys are listed. */
  keys: readonly string[];
  /** The time of the manager's last write, in epoch milliseconds. */
  timeMs: number;
}

const ALL_KEYS = ['name', 'key', 'hash'];
/** A field can have any number of managers, but a message only needs to mention one. */
const MAX_OWNERS = 8;

/** Returns the field managers of `spec.values.audit.policyRef`, in managedFields order. */
export function readPolicyRefOwners(raw: unknown): PolicyRefOwner[] {
  const owners: PolicyRefOwner[] = [];
  for (const entry of getList(raw, 'metadata', 'managedFields')) {
    if (getString(entry, 'subresource')) continue;
    const owned = at(entry, 'fieldsV1', 'f:spec', 'f:values', 'f:audit', 'f:policyRef');
    if (!isObject(owned)) continue;
    const manager = getShortString(entry, 'manager') ?? '';
    if (owners.length >= MAX_OWNERS && manager !== FIELD_MANAGER) continue;
    const fields = Object.keys(owned).filter((field) => field.startsWith('f:'));
    const time = Date.parse(getString(entry, 'time') ?? '');
    owners.push({
      manager,
      applies: getString(entry, 'operation') === 'Apply',
      keys: fields.length > 0 ? ALL_KEYS.filter((key) => fields.includes(`f:${key}`)) : ALL_KEYS,
      timeMs: Number.isNaN(time) ? 0 : time,
    });
  }
  return owners;
}

/** Returns the field manager, other than the operator, that most recently wrote to `spec.values`, if there is one. */
export function readValuesWriter(raw: unknown): string | undefined {
  return getList(raw, 'metadata', 'managedFields')
    .filter(
      (entry) => isObject(at(entry, 'fieldsV1', 'f:spec', 'f:values')) && !getString(entry, 'subresource'),
    )
    .map((entry) => ({
      manager: getShortString(entry, 'manager') ?? '',
      time: getString(entry, 'time') ?? '',
    }))
    .filter(({ manager }) => manager !== FIELD_MANAGER)
    .toSorted((a, b) => (a.time < b.time ? 1 : -1))[0]?.manager;
}

/** Returns when one of these managers last set a field of the spec, in whole seconds of the API server's clock, or 0. */
export function readSpecWriteMs(raw: unknown, counts: (manager: string) => boolean = () => true): number {
  return getList(raw, 'metadata', 'managedFields')
    .filter((entry) => at(entry, 'fieldsV1', 'f:spec') && !at(entry, 'subresource'))
    .filter((entry) => counts(getString(entry, 'manager') ?? ''))
    .reduce<number>((latest, entry) => Math.max(latest, Date.parse(getString(entry, 'time') ?? '') || 0), 0);
}

/** Returns when the field manager of a label or annotation last changed the object, or 0. */
export function readMetadataWriteMs(raw: unknown, map: 'annotations' | 'labels', key: string): number {
  const entry = getList(raw, 'metadata', 'managedFields').find((each) =>
    at(each, 'fieldsV1', 'f:metadata', `f:${map}`, `f:${key}`),
  );
  return Date.parse(getString(entry, 'time') ?? '') || 0;
}
