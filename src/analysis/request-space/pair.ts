import type { RequestAttributes } from '../../policy/evaluate.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { type RequestCondition, selectConditions, type RequestPattern } from './request-condition.ts';
import { findFirst, Solver, type Answer, type Bounds } from './solver.ts';

/** A request that policy A decides by its rule `a` and policy B by its rule `b`. Rule -1: no rule matches. */
export interface Overlap {
  a: number;
  b: number;
  request: RequestAttributes;
}

export interface Overlaps {
  /** One request for each pair of rules that overlap, sorted by `a`, then by `b`; -1 comes last. */
  found: readonly Overlap[];
  /** Pairs that reached the work limit. Without `b`, all relevant pairs of `a` that are not in `found`. */
  undecided: readonly { a: number; b?: number }[];
}

export interface OverlapQuery {
  /** Limits the search to these pairs of rules. Default: all. */
  isRelevant?: (a: number, b: number) => boolean;
  /** Limits the requests that count for a pair. Default: all. */
  within?: (a: number, b: number) => Limits | undefined;
}

/** Requests that match at least one pattern of `any`, each of `all`, and none of `none`. */
export interface Limits {
  any: readonly RequestPattern[];
  all?: readonly RequestPattern[];
  none?: readonly RequestPattern[];
}

/** Conditions for the requests that one rule decides (-1: no rule): all of `own` and none of `before`. */
interface Decider {
  rule: number;
  own: readonly RequestCondition[];
  before: readonly RequestCondition[];
}

/**
 * Finds requests by the rules that decide them in two policies, as exactly as `RequestSpace`. All questions share one
 * work limit.
 */
export class PolicyPair {
  readonly #solver: Solver;
  readonly #a: readonly Decider[];
  readonly #b: readonly Decider[];

  /** @param isASmall whether A has so few rules that preparing those of B costs more than it saves */
  constructor(a: AuditPolicy, b: AuditPolicy, bounds: Bounds = {}, isASmall = false) {
    this.#solver = new Solver(bounds);
    this.#a = this.#buildDeciders(a);
    this.#b = this.#buildDeciders(b, isASmall);
  }

  /**
   * Finds the pairs of rules that decide the same requests, with an example each. Each pair has its own work limit.
   */
  overlaps({ isRelevant = () => true, within = () => undefined }: OverlapQuery = {}): Overlaps {
    const found: Overlap[] = [];
    const undecided: { a: number; b?: number }[] = [];
    for (const a of this.#a) {
      // Irrelevant pairs take time too: two huge policies have too many to visit.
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

  /** Finds a request within the limits that a wanted pair of rules decides. */
  find(within: Limits, isRelevant: (a: number, b: number) => boolean): Answer<Overlap> {
    // Most rules do not overlap with a given pattern.
    const overlapsLimits = ({ own }: Decider) =>
      within.any.some((one) => this.#solver.findAny([...own, this.#solver.compile(one)], []) !== undefined);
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

  /** Finds a request within the limits that these two rules decide. */
  findBetween(a: number, b: number, within: Limits): Answer<Overlap> {
    const [one, other] = [this.#a.find(({ rule }) => rule === a), this.#b.find(({ rule }) => rule === b)];
    return one && other && this.#findOverlap(one, other, within);
  }

  #findOverlap(
    a: Decider,
    b: Decider,
    { any, all = [], none = [] }: Limits = { any: [{}] },
  ): Answer<Overlap> {
    const excluded = [...a.before, ...b.before, ...none.map((one) => this.#solver.compile(one))];
    return findFirst(any, (pattern) => {
      const required = [...a.own, ...b.own, ...[...all, pattern].map((one) => this.#solver.compile(one))];
      const request = this.#solver.find(required, excluded);
      return typeof request === 'object' ? { a: a.rule, b: b.rule, request } : request;
    });
  }

  /** Drops unreachable rules and, for each rule, the earlier rules that do not overlap with it. */
  #buildDeciders({ rules = [] }: AuditPolicy, keepsAll = false): Decider[] {
    const conditions = rules.map((rule) => this.#solver.compile(rule));
    return [...rules.keys(), -1].flatMap((rule) => {
      const { own, before } = selectConditions(conditions, rule);
      if (keepsAll) return [{ rule, own, before }];
      if (this.#solver.isExhausted) return [{ rule, own, before: [] }];
      const overlapping = before.filter((one) => this.#solver.findAny([...own, one], []) !== undefined);
      return this.#solver.findAny(own, overlapping) === undefined ? [] : [{ rule, own, before: overlapping }];
    });
  }
}
