import { type Decision, listDecisions, type RequestAttributes } from '../../../policy/evaluate.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import { getRequestKind, hasNoEvent, LONG_RUNNING } from '../../recorded-stages.ts';
import type { RequestCondition } from '../../request-space/request-condition.ts';
import { type Answer, findFirst, type Solver } from '../../request-space/solver.ts';
import { toMatchable } from '../matchable.ts';
import { matchesUser, type UnauthenticatedRequests } from '../unauthenticated.ts';

/** A rule that can match a class of requests without a login. */
interface IndexedRule {
  decision: Decision;
  condition: RequestCondition;
  isLost: boolean;
}

/** Searches one class of requests without a login. They matter for every verb and resource, so they cannot be listed as operations. */
export class UnauthenticatedSearch {
  readonly requests: UnauthenticatedRequests;
  /** The rules (-1: no rule) that lose such a request if one reaches them. */
  readonly losingRules: ReadonlyMap<number, IndexedRule>;
  readonly #solver: Solver;
  readonly #rules: readonly IndexedRule[];
  readonly #previous: readonly IndexedRule[] | undefined;

  constructor(requests: UnauthenticatedRequests, solver: Solver, policy: AuditPolicy, before?: AuditPolicy) {
    this.requests = requests;
    this.#solver = solver;
    this.#rules = this.#listCandidates(policy);
    this.#previous = before && this.#listCandidates(before);
    this.losingRules = new Map(
      this.#rules.filter(({ isLost }) => isLost).map((each) => [each.decision.rule, each]),
    );
  }

  /** Finds a request that reaches a losing rule, and that was recorded before the edit. */
  find(rule: number): Answer {
    const solver = this.#solver;
    const own = this.losingRules.get(rule);
    if (own === undefined) return undefined;
    const { pattern, request } = this.requests;
    const recorded = request.user === null || hasNoEvent(own.decision, 'long') ? [] : LONG_RUNNING;
    const origins = this.#previous?.filter(({ isLost }) => !isLost) ?? [undefined];
    return findFirst<IndexedRule | undefined, RequestAttributes>(origins, (origin) => {
      if (solver.isExhausted) return 'undecided';
      if (origin && solver.rulesOut(own.condition, origin.condition)) return undefined;
      const earlier = [
        ...listEarlier(own, this.#rules),
        ...(origin ? listEarlier(origin, this.#previous) : []),
      ];
      return solver.find(
        [solver.compile(pattern), own.condition, ...(origin ? [origin.condition] : [])],
        [...earlier.map(({ condition }) => condition), ...recorded.map((each) => solver.compile(each))],
      );
    });
  }

  /** Identifies the requests that a rule loses, by its conditions and those of the earlier rules that protect some of them. */
  listKeys(rule: number): string[] {
    const own = this.losingRules.get(rule);
    if (own === undefined) return [];
    const protecting = listEarlier(own, this.#rules).filter(
      ({ condition, isLost }) => !isLost && this.#solver.findAny([own.condition, condition], []),
    );
    return [own, ...protecting].map(({ condition: { pattern }, isLost }) => {
      const resources = pattern.resources?.flatMap(
        ({ group = '', resources: names = [], resourceNames = [] }) =>
          (names.length > 0 ? names : ['*']).map(
            (name) => `${group}/${name} ${resourceNames.toSorted().join()}`,
          ),
      );
      const lists = [pattern.verbs, pattern.namespaces, resources].map((list) => [...new Set(list)].sort());
      return JSON.stringify([this.requests.request.user, isLost, ...lists]);
    });
  }

  #listCandidates(policy: AuditPolicy): IndexedRule[] {
    const { request } = this.requests;
    const { byRule, noMatch } = listDecisions(policy);
    return [...(policy.rules ?? []), { level: 'None' }].flatMap((written, index) => {
      const rule = matchesUser(written, request) ? toMatchable(written) : undefined;
      if (rule === undefined || rule.nonResourceURLs?.length) return [];
      const decision = byRule[index] ?? noMatch;
      return {
        decision,
        condition: this.#solver.compile(rule),
        isLost: hasNoEvent(decision, getRequestKind(request)),
      };
    });
  }
}

function listEarlier(rule: IndexedRule, rules: readonly IndexedRule[] = []): IndexedRule[] {
  return rules.slice(0, rules.indexOf(rule));
}
