import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import type { Simulate } from './against-log.ts';
import type { PolicyResult } from '../model/result.ts';
import { formatPolicySaving } from './suggestion-text.ts';
import { suggestRules, buildTrialPolicy, verifySuggestions, withoutReceived } from './suggestions.ts';

/**
 * Returns the changes that make a policy write less, for `--suggest` and the page. `once` records each request once, if
 * that saves something. The rules against noise come after that, so that no saving counts twice.
 * @param written the result of the given policy
 * @param version for lint: a rule that adds an error or a warning is left out
 */
export function suggestPolicyChanges(
  given: AuditPolicy,
  written: PolicyResult,
  simulate: Simulate,
  version?: KubernetesVersion,
) {
  const lean = withoutReceived(given);
  const [left = written] = lean ? simulate({ policies: [lean.policy] }).policies : [];
  const saves = formatPolicySaving(written, left);
  const once = lean && saves !== undefined ? { ...lean, saves } : undefined;
  const [policy, result] = once ? [once.policy, left] : [given, written];
  const suggestions = suggestRules(policy, result, version);
  const [trial = result] = simulate({ policies: [buildTrialPolicy(policy, suggestions)] }).policies;
  return { once, result, rules: verifySuggestions(suggestions, trial) };
}
