import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import type { Simulate } from './against-log.ts';
import type { PolicyResult } from '../model/result.ts';
import { savedAgainst } from './suggestion-text.ts';
import { suggestRules, trialPolicy, triedSuggestions, withoutReceived } from './suggestions.ts';

/**
 * Returns the changes that make a policy write less, for `--suggest` and the page. `once` records each request once, if
 * that saves something. The rules against noise come after that, so that no saving counts twice.
 * @param written the result of the given policy
 * @param version for lint: a rule that adds an error or a warning is left out
 */
export function changesAgainstNoise(
  given: AuditPolicy,
  written: PolicyResult,
  simulate: Simulate,
  version?: KubernetesVersion,
) {
  const lean = withoutReceived(given);
  const [left = written] = lean ? simulate({ policies: [lean.policy] }).policies : [];
  const saves = savedAgainst(written, left);
  const once = lean && saves !== undefined ? { ...lean, saves } : undefined;
  const [policy, result] = once ? [once.policy, left] : [given, written];
  const suggestions = suggestRules(policy, result, version);
  const [trial = result] = simulate({ policies: [trialPolicy(policy, suggestions)] }).policies;
  return { once, result, rules: triedSuggestions(suggestions, trial) };
}
