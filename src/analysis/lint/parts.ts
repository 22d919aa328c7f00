import type { RawFinding } from './rule.ts';

/** One of several problems that are reported in a single finding. */
export interface FindingPart {
  /** The policy rules on which a `lint-ignore` comment can be placed to suppress the finding. */
  rules: readonly number[];
}

/** Combines several problems into one finding. A `lint-ignore` comment on any of the rules involved suppresses the whole finding. */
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
