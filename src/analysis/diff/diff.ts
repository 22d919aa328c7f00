import { fingerprint } from '../../policy/hash.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { diffRequests, type RequestChanges } from './changes.ts';
import { diffPolicyFields, type FieldChange } from './fields.ts';
import { diffRules, type RuleEdit } from './rules.ts';

export interface PolicyDiff {
  /** The policies mean the same and differ at most in spelling. All other fields are then empty. */
  isSame: boolean;
  /** Changes outside the rules. */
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

/** Compares the text and the effect of two policies. Never throws; the work is limited. */
export function diffPolicies(before: AuditPolicy, after: AuditPolicy): PolicyDiff {
  if (fingerprint(before) === fingerprint(after)) return EMPTY_DIFF;
  return {
    isSame: false,
    fields: diffPolicyFields(before, after),
    rules: diffRules(before.rules ?? [], after.rules ?? []),
    requests: diffRequests(before, after),
  };
}
