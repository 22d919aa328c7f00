import type { RawFinding } from './rule.ts';

/** One of several problems that are reported in a single finding. */
export interface FindingPart {
  /** The policy rules at which a `lint-ignore` comment silences the finding. */
  rules: readonly number[];
}

/** Combines several parts into one finding. A `lint-ignore` comment on a rule of any part suppresses the whole finding. */
export function combineParts<T extends FindingPart>(
  parts: readonly T[],
  build: (parts: readonly [T, ...T[]]) => RawFinding,
): RawFinding[] {
  const [first, ...others] = parts;
  if (first === undefined) return [];
  const finding = build([first, ...others]);
  const rules = new Set(parts.flatMap((part) => part.rules));
  return [{ ...finding, alsoAt: [...(finding.alsoAt ?? []), ...[...rules].map((rule) => ['rules', rule])] }];
}
