/** This module decides which suggested fixes for invalid values are safe to apply automatically. */
import { API_GROUPS } from './api-groups.ts';
import { replaceAt } from './change.ts';
import { stripLookalikes } from './characters.ts';
import { HTTP_METHODS } from './kubernetes-api.ts';
import type { Remedy } from './problem.ts';
import {
  inferEntries,
  formatEntries,
  suggestGroup,
  isUnambiguousGroup,
  isUrl,
  inferResource,
  suggestUrl,
} from './suggest-entries.ts';
import { suggestVerb } from './suggest-verbs.ts';
import { isTypo, findClosest, normalise } from './suggest.ts';
import type { GroupResources, PolicyRule } from './types.ts';
import type { Path } from './yaml/tree.ts';

/** Converts a suggestion to an automatic fix at the given path, provided that the suggestion is unambiguous. */
export function withFix(
  remedy: Remedy,
  at: Path,
  isCertain: (suggestion: string) => boolean = () => true,
): Remedy {
  const { suggestion } = remedy;
  return suggestion !== undefined && isCertain(suggestion)
    ? { ...remedy, changes: [replaceAt(at, suggestion)] }
    : remedy;
}

/** Fixes a misspelled level or stage. */
export function fixEnumValue(original: string, allowed: readonly string[], at: Path): Remedy {
  const suggestion = findClosest(original, allowed);
  return suggestion === undefined ? {} : withFix({ suggestion }, at, () => isTypo(original, suggestion));
}

/** Fixes the group of a `resources` entry. If its resources belong to several groups, the entry is split by group. */
export function fixGroup({ group = '', resources = [], resourceNames }: GroupResources, at: Path): Remedy {
  const isCertain = isUnambiguousGroup(group);
  if (isSwapped({ group, resources }))
    return {
      advice: `swap the group and the resource: ${formatEntries([{ group: resources.join(), resources: [group] }], true)}`,
    };
  const entries = inferEntries(resources, [group]).map((inferred) => ({
    ...inferred,
    ...(resourceNames && { resourceNames }),
  }));
  if (entries.length < 2) return withFix(suggestGroup(group, entries[0]), at, () => isCertain);
  const advice = `write ${formatEntries(entries, true)}`;
  return isCertain ? { advice, changes: [replaceAt(at.slice(0, -1), ...entries)] } : { advice };
}

/** Reports whether the group and resource look swapped. A name like `certificates.cert-manager.io` is a resource, not a group. */
export function isSwapped({ group = '', resources = [] }: GroupResources): boolean {
  const [name = '', ...others] = resources;
  const isGroup = API_GROUPS.includes(name) || /^[a-z0-9-]*[a-rt-z0-9](?:\.[a-z0-9-]+)+$/.test(name);
  return isGroup && others.length === 0 && /^[a-z0-9-]+s$/.test(group) && !isUnambiguousGroup(group);
}

/** Fixes a `nonResourceURLs` entry. A wildcard in the middle is not fixed automatically, because the fix would match more URLs. */
export function fixUrl(original: string, at: Path): Remedy {
  const isCertain = (url: string) =>
    /^\/[\w./-]+\*?$/.test(url) && !/\*(?!\$?$)/.test(original) && inferResource(original, '') === undefined;
  const plain = stripLookalikes(original);
  const hasLookalike = plain !== original && isUrl(plain) && !isUrl(original);
  return withFix(hasLookalike ? { suggestion: plain } : suggestUrl(original), at, isCertain);
}

/** Fixes a verb that contains upper-case letters, unless it is ambiguous like `Edit`. */
export function fixVerb(original: string, rule: PolicyRule, at: Path): Remedy {
  const word = normalise(original);
  return withFix(suggestVerb(original, rule), at, (verb) => verb === word || HTTP_METHODS.includes(word));
}
