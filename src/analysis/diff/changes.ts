import { type Decision, type RequestAttributes, listDecisions } from '../../policy/evaluate.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { credentialKindsOf } from '../lint/sensitive.ts';
import { type Limits, type Overlap, PolicyPair } from '../request-space/pair.ts';
import type { Bounds } from '../request-space/solver.ts';
import { possibleLeaks, type PossibleLeak } from './leaks.ts';
import {
  CHANGE_KINDS,
  changeOf,
  levelSteps,
  outcomeOf,
  sortOf,
  SORTS,
  type ChangeKind,
  type Outcome,
  type RequestSort,
} from './outcome.ts';

/** The deciding rule (-1: none) and what it records. */
export interface Side extends Outcome {
  rule: number;
  /** The level in the rule. `level` can be lower. */
  ruleLevel: string;
}

/** A change of outcome for one pair of deciding rules, with an example. */
export interface RequestChange {
  kind: ChangeKind;
  /** The credentials whose content is newly written to the log, such as `secrets`. */
  leaked?: string;
  before: Side;
  after: Side;
  request: RequestAttributes;
}

export interface RequestChanges {
  /** One entry for each pair of rules and kind of change or of credentials. Leaks come first, then the greatest losses. */
  changes: readonly RequestChange[];
  /** Pairs that exceeded the work limit. Without `after`, no pair with this `before` was finished. */
  undecided: readonly { before: number; after?: number }[];
}

const WITH_USER: Limits = { any: [{ hasUser: true }] };
const WITHOUT_USER: Limits = { any: [{ isUnauthenticated: true }] };
const SORTS_WITH_USER = SORTS.filter(({ sort }) => sort !== 'unauthenticated');

/**
 * Finds all requests that the two policies record differently, with an example for each pair of rules and kind of
 * change.
 *
 * Every user is in `system:authenticated` or `system:unauthenticated`, as in kube-apiserver; requests without a user
 * are included. If there are no changes and nothing is undecided, both policies record the same.
 */
export function requestChanges(before: AuditPolicy, after: AuditPolicy, bounds: Bounds = {}): RequestChanges {
  const [old, now] = [rulesOf(before), rulesOf(after)];
  const pair = new PolicyPair(before, after, bounds);
  const credentials = credentialKindsOf({ rules: [...(before.rules ?? []), ...(after.rules ?? [])] });
  // Most pairs of rules have no request in common, so one search for each pair comes before those for each sort.
  const ofUsers = pair.overlaps({
    isRelevant: (a, b) => old(a).key !== now(b).key,
    within: () => WITH_USER,
  });
  const ofNobody = pair.overlaps({
    isRelevant: (a, b) => old(a).keyWithoutUser !== now(b).keyWithoutUser,
    within: () => WITHOUT_USER,
  });
  const undecided = [...ofUsers.undecided, ...ofNobody.undecided];
  // A work limit of its own, so that the pairs found so far are checked for leaks even if the first limit is reached.
  const details = new PolicyPair(before, after, bounds);
  const searchOf = ({ a, b }: Overlap): PairSearch => ({
    before: old(a).decision,
    after: now(b).decision,
    find: (within) => {
      const found = details.between(a, b, within);
      if (found !== 'undecided') return found?.request;
      undecided.push({ a, b });
      return undefined;
    },
  });
  const changes = ofUsers.found.flatMap((overlap) => {
    const search = searchOf(overlap);
    const leaks = possibleLeaks(
      credentials,
      outcomeOf(search.before, 'write'),
      outcomeOf(search.after, 'write'),
    );
    return changesOfPair(search, overlap.request, leaks);
  });
  const told = new Set(changes.map(keyOf));
  const failedLogins = ofNobody.found
    .flatMap((overlap) => changeAt(searchOf(overlap), overlap.request) ?? [])
    .filter((change) => !told.has(keyOf(change)));
  return {
    changes: [...changes, ...failedLogins].sort(byUrgency),
    undecided: distinct(undecided).map(({ a, b }) => ({
      before: a,
      ...(b === undefined ? {} : { after: b }),
    })),
  };
}

