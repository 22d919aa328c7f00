import { findContradiction } from '../../../analysis/lint/enforcement/contradiction.ts';
import {
  describeWithExample,
  mergeByRule,
  summarizeOthers,
} from '../../../analysis/lint/enforcement/describe.ts';
import { findGaps, type GapResult } from '../../../analysis/lint/enforcement/search.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import { formatRule } from '../../../text/format.ts';

const MAX_SHOWN_RULES = 10;

/** One commit often makes the same edit in many namespaces. */
const resultsByEdit = new Map<string, GapResult>();

/** Finds the gaps that an edit opens. Without `before`, the policy is judged as a whole. */
export function findNewGaps(before: AuditPolicy | undefined, after: AuditPolicy): GapResult {
  const key = sha256Hex(JSON.stringify([before, after]));
  return resultsByEdit.getOrInsertComputed(key, () => findGaps(after, { before }));
}

/** @param leaks the lines about leaked credentials, which replace the shorter lines about those gaps */
export function formatGaps(
  { gaps, isUndecided }: GapResult,
  { policy, findLine }: { policy: AuditPolicy; findLine: (rule: number) => number | undefined },
  leaks: readonly string[],
): string[] {
  if (gaps[0]?.kind === 'nothing')
    return [`the policy records nothing: ${findContradiction(policy) ?? 'every rule has level None'}`];
  const shown = mergeByRule(gaps).filter(({ kind }) => kind === 'dropped' || leaks.length === 0);
  const others = shown.splice(MAX_SHOWN_RULES);
  return [
    ...leaks,
    ...shown.map((gap) => describeWithExample(gap, (rule) => formatRule(rule, findLine(rule)))),
    ...(others.length > 0 ? [summarizeOthers(others)] : []),
    ...(isUndecided
      ? [
          'the policy is too large to rule out that it drops security-relevant requests or records credentials',
        ]
      : []),
  ];
}

/** Puts the consequences before the counts of changed requests. The counts would understate a policy that records nothing. */
export function summarizeGaps({ gaps }: GapResult, counts: string): string {
  const kinds = new Set(gaps.map(({ kind }) => kind));
  if (kinds.has('nothing')) return 'The policy records nothing';
  return [
    ...(kinds.has('credentials') ? ['Records credentials'] : []),
    ...(kinds.has('dropped') ? ['Drops security-relevant requests'] : []),
    counts,
  ].join('. ');
}
