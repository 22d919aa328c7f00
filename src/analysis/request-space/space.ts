import type { RequestAttributes } from '../../policy/evaluate.ts';
import { dropInvalidNames } from '../../policy/names.ts';
import type { AuditPolicy, PolicyRule } from '../../policy/types.ts';
import { AUTHENTICATED } from './accounts.ts';
import {
  type RequestCondition,
  compileCondition,
  selectConditions,
  type RequestPattern,
} from './request-condition.ts';
import { Solver, type Answer, type Bounds } from './solver.ts';

/** Matches no request: no resource has two slashes. */
export const MATCH_NOTHING: RequestPattern = { resources: [{ resources: ['//'] }] };

const REQUESTERS = { anybody: [], loggedIn: [compileCondition({ userGroups: [AUTHENTICATED] })] };

/** A request and the policy's decision about it. */
export interface Witness {
  request: RequestAttributes;
  /** -1: no rule matches. */
  rule: number;
  level: string;
  /** The line of the rule, if the policy was read from text. */
  line?: number;
}

export type Reach =
  | { state: 'reachable' | 'undecided' }
  /** The earlier rules that together match all requests of the rule. Each of them is necessary. */
  | { state: 'unreachable'; coveredBy: readonly number[] }
  /** The rule matches no request, even as the first rule. */
  | { state: 'empty' };

/**
 * Answers questions about every possible request. An answer is certain, or 'undecided' if it would take too long.
 * Requests that nobody sends count too, such as a `list` of a single object.
 */
export class RequestSpace {
  readonly #levels: readonly string[];
  readonly #rules: readonly RequestCondition[];
  readonly #solver: Solver;
  readonly #reach = new Map<string, Reach>();

  /** @param toMatchable removes the values of a rule that no request has; undefined if nothing is left */
  constructor(
    { rules = [] }: AuditPolicy,
    bounds: Bounds = {},
    toMatchable: (rule: PolicyRule) => PolicyRule | undefined = dropInvalidNames,
  ) {
    this.#levels = rules.map(({ level }) => level);
    this.#rules = rules.map((rule) => compileCondition(toMatchable(rule) ?? MATCH_NOTHING));
    this.#solver = new Solver({ maxTotal: 5_000_000, ...bounds });
  }

  /** Checks whether any request reaches a rule. If not, returns the earlier rules that match them all. */
  reach(rule: number, of: keyof typeof REQUESTERS = 'anybody'): Reach {
    const key = `${rule} ${of}`;
    const known = this.#reach.get(key) ?? this.#search(rule, REQUESTERS[of]);
    this.#reach.set(key, known);
    return known;
  }

  #search(rule: number, requesters: readonly RequestCondition[]): Reach {
    const { own: conditions, before } = selectConditions(this.#rules, rule);
    const own = [...conditions, ...requesters];
    const used = new Set<RequestCondition>();
    const found = this.#solver.findAny(own, before, used);
    if (found !== undefined) return { state: found === 'undecided' ? found : 'reachable' };
    return used.size === 0
      ? { state: 'empty' }
      : { state: 'unreachable', coveredBy: this.#minimizeCover(own, used) };
  }

  /**
   * Finds a request of the pattern that this rule decides (-1: no rule).
   * @param except requests to ignore
   */
  findRequest(
    rule: number,
    pattern: RequestPattern,
    except: readonly RequestPattern[] = [],
  ): Answer<Witness> {
    if (this.#solver.isExhausted) return 'undecided';
    const { own, before } = selectConditions(this.#rules, rule);
    const request = this.#solver.find(
      [...own, this.#solver.compile(pattern)],
      [...before, ...except.map((one) => this.#solver.compile(one))],
    );
    if (typeof request !== 'object') return request;
    return { request, rule, level: this.#levels[rule] ?? 'None' };
  }

  /** Drops rules that are not necessary to cover the others. */
  #minimizeCover(own: readonly RequestCondition[], used: ReadonlySet<RequestCondition>): number[] {
    let needed = this.#rules.filter((one) => used.has(one));
    for (const one of needed.toReversed()) {
      const others = needed.filter((other) => other !== one);
      if (this.#solver.findAny(own, others) === undefined) needed = others;
    }
    return needed.map((one) => this.#rules.indexOf(one));
  }
}
