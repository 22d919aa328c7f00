import type { PolicyContent } from '../../../policy/content.ts';
import type { Finding, LintOptions } from '../lint.ts';
import { findRule } from '../registry.ts';
import { findContradiction } from './contradiction.ts';
import { findGaps } from './search.ts';

/** Marks each finding whose gaps are all accepted by the policy's annotation. */
export function markAccepted(
  findings: Finding[],
  { accepted, acceptedGaps = [] }: PolicyContent,
  options: LintOptions,
): Finding[] {
  if (accepted === undefined || acceptedGaps.length === 0 || findContradiction(accepted.policy))
    return findings;
  const { gaps, isUndecided } = findGaps(accepted.policy, { ...options, bounds: options.space });
  return findings.map((finding) => {
    const own = gaps.filter(
      ({ kind, rule }) =>
        kind === findRule(finding)?.gapKind && (kind === 'nothing' || rule === finding.witness?.rule),
    );
    const isAccepted = !isUndecided && own.length > 0 && own.every(({ id }) => acceptedGaps.includes(id));
    return isAccepted ? { ...finding, isAccepted } : finding;
  });
}
