import { isDeepStrictEqual } from 'node:util';
import { compilePolicy, compileRule, listDecisions } from '../../policy/evaluate.ts';
import { getGroupResources, joinResource } from '../../policy/kubernetes-api.ts';
import type { AuditPolicy, PolicyRule } from '../../policy/types.ts';
import { MATCH_FIELDS } from '../diff/fields.ts';
import { WITHOUT_BODIES } from '../recorded-bodies.ts';
import { type RequestKind, listRecordedStages } from '../recorded-stages.ts';
import type { Answer, Bounds } from '../request-space/solver.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import { type Reach, RequestSpace, type Witness } from '../request-space/space.ts';
import { CLUSTER_WIDE, toMatchable, NAMELESS_VERBS, needsNamespace } from './matchable.ts';
import type { LintContext, PolicyAnalysis } from './rule.ts';
import { recordsBodies } from './sensitive.ts';

/**
 * Finds a request of the pattern that the rule decides (-1: no rule), and that the API has. Marks the lint rule as undecided if the
 * search takes too long.
 */
export function findWitness(
  context: PolicyAnalysis & Pick<LintContext, 'undecided'>,
  rule: number,
  pattern: RequestPattern,
  except: readonly RequestPattern[] = [],
): Witness | undefined {
  const isInNamespace = needsNamespace(context.rules[rule]) || needsNamespace(pattern);
  const witness = context.space.findRequest(
    rule,
    pattern,
    isInNamespace ? [CLUSTER_WIDE, ...except] : except,
  );
  if (witness === 'undecided') context.undecided();
  return typeof witness === 'object' && isServed(witness) ? witness : undefined;
}

/** The search invents a resource if earlier rules take all of a group, and gives a name to a request that has none. */
function isServed({ request }: Witness): boolean {
  const { isResourceRequest, apiGroup, verb, subresource, name } = request;
  if (!isResourceRequest) return true;
  if (NAMELESS_VERBS.includes(verb) && subresource === '' && name !== '') return false;
  return getGroupResources(apiGroup)?.has(joinResource(request)) !== false;
}

/** Finds a request of the pattern that the rule decides, and whose bodies can be recorded. */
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
 * Returns whether a rule decides any request. One that only anonymous requests and failed logins reach counts as unreachable, unless
 * it is meant for them: it has no conditions, is for URLs such as health checks, or repeats a rule for users who are logged in.
 */
export function checkReach(
  { space, rules }: PolicyAnalysis,
  index: number,
): Reach & { anonymousOnly?: true } {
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

/** Whether a rule may decide requests. */
export function isReachable(analysis: PolicyAnalysis, index: number): boolean {
  return ['reachable', 'undecided'].includes(checkReach(analysis, index).state);
}

/** The work grows with the square of the number of rules. */
const MAX_COMPARED = 500;

/** Marks the lint rule as undecided if there are too many rules to compare. */
export function hasTooManyRules(context: LintContext): boolean {
  if (context.rules.length <= MAX_COMPARED) return false;
  context.undecided();
  return true;
}

/** Returns the later rules that would decide about an example if its rule did not. */
export function findLaterRules(
  { rules }: LintContext,
  { rule, request }: Witness,
  acceptsLevel: (level: string) => boolean,
): number[] {
  if (rule < 0 || rules.length > MAX_COMPARED) return [];
  return rules.flatMap((later, index) =>
    index > rule && acceptsLevel(later.level) && compileRule(later)(request) ? [index] : [],
  );
}

/** Returns the stages that a rule records of a kind of request, without Panic. */
export function listRuleStages({ decisions }: PolicyAnalysis, rule: number, kind: RequestKind): string[] {
  const decision = decisions[rule];
  return decision ? listRecordedStages(decision, kind).filter((stage) => stage !== 'Panic') : [];
}

/** Returns whether no rule that a request can reach records an ordinary request. */
function recordsNothing(context: PolicyAnalysis): boolean {
  return context.rules.every(
    (_, index) =>
      listRuleStages(context, index, 'plain').length === 0 ||
      context.space.reach(index).state === 'unreachable',
  );
}

/** Returns whether the events of a rule have bodies: only ResponseComplete has. */
export function writesBodies(context: LintContext, rule: number): boolean {
  return (
    recordsBodies(context.rules[rule]?.level ?? 'None') &&
    listRuleStages(context, rule, 'plain').includes('ResponseComplete')
  );
}

/** Returns whether the rule asks for anything. */
export function hasConditions(rule: RequestPattern = {}): boolean {
  return MATCH_FIELDS.some((field) => rule[field]?.length);
}

/** Prepares a policy for the questions of lint rules. */
export function analyzePolicy(policy: AuditPolicy, bounds?: Bounds): PolicyAnalysis {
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
    recordsNothing: () => (isSilent ??= recordsNothing(analysis)),
  };
  return analysis;
}
