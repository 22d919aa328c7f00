import { formatAcceptance, selectUnaccepted } from '../../../analysis/lint/enforcement/acceptance.ts';
import { findContradiction } from '../../../analysis/lint/enforcement/contradiction.ts';
import { explainGaps } from '../../../analysis/lint/enforcement/describe.ts';
import { findGaps } from '../../../analysis/lint/enforcement/search.ts';
import { findRule } from '../../../analysis/lint/registry.ts';
import type { Profile } from '../../../analysis/lint/rule.ts';
import { formatRule } from '../../../text/format.ts';
import type { LintedPolicy } from '../../input/linted-policy.ts';
import { findRuleLine } from '../../input/policies.ts';

/** Explains why a webhook with `webhook.lint.enforce` would deny this policy as a new one. Comments do not reach that webhook. */
export function explainDenial(
  { policy, findings }: LintedPolicy,
  profiles: readonly Profile[] | undefined,
): string | undefined {
  const { accepted, acceptedGaps, isMinimum } = policy;
  if (accepted === undefined) return 'the policy is invalid. Correct its errors.';
  if (isMinimum) return undefined;
  if (findings.some((finding) => findRule(finding)?.isMandatory && finding.severity === 'error'))
    return 'the policy records less than the minimum. Add the rules that the minimum requires.';
  const contradiction = findContradiction(accepted.policy);
  if (contradiction !== undefined) return `the policy records nothing: ${contradiction}.`;
  const { gaps, isUndecided } = findGaps(accepted.policy, { profiles });
  const unaccepted = selectUnaccepted(gaps, acceptedGaps);
  if (unaccepted.length === 0)
    return isUndecided ? 'the policy is too large to check. Merge or remove rules.' : undefined;
  const explanation = explainGaps(unaccepted, (rule) => formatRule(rule, findRuleLine(policy, rule)));
  return `${explanation} If this is deliberate, set this annotation on the ClusterAuditPolicy: ${formatAcceptance(gaps)}`;
}
