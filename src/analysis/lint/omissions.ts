import type { Change } from '../../policy/change.ts';
import { levelRank, type PolicyRule } from '../../policy/types.ts';
import { dropInternalTraffic } from '../presets/parts.ts';
import { ANONYMOUS } from '../request-space/accounts.ts';
import { narrowPattern } from '../request-space/narrow.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { Witness } from '../request-space/space.ts';
import { hasTooManyRules, checkReach, findWitness } from './decisions.ts';
import { insertRuleBefore } from './fix.ts';
import type { LintContext, RawFinding, SearchContext } from './rule.ts';
import { recordsBodies } from './sensitive.ts';

/** Routine traffic that policies often drop on purpose, even though other rules in the policy would match it. */
const NOISE: readonly RequestPattern[] = [
  { users: [ANONYMOUS] },
  ...dropInternalTraffic().map(({ rule }) => rule),
];

/** The requests that a rule misses because it does not list a verb or a subresource. */
export interface Omission {
  rule: number;
  pattern: RequestPattern;
  /** One example request for each rule that currently handles some of these requests, in rule order. */
  examples: readonly Witness[];
}

/** Replaces a rule's verbs or resources with `overrides`, then checks how the current policy handles the resulting requests. */
export function findOmission(
  context: SearchContext,
  rule: number,
  overrides: Pick<RequestPattern, 'verbs' | 'resources'>,
  except: readonly RequestPattern[] = [],
): Omission | undefined {
  const policyRule = context.rules[rule];
  if (policyRule === undefined || policyRule.level === 'None' || policyRule.nonResourceURLs?.length)
    return undefined;
  if (hasTooManyRules(context) || checkReach(context, rule).state !== 'reachable') return undefined;
  const pattern = narrowPattern({ ...policyRule, ...overrides }, {});
  if (pattern === undefined) return undefined;
  const [desired, ignored] = [{ ...pattern, hasUser: true }, [...NOISE, ...except]];
  const examples = [...context.rules.keys(), -1].flatMap(
    (other) => findWitness(context, other, desired, ignored) ?? [],
  );
  return { rule, pattern, examples };
}

/** Returns the examples that currently fall through to a later rule or match no rule. Extending this rule would capture them. */
export function listLaterExamples({ rule, examples }: Omission): Witness[] {
  return examples.filter((example) => example.rule < 0 || example.rule > rule);
}

/**
 * Recommends extending the rule, unless that would log some requests in less detail than a later rule does. In that case, recommends
 * inserting a new rule before the one that handles the example. `name` is how the hint refers to the requests.
 */
export function suggestOmissionFix(
  { rules, formatRule }: LintContext,
  omission: Omission,
  witness: Witness,
  { name, hint, changes }: { name: string; hint: string; changes: readonly Change[] },
): Pick<RawFinding, 'witness' | 'hint' | 'fix'> {
  const { level = 'None', omitManagedFields } = rules[omission.rule] ?? {};
  if (listLaterExamples(omission).every((example) => levelRank(example.level) <= levelRank(level)))
    return { witness, hint, fix: { changes } };
  const rule = { level, ...omission.pattern, ...(omitManagedFields !== undefined && { omitManagedFields }) };
  return {
    witness,
    hint: `record ${name} at ${level} in a rule ${witness.rule < 0 ? 'at the end' : `before ${formatRule(witness.rule)}`}`,
    fix: {
      changes: insertRuleBefore(
        rules,
        witness.rule,
        rule,
        `An earlier rule for the same objects does not match ${name}.`,
      ),
    },
  };
}

/**
 * Inserts a rule that logs requests before the rule at `index`. The new rule normally does not inherit the existing rule's verbs, because
 * that would leave another omission. It inherits them only if a later rule lists some of the same resources or logs their bodies.
 */
export function insertRecordingRule(
  context: LintContext,
  index: number,
  desired: PolicyRule,
  comment: string,
): Change[] {
  const { rules } = context;
  const policyRule = rules[index];
  if (policyRule === undefined) return insertRuleBefore(rules, index, desired, comment);
  const pattern = narrowPattern({ ...policyRule, verbs: [] }, desired) ?? {};
  const isOverruled = rules.some(
    ({ level, resources }, later) =>
      later > index &&
      (Boolean(resources?.length) || recordsBodies(level)) &&
      findWitness(context, later, pattern),
  );
  return insertRuleBefore(
    isOverruled ? rules : rules.with(index, { ...policyRule, verbs: [] }),
    index,
    desired,
    comment,
  );
}
