import { type AuditPolicy, levelRank, type PolicyRule } from '../../policy/types.ts';
import { toMatchable } from '../lint/matchable.ts';
import { recordsBodies } from '../lint/sensitive.ts';
import { narrowPattern } from '../request-space/narrow.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import { Solver } from '../request-space/solver.ts';
import type { Minimum } from './minimum.ts';

/** A rule that must be inserted before an existing rule so that the policy meets the minimum. */
export interface MissingRule {
  level: string;
  conditions: RequestPattern;
  /** The requirements that this rule satisfies. Empty if the rule only keeps exempt requests logged as they were before. */
  reasons: readonly string[];
}

/** The rule that violates the minimum policy, and a function that searches all possible requests. */
interface SearchScope {
  rules: readonly PolicyRule[];
  /** The index of the violating rule, or -1 if no rule matches. */
  index: number;
  own: RequestPattern;
  /** Whether some request could match every pattern in `all` without matching any pattern in `none`. */
  exists: (all: readonly RequestPattern[], none: readonly RequestPattern[]) => boolean;
}

/**
 * Returns the rules to insert before the policy rule at `index` (-1: no rule). Each one is a copy of a rule from the minimum policy,
 * narrowed to the requests that the rule at `index` matches. The result keeps the original order, and has one rule for each requirement in
 * `violated` and one for each exemption whose requests would otherwise be logged.
 */
export function findMissingRules(
  { policy: { rules: requirements = [] }, reasons }: Minimum,
  { rules = [] }: AuditPolicy,
  index: number,
  violated: readonly number[],
): MissingRule[] {
  const solver = new Solver({});
  const prepare = (patterns: readonly RequestPattern[]) => patterns.map((pattern) => solver.compile(pattern));
  const scope: SearchScope = {
    rules,
    index,
    own: rules[index] ?? {},
    exists: (all, none) => solver.findAny(prepare(all), prepare(none)) !== undefined,
  };
  const before = index < 0 ? rules : rules.slice(0, index);
  const isDecided = (requirement: number, ...patterns: RequestPattern[]) =>
    scope.exists(
      [scope.own, requirements[requirement] ?? {}, ...patterns],
      [...before, ...requirements.slice(0, requirement)],
    );
  const raised = requirements.map((requirement, i) => {
    if (!violated.includes(i)) return undefined;
    const pattern = { ...requirement, ...chooseGroups(scope, requirement, requirements.slice(0, i)) };
    return narrowToRequests(scope, pattern, (accounts) => isDecided(i, accounts));
  });
  const missing = requirements.flatMap((requirement, i): MissingRule[] => {
    const conditions = raised[i];
    if (conditions) return [{ level: requirement.level, conditions, reasons: [reasons[i] ?? ''] }];
    const higher = raised.flatMap((later, j) =>
      later && j > i && levelRank(requirements[j]?.level ?? 'None') > levelRank(requirement.level)
        ? [later]
        : [],
    );
    const exempt = narrowToRequests(scope, requirement, (accounts) =>
      higher.some((later) => isDecided(i, accounts, later)),
    );
    // A rule that is inserted for an exemption must not capture requests that later rules currently handle.
    const groups = exempt?.userGroups?.filter((group) => isWithinOwnGroups(scope, group));
    if (exempt === undefined || groups?.length === 0 || violated.includes(i)) return [];
    const level = rules[index]?.level ?? 'None';
    return [{ level, conditions: { ...exempt, ...(groups && { userGroups: groups }) }, reasons: [] }];
  });
  return missing.reduce(mergeWithLast, []);
}

/** Intersects a pattern with the violating rule, and removes the users and groups that are not needed. */
function narrowToRequests(
  { own }: SearchScope,
  pattern: RequestPattern,
  isNeeded: (accounts: RequestPattern) => boolean,
): RequestPattern | undefined {
  const shared = isNeeded({}) ? narrowPattern(own, pattern) : undefined;
  if (shared === undefined) return undefined;
  const users = shared.users?.filter((user) => isNeeded({ users: [user] }));
  const userGroups = shared.userGroups?.filter((group) => isNeeded({ userGroups: [group] }));
  if (users?.length === 0 || userGroups?.length === 0) return undefined;
  const possible = toMatchable({
    level: '',
    ...shared,
    ...(users && { users }),
    ...(userGroups && { userGroups }),
  });
  return possible && narrowPattern(possible, {});
}

/**
 * Chooses the groups for a new rule, since a rule cannot require membership in two groups at once. By default it uses the requirement's
 * groups, even though the new rule then captures requests from later rules. It uses the violating rule's groups instead if a later rule
 * logs more detail or drops exempt requests.
 */
function chooseGroups(
  scope: SearchScope,
  requirement: PolicyRule,
  earlier: readonly PolicyRule[],
): RequestPattern {
  const { rules, index, own, exists } = scope;
  const wide = narrowPattern(own, requirement);
  if (!wide?.userGroups?.some((group) => !isWithinOwnGroups(scope, group))) return {};
  const exemptions = earlier.filter(({ level }) => levelRank(level) < levelRank(requirement.level));
  const isHarmful = [...rules, { level: 'None' }].some((later, i) => {
    const decides = (...patterns: RequestPattern[]) => exists([later, wide, ...patterns], rules.slice(0, i));
    if (i <= index || !decides()) return false;
    const steps = levelRank(later.level) - levelRank(requirement.level);
    if (steps < 0 && exemptions.some((exemption) => decides(exemption))) return true;
    // The new rule copies the omitStages of the violating rule, and may omit managed fields.
    const keepsStages = (rules[index]?.omitStages ?? []).every((stage) => later.omitStages?.includes(stage));
    return later.level !== 'None' && (steps > 0 || recordsBodies(later.level) || !keepsStages);
  });
  return isHarmful ? { userGroups: own.userGroups ?? [] } : {};
}

function isWithinOwnGroups({ own: { userGroups = [] }, exists }: SearchScope, group: string): boolean {
  return !exists([{ userGroups: [group] }], [{ userGroups }]);
}

/** Merges adjacent rules that differ only in their resources. */
function mergeWithLast(merged: MissingRule[], next: MissingRule): MissingRule[] {
  const last = merged.at(-1);
  const describe = ({ level, conditions, reasons }: MissingRule) =>
    JSON.stringify([level, reasons.length > 0, { ...conditions, resources: undefined }]);
  const [first, second] = [last?.conditions.resources, next.conditions.resources];
  if (!last || !first || !second || describe(last) !== describe(next)) return [...merged, next];
  const conditions = narrowPattern({ ...last.conditions, resources: [...first, ...second] }, {}) ?? {};
  return merged.with(-1, { ...last, conditions, reasons: [...new Set([...last.reasons, ...next.reasons])] });
}
