import { isDeepStrictEqual } from 'node:util';
import { compilePolicy, compileRule, listDecisions } from '../../policy/evaluate.ts';
import { getGroupResources, joinResource } from '../../policy/kubernetes-api.ts';
import type { AuditPolicy, PolicyRule } from '../../policy/types.ts';
import { MATCH_FIELDS } from '../diff/fields.ts';
import { WITHOUT_BODIES } from '../recorded-bodies.ts';
import { type RequestKind, listRecordedStages } from '../recorded-stages.ts';
import type { Answer, WorkLimits } from '../request-space/solver.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import { type Reachability, RequestSpace, type Witness } from '../request-space/space.ts';
import { CLUSTER_SCOPED, toMatchable, NAMELESS_VERBS, needsNamespace } from './matchable.ts';
import type { LintContext, PolicyAnalysis, SearchContext } from './rule.ts';
import { recordsBodies } from './sensitive.ts';

/** Finds a valid API request that matches the pattern and reaches the rule (-1: no rule). Calls `undecided` if the search gives up. */
export function findWitness(
  context: SearchContext,
  rule: number,
  pattern: RequestPattern,
  except: readonly RequestPattern[] = [],
): Witness | undefined {
  const isInNamespace = needsNamespace(context.rules[rule]) || needsNamespace(pattern);
  const witness = context.space.findRequest(
    rule,
    pattern,
    isInNamespace ? [CLUSTER_SCOPED, ...except] : except,
  );
  if (witness === 'undecided') context.undecided();
  return typeof witness === 'object' && isServed(witness) ? witness : undefined;
}

/** Rejects unrealistic search results: made-up resources, and object names on requests that never have a name. */
function isServed({ request }: Witness): boolean {
  const { isResourceRequest, apiGroup, verb, subresource, name } = request;
  if (!isResourceRequest) return true;
  if (NAMELESS_VERBS.includes(verb) && subresource === '' && name !== '') return false;
  return getGroupResources(apiGroup)?.has(joinResource(request)) !== false;
}

/** Like `findWitness`, but considers only requests whose bodies can be recorded. */
export function findBodyWitness(
  context: LintContext,
  rule: number,
  pattern: RequestPattern,
  except: readonly RequestPattern[] = [],
): Answer<Witness> {
  const witness = context.space.findRequest(rule, pattern, [...WITHOUT_BODIES, ...except]);
  if (witness === 'undecided') context.undecided();
  return witness;
}

/**
 * Checks whether any request reaches a rule. Unauthenticated requests count only if the rule appears to target them: that is, if it has no
 * conditions, matches URLs such as health checks, or repeats an earlier rule for authenticated users.
 */
export function checkReach(
  { space, rules }: PolicyAnalysis,
  index: number,
): Reachability & { anonymousOnly?: true } {
  const reach = space.reach(index);
  const rule = rules[index];
  if (reach.state !== 'reachable' || rule === undefined || !hasConditions(rule)) return reach;
  if ([rule.users, rule.userGroups, rule.nonResourceURLs].some((list) => list?.length)) return reach;
  const loggedIn = space.reach(index, 'loggedIn');
  if (loggedIn.state !== 'unreachable') return reach;
  const pickConditions = ({ verbs, resources, namespaces }: Partial<PolicyRule> = {}) => [
    verbs === undefined,
    resources,
    namespaces,
  ];
  const isRepeated = loggedIn.coveredBy.some((by) =>
    isDeepStrictEqual(pickConditions(rules[by]), pickConditions(rule)),
  );
  return isRepeated ? reach : { ...loggedIn, anonymousOnly: true };
}

export function isReachable(analysis: PolicyAnalysis, index: number): boolean {
  return ['reachable', 'undecided'].includes(checkReach(analysis, index).state);
}

/** The maximum number of rules to compare, because the cost grows quadratically. */
const MAX_RULES_TO_COMPARE = 500;

/** Whether the policy has too many rules to compare. If so, also marks the current lint rule as undecided. */
export function hasTooManyRules(context: SearchContext): boolean {
  if (context.rules.length <= MAX_RULES_TO_COMPARE) return false;
  context.undecided();
  return true;
}

/** Returns the later rules that also match the example request and whose level passes `acceptsLevel`. */
export function findLaterRules(
  { rules }: LintContext,
  { rule, request }: Witness,
  acceptsLevel: (level: string) => boolean,
): number[] {
  if (rule < 0 || rules.length > MAX_RULES_TO_COMPARE) return [];
  return rules.flatMap((later, index) =>
    index > rule && acceptsLevel(later.level) && compileRule(later)(request) ? [index] : [],
  );
}

/** Returns the stages that a rule records for a kind of request, excluding Panic. */
export function listRuleStages({ decisions }: PolicyAnalysis, rule: number, kind: RequestKind): string[] {
  const decision = decisions[rule];
  return decision ? listRecordedStages(decision, kind).filter((stage) => stage !== 'Panic') : [];
}

function recordsNoOrdinaryRequest(context: PolicyAnalysis): boolean {
  return context.rules.every(
    (_, index) =>
      listRuleStages(context, index, 'plain').length === 0 ||
      context.space.reach(index).state === 'unreachable',
  );
}

/** Whether a rule writes bodies to the log. Only ResponseComplete events contain bodies. */
export function writesBodies(context: LintContext, rule: number): boolean {
  return (
    recordsBodies(context.rules[rule]?.level ?? 'None') &&
    listRuleStages(context, rule, 'plain').includes('ResponseComplete')
  );
}

export function hasConditions(rule: RequestPattern = {}): boolean {
  return MATCH_FIELDS.some((field) => rule[field]?.length);
}

export function analyzePolicy(policy: AuditPolicy, bounds?: WorkLimits): PolicyAnalysis {
  const decide = compilePolicy(policy);
  let isSilent: boolean | undefined;
  const analysis: PolicyAnalysis = {
    policy,
    rules: policy.rules ?? [],
    decisions: listDecisions(policy).byRule,
    space: new RequestSpace(policy, bounds, toMatchable),
    decide(request) {
      const { rule, level } = decide(request);
      return { request, rule, level };
    },
    recordsNoOrdinaryRequest: () => (isSilent ??= recordsNoOrdinaryRequest(analysis)),
  };
  return analysis;
}
