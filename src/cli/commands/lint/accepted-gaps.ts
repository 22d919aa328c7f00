import { describeWithExample } from '../../../analysis/lint/enforcement/describe.ts';
import { findGaps, type Gap, type GapOptions } from '../../../analysis/lint/enforcement/search.ts';
import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { formatRule } from '../../../text/format.ts';
import { findRuleLine, type CheckedPolicy } from '../../input/policies.ts';

/** An id of `auditpolicy.dev/accepted-gaps`, as printed by `-o json`. It is not a finding, so it never changes the exit code. */
export interface AcceptedGap {
  id: string;
  state: 'accepted' | 'unused' | 'undecided';
  message: string;
  /** Missing for the requests that no rule matches. */
  ruleIndex?: number;
  requests?: readonly string[];
  example?: string;
}

/** Tells a reviewer what each id in a policy's annotation accepts. */
export function listAcceptedGaps(policy: CheckedPolicy, options: GapOptions): AcceptedGap[] {
  const { accepted, acceptedGaps = [] } = policy;
  if (accepted === undefined || acceptedGaps.length === 0) return [];
  const { gaps, isUndecided } = findGaps(accepted.policy, options);
  return [...new Set(acceptedGaps)].flatMap((id): AcceptedGap[] => {
    const own = gaps.filter((gap) => gap.id === id);
    if (own.length > 0) return own.map((gap) => describeAccepted(policy, gap));
    if (isUndecided) return [{ id, state: 'undecided', message: 'the policy is too large to find its gap' }];
    const message =
      'it matches no gap under these profiles. Remove it from the annotation, or it will silently accept that gap later';
    return [{ id, state: 'unused', message }];
  });
}

function describeAccepted(policy: CheckedPolicy, gap: Gap): AcceptedGap {
  const rule = policy.accepted?.policy.rules?.[gap.rule];
  const scope = (['users', 'userGroups', 'namespaces', 'verbs'] as const).flatMap((field) =>
    rule?.[field]?.length ? `${field}: [${rule[field].join(', ')}]` : [],
  );
  const loss = describeWithExample(gap, (index) => formatRule(index, findRuleLine(policy, index)));
  return {
    id: gap.id,
    state: 'accepted',
    message: scope.length > 0 ? `${loss}. The rule has ${scope.join(', ')}` : loss,
    ...(rule && { ruleIndex: gap.rule }),
    requests: gap.names,
    example: describeRequest(gap.request),
  };
}
