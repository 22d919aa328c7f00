import { fingerprint } from '../../policy/hash.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { diffRequests, type RequestChanges } from './changes.ts';
import { diffPolicyFields, type FieldChange } from './fields.ts';
import { diffRules, type RuleEdit } from './rules.ts';

export interface PolicyDiff {
  /** Whether the policies are identical after normalization. If so, all other fields are empty. */
  isSame: boolean;
  /** The changes to top-level fields other than `rules`. */
  fields: readonly FieldChange[];
  rules: readonly RuleEdit[];
  requests: RequestChanges;
}

const EMPTY_DIFF: PolicyDiff = {
  isSame: true,
  fields: [],
  rules: [],
  requests: { changes: [], undecided: [] },
};

/** Compares both the text and the behavior of two policies. Runs in bounded time and never throws. */
export function diffPolicies(before: AuditPolicy, after: AuditPolicy): PolicyDiff {
  if (fingerprint(before) === fingerprint(after)) return EMPTY_DIFF;
  return {
    isSame: false,
    fields: diffPolicyFields(before, after),
    rules: diffRules(before.rules ?? [], after.rules ?? []),
    requests: diffRequests(before, after),
  };
}
