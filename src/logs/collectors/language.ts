import type { Comparison, Condition, FilterRule } from './filter-rules.ts';

export interface Language {
  /** Joins conditions with a logical AND. The result is safe to use as an operand of `or`. */
  and: (conditions: readonly string[]) => string;
  or: string;
  compare: Readonly<Record<Comparison['relation'], (field: string, text: string) => string>>;
  quote: (text: string) => string;
}

/** Renders a rule's decision as JSON, which is a valid object literal in both OTTL and VRL. */
export function renderDecision({ decision: { level, omitStages, omitManagedFields } }: FilterRule): string {
  return JSON.stringify({ level, omitStages, omitManagedFields });
}

export function renderCondition(condition: Condition, language: Language): string {
  const renderAll = (conditions: readonly Condition[]) =>
    conditions.map((term) => renderCondition(term, language));
  if ('all' in condition) return language.and(renderAll(condition.all));
  if ('any' in condition) {
    const any = renderAll(condition.any).join(` ${language.or} `);
    return condition.any.length === 1 ? any : `(${any})`;
  }
  return language.compare[condition.relation](condition.field, language.quote(condition.text));
}

/** Quotes a string, escaping invisible characters and characters that YAML does not allow. */
export function quoteWith(escape: (hexadecimal: string) => string, special: RegExp, text: string): string {
  const escaped = text
    .toWellFormed()
    .replaceAll(special, String.raw`\$&`)
    .replaceAll(/[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, (character) =>
      escape((character.codePointAt(0) ?? 0).toString(16)),
    );
  return `"${escaped}"`;
}
