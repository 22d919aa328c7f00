import { at, isObject, getShortString, getList, getString } from '../../../api/json.ts';
import { FIELD_MANAGER } from '../../../api/names.ts';

/** A field manager that owns something under `spec.values.audit.policyRef`. */
export interface PolicyRefOwner {
  manager: string;
  /** It owns them by server-side apply, so it will write them again. An update happened only once. */
  applies: boolean;
  /** Those of our three keys that it owns; all of them when it owns the whole map. */
  keys: readonly string[];
  /** Epoch milliseconds of its last write. */
  timeMs: number;
}

const ALL_KEYS = ['name', 'key', 'hash'];
/** Any number of managers can own a field. One is enough to name in a message. */
const MAX_OWNERS = 8;

/** Returns the owners of keys under `spec.values.audit.policyRef`, in the order of managedFields. */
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

/** Returns the other manager that last wrote below `spec.values`; undefined when none is known. */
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
