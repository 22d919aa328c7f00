import { isDeepStrictEqual } from 'node:util';
import { replaceAt, withChanges } from '../../policy/change.ts';
import { evaluate } from '../../policy/evaluate.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { formatList } from '../../text/format.ts';
import { isReachable, analyzePolicy, checkReach } from './decisions.ts';
import { findNewlyDropped } from './newly-dropped.ts';
import { LINT_RULES } from './registry.ts';
import type { LintContext, LintRule, RawFinding } from './rule.ts';
import { findSideEffect } from './safety.ts';

/** Whether a finding is worth reporting. For an unreachable rule, only findings that explain why it is unreachable are reported. */
export function isRelevant(context: LintContext, rule: LintRule, { at }: RawFinding): boolean {
  const [field, index] = at;
  if (field !== 'rules' || typeof index !== 'number' || rule.explains === 'any') return true;
  const { state } = checkReach(context, index);
  if (state === 'empty') return rule.explains === 'empty';
  return state !== 'unreachable';
}

/** Adds rules to a fix so that it does not start logging credentials, as correcting `secret` to `secrets` otherwise could. */
export function withoutLeaks(context: LintContext, rule: LintRule, finding: RawFinding): RawFinding {
  const { fix, ...unfixed } = finding;
  const { hint, witness } = finding;
  if (fix === undefined) return finding;
  const fixed = withChanges(context.policy, fix.changes);
  const [guard] = LINT_RULES.flatMap(({ guardFix }) => guardFix?.(context, fixed) ?? []);
  if (guard === undefined) return finding;
  const { names, guards } = guard;
  const getWitnessLevel = (candidate: AuditPolicy) => witness && evaluate(candidate, witness.request).level;
  // Discard the fix if the rules that protect credentials would make the policy violate the minimum again.
  if (rule.isMandatory && getWitnessLevel(withChanges(fixed, guards)) !== getWitnessLevel(fixed))
    return {
      ...unfixed,
      hint: `this would write ${names} into the log. Let an earlier rule of the minimum require only Metadata for them`,
    };
  return {
    ...finding,
    hint: `${hint}, and record ${names} at Metadata in an earlier rule to keep their content out of the log`,
    fix: { ...fix, changes: [...fix.changes, ...guards] },
  };
}

/** Extends a fix to remove any new or existing rules that would be unreachable after the fix. */
export function withoutDeadRules(context: LintContext, finding: RawFinding): RawFinding {
  const { fix, witness, ...unfixed } = finding;
  const added = fix?.changes.flatMap((change) =>
    change.kind === 'insert' && change.at.length === 2 ? [change.value] : [],
  );
  if (!fix || !added?.length) return finding;
  const after = analyzePolicy(withChanges(context.policy, fix.changes));
  const dead = after.rules.flatMap((rule, index) => {
    if (checkReach(after, index).state !== 'unreachable') return [];
    const isSame = (other: unknown) => isDeepStrictEqual(other, rule);
    const old = context.rules.findIndex(isSame);
    if (after.rules.filter(isSame).length > 1) return [];
    return (old < 0 ? added.some(isSame) : isReachable(context, old)) ? [{ index, old }] : [];
  });
  const changes = [...fix.changes, ...dead.toReversed().map(({ index }) => replaceAt(['rules', index]))];
  // Anonymous requests can still reach a replaced rule, and only the author can decide whether that matters.
  const anonymousOnly = dead.some(({ index, old }) => old >= 0 && checkReach(after, index).anonymousOnly);
  if (anonymousOnly && findSideEffect(after.policy, withChanges(context.policy, changes)))
    // Discard the fix. Keep the example request only if it is handled by the rule that the finding points to.
    return witness && witness.rule === finding.at[1] ? { ...unfixed, witness } : unfixed;
  const replaced = formatList(dead.flatMap(({ old }) => (old < 0 ? [] : context.formatRule(old))));
  const removal = replaced && `. Then remove ${replaced}, which would become unreachable`;
  return { ...finding, hint: finding.hint + removal, fix: { ...fix, changes } };
}

/** Adds a warning if following the hint would drop security-relevant requests, as fixing a typo in a None rule can. */
export function withLossWarning({ policy }: LintContext, finding: RawFinding): RawFinding {
  const { fix, hint } = finding;
  if (fix === undefined) return finding;
  const [loss, ...more] = findNewlyDropped(policy, withChanges(policy, fix.changes));
  if (loss === undefined) return finding;
  return { ...finding, hint: `${hint}. The policy then drops ${loss}${more.length > 0 ? ', and more' : ''}` };
}
