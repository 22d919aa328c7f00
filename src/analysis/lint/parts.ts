import type { RawFinding } from './rule.ts';

/** One thing that a finding says. */
export interface FindingPart {
  /** The policy rules at which a `lint-ignore` comment silences the finding. */
  rules: readonly number[];
}

/** Builds one finding of several parts. A comment at a rule of any part silences the whole finding. */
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
