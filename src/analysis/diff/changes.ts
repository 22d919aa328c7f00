import { type Decision, type RequestAttributes, listDecisions } from '../../policy/evaluate.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { listCredentialKinds } from '../lint/sensitive.ts';
import { type RequestScope, type Overlap, PolicyPair } from '../request-space/pair.ts';
import type { WorkLimits } from '../request-space/solver.ts';
import { findPossibleLeaks, type PossibleLeak } from './leaks.ts';
import {
  CHANGE_KINDS,
  classifyChange,
  computeLevelDelta,
  computeOutcome,
  categorizeRequest,
  listUserCategories,
  type ChangeKind,
  type Outcome,
  type RequestCategory,
} from './outcome.ts';

/** The index of the first matching rule (-1 if there is none), and what that rule records. */
export interface RuleOutcome extends Outcome {
  rule: number;
  /** The level written in the rule. The effective `level` can be lower. */
  ruleLevel: string;
}

/** Describes how logging changes for requests that move from an old rule to a new rule, with an example request. */
export interface RequestChange {
  kind: ChangeKind;
  /** The kind of credentials that the new policy starts writing to the log, such as `secrets`. */
  leaked?: string;
  before: RuleOutcome;
  after: RuleOutcome;
  request: RequestAttributes;
}

export interface RequestChanges {
  /** One entry per rule pair and kind of change. Credential leaks come first, followed by the largest losses of detail. */
  changes: readonly RequestChange[];
  /** The rule pairs whose search hit the work limit. If `after` is omitted, the entry applies to all pairs with that `before` rule. */
  undecided: readonly { before: number; after?: number }[];
}

const WITH_USER: RequestScope = { any: [{ hasUser: true }] };
const WITHOUT_USER: RequestScope = { any: [{ isUnauthenticated: true }] };
const USER_CATEGORIES = listUserCategories('delete');

/**
 * Finds all requests that two policies record differently, with an example for each pair of rules and kind of change. As in kube-apiserver,
 * every user is in `system:authenticated` or `system:unauthenticated`. Requests without a user are included. If the result is empty, the
 * policies are equivalent.
 */
export function diffRequests(
  before: AuditPolicy,
  after: AuditPolicy,
  bounds: WorkLimits = {},
): RequestChanges {
  const [old, now] = [indexDecisions(before), indexDecisions(after)];
  const pair = new PolicyPair(before, after, bounds);
  const credentials = listCredentialKinds({ rules: [...(before.rules ?? []), ...(after.rules ?? [])] });
  // Most pairs of rules have no request in common, so search once per pair before searching once per category.
  const withUser = pair.overlaps({
    isRelevant: (a, b) => old(a).key !== now(b).key,
    within: () => WITH_USER,
  });
  const withoutUser = pair.overlaps({
    isRelevant: (a, b) => old(a).keyWithoutUser !== now(b).keyWithoutUser,
    within: () => WITHOUT_USER,
  });
  const undecided = [...withUser.undecided, ...withoutUser.undecided];
  // Start with a fresh budget, so that the pairs already found are checked for leaks even if the first search hit the work limit.
  const details = new PolicyPair(before, after, bounds);
  const createSearch = ({ a, b }: Overlap): PairSearch => ({
    before: old(a).decision,
    after: now(b).decision,
    find: (within) => {
      const found = details.findBetween(a, b, within);
      if (found !== 'undecided') return found?.request;
      undecided.push({ a, b });
      return undefined;
    },
  });
  const changes = withUser.found.flatMap((overlap) => {
    const search = createSearch(overlap);
    const leaks = findPossibleLeaks(
      credentials,
      computeOutcome(search.before, 'write'),
      computeOutcome(search.after, 'write'),
    );
    return findPairChanges(search, overlap.request, leaks);
  });
  const reportedKeys = new Set(changes.map(toChangeKey));
  const failedLogins = withoutUser.found
    .flatMap((overlap) => diffRequest(createSearch(overlap), overlap.request) ?? [])
    .filter((change) => !reportedKeys.has(toChangeKey(change)));
  return {
    changes: [...changes, ...failedLogins].sort(compareByPriority),
    undecided: deduplicate(undecided).map(({ a, b }) => ({
      before: a,
      ...(b === undefined ? {} : { after: b }),
    })),
  };
}

