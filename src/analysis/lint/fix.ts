import { type Change, insertAt, replaceAt } from '../../policy/change.ts';
import type { PolicyRule } from '../../policy/types.ts';
import type { Path } from '../../policy/yaml/tree.ts';
import { formatList } from '../../text/format.ts';
import { narrowPattern } from '../request-space/narrow.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import { toMatchable } from './matchable.ts';

/** The changes that a hint describes. Each inserted rule has a comment that says why. */
export interface Fix {
  changes: readonly Change[];
  /** Says what the changes do, if they follow only a part of the hint. */
  summary?: string;
}

/** Trying a fix costs about as much as linting the policy again, so the fixes for larger policies are not tried. */
export const MAX_TRIED_RULES = 100;

/** Adds values to a list, which may be missing. */
export function appendItems(at: Path, list: readonly unknown[] = [], values: readonly unknown[]): Change[] {
  if (list.length === 0) return [replaceAt(at, values)];
  return values.map((value, i) => insertAt([...at, list.length + i], value));
}

/** Removes items of a list, or the list if nothing is left. */
export function removeItems(at: Path, list: readonly unknown[], indices: readonly number[]): Change[] {
  if (indices.length === list.length) return [replaceAt(at)];
  return indices.toSorted((a, b) => b - a).map((index) => replaceAt([...at, index]));
}

/**
 * Replaces wrong words of a list, and says so. It never writes a word that the list has already.
 * @param intended the right words, by the index of the wrong one
 */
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

/**
 * Inserts a rule before another one (-1: at the end). The new rule takes only those requests of the pattern that the other one
 * matches, so later rules keep theirs.
 */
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
