import { isObject } from '../../api/json.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from '../types.ts';

/** Converts a decoded value to a policy. Drops empty lists (except `rules`), `group: ""` and a top-level `omitManagedFields: false`. */
export function toAuditPolicy(decoded: unknown): AuditPolicy {
  const { list, flag, strings } = createReader(decoded);
  const rules = list('rules');
  return {
    ...(rules && { rules: rules.map(toRule) }),
    ...strings('omitStages'),
    ...(flag('omitManagedFields') === true && { omitManagedFields: true }),
  };
}

function toRule(decoded: unknown): PolicyRule {
  const { list, flag, text, strings } = createReader(decoded);
  const resources = list('resources') ?? [];
  const omitManagedFields = flag('omitManagedFields');
  return {
    level: text('level'),
    ...strings('users'),
    ...strings('userGroups'),
    ...strings('verbs'),
    ...(resources.length > 0 && { resources: resources.map(toGroup) }),
    ...strings('namespaces'),
    ...strings('nonResourceURLs'),
    ...strings('omitStages'),
    ...(omitManagedFields !== undefined && { omitManagedFields }),
  };
}

function toGroup(decoded: unknown): GroupResources {
  const { text, strings } = createReader(decoded);
  const group = text('group');
  return { ...(group !== '' && { group }), ...strings('resources'), ...strings('resourceNames') };
}

function createReader(decoded: unknown) {
  const fields = isObject(decoded) ? decoded : {};
  const list = (key: string): unknown[] | undefined => {
    const value = fields[key];
    return Array.isArray(value) ? value : undefined;
  };
  return {
    list,
    flag: (key: string): boolean | undefined => {
      const value = fields[key];
      return typeof value === 'boolean' ? value : undefined;
    },
    text: (key: string): string => {
      const value = fields[key];
      return typeof value === 'string' ? value : '';
    },
    strings: <Key extends string>(key: Key): Partial<Record<Key, string[]>> => {
      const items = (list(key) ?? []).filter((item) => typeof item === 'string');
      const named: Partial<Record<Key, string[]>> = {};
      if (items.length > 0) named[key] = items;
      return named;
    },
  };
}
