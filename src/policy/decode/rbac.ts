import { replaceAt, type Change } from '../change.ts';
import { inferEntries, formatEntry, isUnambiguousGroup, isUrl, MAX_NAMES } from '../suggest-entries.ts';
import type { GroupResources } from '../types.ts';
import type { Path } from '../yaml/tree.ts';
import { GROUP_RESOURCES, POLICY_RULE, type StructShape } from './schema.ts';

/** A resource list that uses RBAC syntax instead of audit policy syntax. */
interface RbacResources {
  /** The offending field, such as `apiGroups`. */
  key: string;
  /** The equivalent `resources` entries, if the RBAC fields appear directly in a rule. */
  entries?: readonly GroupResources[];
  /** Advice that shows the complete entry, such as `write {group: apps, resources: [deployments]}`. */
  advice: string;
  changes?: readonly Change[];
}

/** Detects RBAC-style resources, where `apiGroups` appears next to a list of resource names. */
export function findRbacResources(
  value: Readonly<Record<string, unknown>>,
  shape: StructShape,
  path: Path,
): RbacResources | undefined {
  if (shape !== POLICY_RULE && shape !== GROUP_RESOURCES) return undefined;
  const key = Object.keys(value).find((field) => /^api_?groups?$/i.test(field));
  if (key === undefined) return undefined;
  const [groups, names, resourceNames] = [value[key], value.resources ?? [], value.resourceNames ?? []].map(
    toStringList,
  );
  if (groups === undefined || names === undefined || resourceNames === undefined) return undefined;
  const named = resourceNames.length > 0 ? { resourceNames } : {};
  const entries = inferEntries(names, groups).map((entry) => ({ ...entry, ...named }));
  const texts = entries.map(formatEntry);
  if (entries.length === 0) return undefined;
  const isComplete = groups.length > 0 && (names.length > 0 || resourceNames.length === 0);
  const isSure = isComplete && groups.every(isUnambiguousGroup) && !names.some(isUrl) && !('group' in value);
  if (shape === GROUP_RESOURCES) {
    const changes = isSure && fixEntry(value, key, entries, path);
    return { key, advice: `write ${texts.join(' and ')}`, ...(changes && { changes }) };
  }
  const removed = [key, 'resourceNames']
    .filter((field) => field in value)
    .map((field) => replaceAt([...path, field]));
  const changes = [replaceAt([...path, 'resources'], entries), ...removed];
  return { key, entries, advice: `write resources: [${texts.join(', ')}]`, ...(isSure && { changes }) };
}

/** Fixes an entry, changing only its group if possible. Other fields are never dropped, because they may restrict the rule. */
function fixEntry(
  value: Readonly<Record<string, unknown>>,
  key: string,
  entries: readonly GroupResources[],
  path: Path,
): Change[] | undefined {
  const [{ group, resources } = {}, ...more] = entries;
  const at = [...path, key];
  if (more.length === 0 && JSON.stringify(resources) === JSON.stringify(value.resources))
    return [{ kind: 'rename', at, name: 'group' }, replaceAt([...path, 'group'], group)];
  const hasOthers = Object.keys(value).some((field) => field !== key && !GROUP_RESOURCES.fields.has(field));
  return hasOthers ? undefined : [replaceAt(path, ...entries)];
}

function toStringList(value: unknown): string[] | undefined {
  const words: readonly unknown[] = Array.isArray(value) ? value : [value];
  return words.length <= MAX_NAMES && words.every((word) => typeof word === 'string')
    ? [...words]
    : undefined;
}
