import { compilePolicy, compileRule, listDecisions } from '../../../policy/evaluate.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import { isCollectionRequest } from '../../../policy/request-path.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import { NAMELESS_VERBS, toMatchable } from '../matchable.ts';
import type { RequestPattern } from '../../request-space/request-condition.ts';
import type { Operation } from './operations.ts';

/** What is left of a rule once the verb and the resource are known. An empty list matches everything. */
type Conditions = [users: string[], groups: string[], namespaces: string[], names: string[]];

/** A rule that can decide an operation. Equal conditions have equal keys. */
export interface Branch {
  /** -1 stands for the requests that no rule matches. */
  rule: number;
  isHarmful: boolean;
  key: string;
  conditions: Conditions;
  pattern: RequestPattern;
}

/** The branches for one operation, in the policy's order. Only the last has no conditions. */
export class Branches {
  readonly list: readonly Branch[];
  readonly #places: ReadonlyMap<string, number>;
  readonly #digests = new Map<Branch, string>();

  constructor(list: readonly Branch[]) {
    this.list = list;
    this.#places = new Map(list.map(({ key }, place) => [key, place]));
  }

  listEarlier({ key }: Branch): Branch[] {
    return this.list.slice(0, this.#places.get(key));
  }

  /** Whether a branch with the conditions of `other` comes before `own`. `other` can belong to another policy. */
  isPrecededBy(own: Branch, other: Branch): boolean {
    return (this.#places.get(other.key) ?? Infinity) < (this.#places.get(own.key) ?? 0);
  }

  /** Identifies the requests that a branch harms, by its conditions and those of the earlier branches that protect some of them. */
  digest(branch: Branch): string {
    const listProtecting = () =>
      this.listEarlier(branch).filter((other) => !other.isHarmful && mayOverlap(branch, other));
    const digest =
      this.#digests.get(branch) ??
      sha256Hex(
        [
          branch.key,
          ...listProtecting()
            .map(({ key }) => key)
            .sort(),
        ].join(),
      );
    this.#digests.set(branch, digest);
    return digest;
  }
}

const GROUPS = 1;

/** A request has one user, one namespace and one name, but several groups. */
export function mayOverlap({ conditions }: Branch, other: Branch): boolean {
  return conditions.every((own, field) => {
    const others = other.conditions[field] ?? [];
    return (
      field === GROUPS ||
      own.length === 0 ||
      others.length === 0 ||
      own.some((value) => others.includes(value))
    );
  });
}

const NO_CONDITIONS: Conditions = [[], [], [], []];

/** Returns a function that selects an operation's branches. Operations that the policy treats alike get the same object. */
export function compileBranches(policy: AuditPolicy): (operation: Operation) => Branches {
  const { byRule, noMatch } = listDecisions(policy);
  const decide = compilePolicy(policy);
  const rules = [...(policy.rules ?? []), { level: 'None' }].flatMap((written, index) => {
    const rule = toMatchable(written);
    return rule === undefined || rule.nonResourceURLs?.length
      ? []
      : { decision: byRule[index] ?? noMatch, reduce: compileReduction(rule) };
  });
  const shared = new Map<string, Branches>();
  return (operation) => {
    const found = new Map<string, Omit<Branch, 'pattern'>>();
    const candidates = operation.isExact
      ? [{ decision: decide(operation.request), reduce: () => NO_CONDITIONS }]
      : rules;
    for (const { decision, reduce } of candidates) {
      const conditions = reduce(operation);
      if (conditions === undefined) continue;
      const key = JSON.stringify(conditions);
      if (!found.has(key))
        found.set(key, { rule: decision.rule, isHarmful: operation.isHarmedBy(decision), key, conditions });
      if (conditions.every(({ length }) => length === 0)) break;
    }
    const list = [...found.values()];
    const signature = list.map(({ rule, isHarmful, key }) => `${rule}${String(isHarmful)}${key}`).join();
    return shared.getOrInsertComputed(
      signature,
      () => new Branches(list.map((branch) => ({ ...branch, pattern: toPattern(branch.conditions) }))),
    );
  };
}

function toPattern([users, userGroups, namespaces, resourceNames]: Conditions): RequestPattern {
  return { users, userGroups, namespaces, resources: [{ group: '*', resources: ['*'], resourceNames }] };
}

/** The returned function gives undefined if the rule matches no request of an operation. */
function compileReduction(rule: RequestPattern): (operation: Operation) => Conditions | undefined {
  const [users, groups, listed] = [
    sortUnique(rule.users),
    sortUnique(rule.userGroups),
    sortUnique(rule.namespaces),
  ];
  const entries = (rule.resources?.length ? rule.resources : [{ group: '*' }]).map(
    ({ resourceNames = [], ...entry }) => ({
      resourceNames,
      matches: compileRule({ level: '', verbs: rule.verbs ?? [], resources: [entry] }),
    }),
  );
  return ({ request, isNamespaced }) => {
    const lists = entries.filter(({ matches }) => matches(request)).map(({ resourceNames }) => resourceNames);
    if (lists.length === 0) return undefined;
    const { verb, resource, subresource } = request;
    const isListing = verb === 'list' || verb === 'watch';
    const hasName = !isCollectionRequest(verb, subresource);
    // A request for an existing Namespace counts as being in that namespace.
    const hasNamespace = resource === 'namespaces' ? !NAMELESS_VERBS.includes(verb) : isNamespaced;
    const namespaces = reduceValues(listed, isListing ? undefined : hasNamespace);
    const names = reduceValues(
      lists.some(({ length }) => length === 0) ? [] : sortUnique(lists.flat()),
      isListing ? undefined : hasName,
    );
    return namespaces && names && [users, groups, namespaces, names];
  };
}

/** @param hasValue whether the operation's requests have this field, or undefined if only some of them do */
function reduceValues(values: string[], hasValue: boolean | undefined): string[] | undefined {
  if (values.length === 0 || hasValue === undefined) return values;
  if (!hasValue) return values.includes('') ? [] : undefined;
  const left = values.filter((value) => value !== '');
  return left.length > 0 ? left : undefined;
}

function sortUnique(values: readonly string[] = []): string[] {
  return [...new Set(values)].sort();
}
