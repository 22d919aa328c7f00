import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import type { Simulator } from './against-log.ts';
import type { PolicyResult } from '../model/result.ts';
import { formatPolicySaving } from './suggestion-text.ts';
import { suggestRules, buildTrialPolicy, verifySuggestions, omitReceivedStage } from './suggestions.ts';

/** Suggests omitting the RequestReceived stage (`once`) first, then dropping noise. This order avoids counting savings twice. */
export function suggestPolicyChanges(
  given: AuditPolicy,
  written: PolicyResult,
  simulate: Simulator,
  version?: KubernetesVersion,
) {
  const lean = omitReceivedStage(given);
  const [left = written] = lean ? simulate({ policies: [lean.policy] }).policies : [];
  const saves = formatPolicySaving(written, left);
  const once = lean && saves !== undefined ? { ...lean, saves } : undefined;
  const [policy, result] = once ? [once.policy, left] : [given, written];
  const suggestions = suggestRules(policy, result, version);
  const [trial = result] = simulate({ policies: [buildTrialPolicy(policy, suggestions)] }).policies;
  return { once, result, rules: verifySuggestions(suggestions, trial) };
}
