import { type Change, insertAt, replaceAt } from '../../policy/change.ts';
import type { PolicyRule } from '../../policy/types.ts';
import type { Path } from '../../policy/yaml/tree.ts';
import { formatList } from '../../text/format.ts';
import { narrowPattern } from '../request-space/narrow.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import { toMatchable } from './matchable.ts';

/** The edits that implement a finding's hint. Every inserted rule comes with a comment that explains its purpose. */
export interface Fix {
  changes: readonly Change[];
  /** A description of the edits. Set only if the edits implement just part of the hint. */
  summary?: string;
  /** True if the fix is safe, but is applied only when a user picks it. */
  isOptional?: true;
}

/** Fixes are only tested on policies with at most this many rules, because each test costs about as much as a full lint run. */
export const MAX_RULES_TO_TEST = 100;

/** Appends values to a list, creating the list if necessary. */
export function appendItems(at: Path, list: readonly unknown[] = [], values: readonly unknown[]): Change[] {
  if (list.length === 0) return [replaceAt(at, values)];
  return values.map((value, i) => insertAt([...at, list.length + i], value));
}

/** Removes items from a list, or removes the whole list if it would become empty. */
export function removeItems(at: Path, list: readonly unknown[], indices: readonly number[]): Change[] {
  if (indices.length === list.length) return [replaceAt(at)];
  return indices.toSorted((a, b) => b - a).map((index) => replaceAt([...at, index]));
}

/** Replaces wrong values in a list without creating duplicates. `intended` maps the index of each wrong value to its replacements. */
export function replaceValues(
  at: Path,
  list: readonly string[],
  intended: ReadonlyMap<number, readonly string[]>,
): { hint: string; changes: Change[] } {
  const present = new Set(list);
  const replacements = [...intended].map(([index, words]) => {
    const missing = [...new Set(words)].filter((word) => !present.has(word));
    for (const word of missing) present.add(word);
    return { index, missing };
  });
  const added = replacements.flatMap(({ missing }) => missing);
  const repeated = formatList([...new Set([...intended.values()].flat())]);
  return {
    hint:
      added.length > 0
        ? `write ${added.join(', ')}`
        : `remove ${intended.size > 1 ? 'them' : 'it'}, because the list has ${repeated} already`,
    changes: replacements
      .sort((a, b) => b.index - a.index)
      .map(({ index, missing }) => replaceAt([...at, index], ...missing)),
  };
}

/** Inserts a rule before `index` (-1: at the end). The new rule is narrowed to that rule's requests, so later rules are unaffected. */
export function insertRuleBefore(
  rules: readonly PolicyRule[],
  index: number,
  { level, omitManagedFields, omitStages, ...pattern }: RequestPattern & PolicyRule,
  comment: string,
): Change[] {
  const both = narrowPattern(rules[index] ?? {}, pattern);
  const possible = both && toMatchable({ level, ...both });
  const conditions = possible && narrowPattern(possible, {});
  if (conditions === undefined) return [];
  const rule = {
    level,
    ...conditions,
    ...(omitStages && { omitStages }),
    ...(omitManagedFields !== undefined && { omitManagedFields }),
  };
  return [insertAt(['rules', index < 0 ? rules.length : index], rule, comment)];
}
