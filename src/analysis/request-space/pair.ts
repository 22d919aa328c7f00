import type { RequestAttributes } from '../../policy/evaluate.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { type RequestCondition, selectConditions, type RequestPattern } from './request-condition.ts';
import { findFirst, Solver, type Answer, type WorkLimits } from './solver.ts';

/** A request whose first matching rule is `a` in policy A and `b` in policy B. An index of -1 means that no rule matches. */
export interface Overlap {
  a: number;
  b: number;
  request: RequestAttributes;
}

export interface OverlapResult {
  /** One request for each pair of rules that overlap, sorted by `a`, then by `b`; -1 comes last. */
  found: readonly Overlap[];
  /** The rule pairs whose search hit the work limit. If `b` is omitted, the entry applies to all relevant pairs with `a` not in `found`. */
  undecided: readonly { a: number; b?: number }[];
}

export interface OverlapQuery {
  /** Limits the search to certain pairs of rules. By default, all pairs are searched. */
  isRelevant?: (a: number, b: number) => boolean;
  /** Restricts which requests are searched for a given pair of rules. By default, all requests are searched. */
  within?: (a: number, b: number) => RequestScope | undefined;
}

/** Selects requests that match at least one pattern in `any`, every pattern in `all`, and no pattern in `none`. */
export interface RequestScope {
  any: readonly RequestPattern[];
  all?: readonly RequestPattern[];
  none?: readonly RequestPattern[];
}

/** A rule (-1: no rule) applies to the requests that match every condition in `own` and none of the conditions in `before`. */
interface DecidingRule {
  rule: number;
  own: readonly RequestCondition[];
  before: readonly RequestCondition[];
}

/** Like `RequestSpace`, but finds requests by the rule that they match in each of two policies. All queries share one work limit. */
export class PolicyPair {
  readonly #solver: Solver;
  readonly #a: readonly DecidingRule[];
  readonly #b: readonly DecidingRule[];

  /** @param isASmall whether policy A is so small that pruning the rules of policy B would cost more than it saves */
  constructor(a: AuditPolicy, b: AuditPolicy, bounds: WorkLimits = {}, isASmall = false) {
    this.#solver = new Solver(bounds);
    this.#a = this.#buildDeciders(a);
    this.#b = this.#buildDeciders(b, isASmall);
  }

  /** Finds the rule pairs that handle some of the same requests, with one example per pair. Each pair has its own work limit. */
  overlaps({ isRelevant = () => true, within = () => undefined }: OverlapQuery = {}): OverlapResult {
    const found: Overlap[] = [];
    const undecided: { a: number; b?: number }[] = [];
    for (const a of this.#a) {
      // Irrelevant pairs also count toward the work limit, because two huge policies have too many pairs to visit.
      this.#solver.spend(this.#b.length);
      for (const b of this.#b) {
        if (this.#solver.isExhausted) {
          undecided.push({ a: a.rule });
          break;
        }
        if (!isRelevant(a.rule, b.rule)) continue;
        const overlap = this.#findOverlap(a, b, within(a.rule, b.rule));
        if (overlap === 'undecided') undecided.push({ a: a.rule, b: b.rule });
        else if (overlap !== undefined) found.push(overlap);
      }
    }
    return { found, undecided };
  }

  /** Finds a request that satisfies `within` and is handled by any relevant pair of rules. */
  find(within: RequestScope, isRelevant: (a: number, b: number) => boolean): Answer<Overlap> {
    // Filter the rules first, since most of them do not overlap with any given pattern.
    const overlapsLimits = ({ own }: DecidingRule) =>
      within.any.some(
        (pattern) => this.#solver.findAny([...own, this.#solver.compile(pattern)], []) !== undefined,
      );
    const overlapping = this.#b.filter(overlapsLimits);
    return findFirst(this.#a.filter(overlapsLimits), (a) =>
      this.#solver.spend(overlapping.length)
        ? findFirst(
            overlapping.filter((b) => isRelevant(a.rule, b.rule)),
            (b) => this.#findOverlap(a, b, within),
          )
        : 'undecided',
    );
  }

  /** Finds a request that satisfies `within` and whose first matching rule is `a` in policy A and `b` in policy B. */
  findBetween(a: number, b: number, within: RequestScope): Answer<Overlap> {
    const [first, other] = [this.#a.find(({ rule }) => rule === a), this.#b.find(({ rule }) => rule === b)];
    return first && other && this.#findOverlap(first, other, within);
  }

  #findOverlap(
    a: DecidingRule,
    b: DecidingRule,
    { any, all = [], none = [] }: RequestScope = { any: [{}] },
  ): Answer<Overlap> {
    const excluded = [
      ...a.before,
      ...b.before,
      ...none.map((excludedPattern) => this.#solver.compile(excludedPattern)),
    ];
    return findFirst(any, (pattern) => {
      const required = [
        ...a.own,
        ...b.own,
        ...[...all, pattern].map((requiredPattern) => this.#solver.compile(requiredPattern)),
      ];
      const request = this.#solver.find(required, excluded);
      return typeof request === 'object' ? { a: a.rule, b: b.rule, request } : request;
    });
  }

  /** Prunes unreachable rules. For each remaining rule, keeps only the earlier rules that overlap with it. */
  #buildDeciders({ rules = [] }: AuditPolicy, keepsAll = false): DecidingRule[] {
    const conditions = rules.map((rule) => this.#solver.compile(rule));
    return [...rules.keys(), -1].flatMap((rule) => {
      const { own, before } = selectConditions(conditions, rule);
      if (keepsAll) return [{ rule, own, before }];
      if (this.#solver.isExhausted) return [{ rule, own, before: [] }];
      const overlapping = before.filter(
        (condition) => this.#solver.findAny([...own, condition], []) !== undefined,
      );
      return this.#solver.findAny(own, overlapping) === undefined ? [] : [{ rule, own, before: overlapping }];
    });
  }
}