/** Two rules, and a search among the requests that move from the one to the other. */
interface PairSearch {
  before: Decision;
  after: Decision;
  find: (within: Limits) => RequestAttributes | undefined;
}

/**
 * Returns the leaks of two rules, and an example for each other kind of change among their requests with a user.
 * @param example any of these requests
 */
function changesOfPair(
  search: PairSearch,
  example: RequestAttributes,
  possible: readonly PossibleLeak[],
): RequestChange[] {
  const leaks = possible.flatMap(({ credentials: { name, resources }, within }) => {
    const change = changeAt(search, search.find(within));
    return change ? [{ change: { ...change, leaked: name }, resources: [...resources] }] : [];
  });
  const byKind = new Map<ChangeKind, RequestChange>();
  const first = leaks.length === 0 ? changeAt(search, example) : undefined;
  if (first) byKind.set(first.kind, first);
  for (const { sort, any, none = [] } of SORTS_WITH_USER) {
    const wanted = changeOfSort(search, sort);
    const known = wanted && byKind.get(wanted.kind);
    // An example whose body changes is better than one that only changes its stages.
    if (!wanted || (known && (changesBody(known) || !changesBody(wanted)))) continue;
    const reported = leaks
      .filter(({ change }) => change.kind === wanted.kind)
      .map(({ resources }) => ({ resources }));
    const request = search.find({ any, none: [...none, ...reported] });
    if (request) byKind.set(wanted.kind, { ...wanted, request });
  }
  return [...leaks.map(({ change }) => change), ...byKind.values()];
}

function changeAt(search: PairSearch, request: RequestAttributes | undefined): RequestChange | undefined {
  const change = request && changeOfSort(search, sortOf(request));
  return change && { ...change, request };
}

function changeOfSort(search: PairSearch, sort: RequestSort): Omit<RequestChange, 'request'> | undefined {
  const [before, after] = [sideOf(search.before, sort), sideOf(search.after, sort)];
  const kind = changeOf(before, after);
  return kind && { kind, before, after };
}

function changesBody({ before, after }: Pick<RequestChange, 'before' | 'after'>): boolean {
  return before.level !== after.level || before.omitsManagedFields !== after.omitsManagedFields;
}

function sideOf(decision: Decision, sort: RequestSort): Side {
  return { rule: decision.rule, ruleLevel: decision.level, ...outcomeOf(decision, sort) };
}

/** Returns the decision of each rule (-1: none). Rules with equal keys record their requests alike. */
function rulesOf(policy: AuditPolicy) {
  const { byRule, noMatch } = listDecisions(policy);
  const withKeys = (decision: Decision) => ({
    decision,
    key: JSON.stringify(SORTS_WITH_USER.map(({ sort }) => outcomeOf(decision, sort))),
    keyWithoutUser: JSON.stringify(outcomeOf(decision, 'unauthenticated')),
  });
  const [rules, none] = [byRule.map(withKeys), withKeys(noMatch)];
  return (rule: number) => rules[rule] ?? none;
}

function keyOf({ before, after, kind }: RequestChange): string {
  return `${before.rule} ${after.rule} ${kind}`;
}

function distinct<T>(items: readonly T[]): T[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}

function byUrgency(a: RequestChange, b: RequestChange): number {
  const leaks = Number(a.leaked === undefined) - Number(b.leaked === undefined);
  const kinds = CHANGE_KINDS.indexOf(a.kind) - CHANGE_KINDS.indexOf(b.kind);
  const levels = levelSteps(a.before, a.after) - levelSteps(b.before, b.after);
  return leaks || kinds || levels || place(a.before) - place(b.before) || place(a.after) - place(b.after);
}

/** Sorts "no rule" last. */
function place({ rule }: Side): number {
  return rule < 0 ? Number.MAX_SAFE_INTEGER : rule;
}