/** Searches the requests that move from a rule of the old policy to a rule of the new policy. */
interface PairSearch {
  before: Decision;
  after: Decision;
  find: (within: RequestScope) => RequestAttributes | undefined;
}

/** Returns all credential leaks for a rule pair, plus one change per other kind. `example` must match both rules and have a user. */
function findPairChanges(
  search: PairSearch,
  example: RequestAttributes,
  possible: readonly PossibleLeak[],
): RequestChange[] {
  const leaks = possible.flatMap(({ credentials: { name, resources }, within }) => {
    const change = diffRequest(search, search.find(within));
    return change ? [{ change: { ...change, leaked: name }, resources: [...resources] }] : [];
  });
  const byKind = new Map<ChangeKind, RequestChange>();
  const first = leaks.length === 0 ? diffRequest(search, example) : undefined;
  if (first) byKind.set(first.kind, first);
  for (const { category, any, none = [] } of USER_CATEGORIES) {
    const candidate = diffCategory(search, category);
    const known = candidate && byKind.get(candidate.kind);
    // Prefer an example that shows a change in body logging to one that only shows a change in stages.
    if (!candidate || (known && (changesBody(known) || !changesBody(candidate)))) continue;
    const reported = leaks
      .filter(({ change }) => change.kind === candidate.kind)
      .map(({ resources }) => ({ resources }));
    const request = search.find({ any, none: [...none, ...reported] });
    if (request) byKind.set(candidate.kind, { ...candidate, request });
  }
  return [...leaks.map(({ change }) => change), ...byKind.values()];
}

function diffRequest(search: PairSearch, request: RequestAttributes | undefined): RequestChange | undefined {
  const change = request && diffCategory(search, categorizeRequest(request));
  return change && { ...change, request };
}

function diffCategory(
  search: PairSearch,
  category: RequestCategory,
): Omit<RequestChange, 'request'> | undefined {
  const [before, after] = [toRuleOutcome(search.before, category), toRuleOutcome(search.after, category)];
  const kind = classifyChange(before, after);
  return kind && { kind, before, after };
}

function changesBody({ before, after }: Pick<RequestChange, 'before' | 'after'>): boolean {
  return before.level !== after.level || before.omitsManagedFields !== after.omitsManagedFields;
}

function toRuleOutcome(decision: Decision, category: RequestCategory): RuleOutcome {
  return { rule: decision.rule, ruleLevel: decision.level, ...computeOutcome(decision, category) };
}

/** Returns a function that looks up a rule's decision (-1: no rule). Rules with the same `key` record requests identically. */
function indexDecisions(policy: AuditPolicy) {
  const { byRule, noMatch } = listDecisions(policy);
  const addKeys = (decision: Decision) => ({
    decision,
    key: JSON.stringify(USER_CATEGORIES.map(({ category }) => computeOutcome(decision, category))),
    keyWithoutUser: JSON.stringify(computeOutcome(decision, 'unauthenticated')),
  });
  const [rules, none] = [byRule.map(addKeys), addKeys(noMatch)];
  return (rule: number) => rules[rule] ?? none;
}

function toChangeKey({ before, after, kind }: RequestChange): string {
  return `${before.rule} ${after.rule} ${kind}`;
}

function deduplicate<T>(items: readonly T[]): T[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}

function compareByPriority(a: RequestChange, b: RequestChange): number {
  const leaks = Number(a.leaked === undefined) - Number(b.leaked === undefined);
  const kinds = CHANGE_KINDS.indexOf(a.kind) - CHANGE_KINDS.indexOf(b.kind);
  const levels = computeLevelDelta(a.before, a.after) - computeLevelDelta(b.before, b.after);
  return (
    leaks ||
    kinds ||
    levels ||
    rankRule(a.before) - rankRule(b.before) ||
    rankRule(a.after) - rankRule(b.after)
  );
}

/** Returns a sort key that places "no matching rule" after all real rules. */
function rankRule({ rule }: RuleOutcome): number {
  return rule < 0 ? Number.MAX_SAFE_INTEGER : rule;
}
