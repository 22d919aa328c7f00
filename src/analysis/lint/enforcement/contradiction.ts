import { listDecisions, type RequestAttributes } from '../../../policy/evaluate.ts';
import { parseRequest } from '../../../policy/request-path.ts';
import type { AuditPolicy, PolicyRule } from '../../../policy/types.ts';
import { formatRule } from '../../../text/format.ts';
import { hasConditions } from '../decisions.ts';
import { isValidResource, toMatchable } from '../matchable.ts';
import { selectWrongResources } from '../../minimum/impossible-requests.ts';
import { listRecordedStages, LONG_RUNNING } from '../../recorded-stages.ts';
import { withImpliedGroups } from '../../request-space/accounts.ts';
import { RequestSpace } from '../../request-space/space.ts';

export const EXAMPLE_REQUEST: RequestAttributes = {
  ...withImpliedGroups('jane', []),
  ...parseRequest('get', '/api/v1/namespaces/default/secrets/example'),
};

/** The operator's main thread asks too, so a search gives up after about 0.1 s. The policy then counts as recording. */
const WORK_LIMITS = { maxTotal: 1_000_000 };

/** This can deny a policy, so unlike lint's AP014, it counts a rule that records only streams or a resource that may be new. */
export function recordsNothing(policy: AuditPolicy): boolean {
  return (
    (policy.rules ?? []).every(({ level }) => level === 'None') || findContradiction(policy) !== undefined
  );
}

/** If a policy has a recording rule and yet records nothing, returns the cause and the fix, without a final period. */
export function findContradiction(policy: AuditPolicy): string | undefined {
  const { rules = [] } = policy;
  const { byRule } = listDecisions(policy);
  const catchAll = rules.findIndex((rule) => !hasConditions(rule));
  const space = new RequestSpace(policy, WORK_LIMITS, toPossible);
  let first: string | undefined;
  for (const decision of byRule.filter(({ level }) => level !== 'None')) {
    const { rule } = decision;
    if (catchAll >= 0 && catchAll < rule) {
      first ??= `${formatRule(catchAll)} has level None and no condition, so it drops every request before ${formatRule(rule)} is reached. Give ${formatRule(catchAll)} a condition, or remove it`;
      break;
    }
    const reach = space.reach(rule);
    const stages = listRecordedStages(decision, 'long').filter((stage) => stage !== 'Panic');
    // A rule that is only for streams, such as kubectl exec, needs no stage but ResponseStarted.
    const hasEvents = stages.some(
      (stage) => stage !== 'ResponseStarted' || typeof space.findRequest(rule, {}, LONG_RUNNING) !== 'object',
    );
    if (reach.state === 'empty')
      first ??= `no request can match ${formatRule(rule)}. Correct the values that kubectl audit-policy lint reports`;
    else if (reach.state === 'unreachable')
      first ??= `earlier rules drop all requests of ${formatRule(rule)}. Move it before ${formatRule(reach.coveredBy[0] ?? 0)}`;
    else if (hasEvents) return undefined;
    else
      first ??= `${formatRule(rule)} omits both stages of an ordinary request. Remove ResponseComplete from omitStages`;
  }
  return first;
}

/** Like `toMatchable`, but keeps the resources if one of them may come from a newer Kubernetes version. */
function toPossible(rule: PolicyRule): PolicyRule | undefined {
  const { resources = [] } = rule;
  const mayBeNew = resources.some(({ group = '', resources: names = [] }) =>
    names.some(
      (name) =>
        !isValidResource(group, name) && selectWrongResources({ group, resources: [name] }).length === 0,
    ),
  );
  if (!mayBeNew) return toMatchable(rule);
  const others = toMatchable({ ...rule, resources: [] });
  return others && { ...others, resources };
}
