import type { AuditPolicy, GroupResources, PolicyRule } from '../types.ts';

/**
 * Returns a canonical form that is the same for all equivalent spellings of a policy. Order-independent lists are sorted and deduplicated,
 * and empty lists, `group: ""` and a top-level `omitManagedFields: false` are dropped.
 *
 * Rule order is preserved, and so is a rule's `omitManagedFields: false`, which overrides the policy. Policies that merely behave the same,
 * for example because one has an unreachable rule, remain different.
 */
export function normalizePolicy(policy: AuditPolicy): AuditPolicy {
  return {
    ...(policy.rules !== undefined && policy.rules.length > 0
      ? { rules: policy.rules.map(normalizeRule) }
      : {}),
    ...normalizeLists({ omitStages: policy.omitStages }),
    ...(policy.omitManagedFields === true ? { omitManagedFields: true } : {}),
  };
}

export function normalizeRule(rule: PolicyRule): PolicyRule {
  const {
    level,
    users,
    userGroups,
    verbs,
    resources,
    namespaces,
    nonResourceURLs,
    omitStages,
    omitManagedFields,
  } = rule;
  return {
    level,
    ...normalizeLists({ users, userGroups, verbs, namespaces, nonResourceURLs, omitStages }),
    ...(resources !== undefined && resources.length > 0 ? { resources: normalizeResources(resources) } : {}),
    ...(omitManagedFields === undefined ? {} : { omitManagedFields }),
  };
}

function normalizeResources(entries: GroupResources[]): GroupResources[] {
  const bySpelling = new Map<string, GroupResources>();
  for (const { group, resources, resourceNames } of entries) {
    const entry = {
      ...(group === undefined || group === '' ? {} : { group }),
      ...normalizeLists({ resources, resourceNames }),
    };
    bySpelling.set(JSON.stringify([entry.group, entry.resources, entry.resourceNames]), entry);
  }
  return [...bySpelling].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

function normalizeLists<K extends string>(
  lists: Record<K, string[] | undefined>,
): Partial<Record<K, string[]>> {
  const sets: Partial<Record<K, string[]>> = {};
  for (const key of Object.keys(lists) as K[]) {
    const list = lists[key];
    if (list !== undefined && list.length > 0) sets[key] = [...new Set(list)].sort();
  }
  return sets;
}
