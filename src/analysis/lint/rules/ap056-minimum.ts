import { belowMinimum, inventedText, type Shortfall } from '../../minimum/search.ts';
import type { Minimum } from '../../minimum/minimum.ts';
import { type Fix, removeFrom, ruleBefore } from '../fix.ts';
import { ALL_PROFILES, type LintContext, type LintRule, type RawFinding } from '../rule.ts';
import { recordsBodies } from '../sensitive.ts';

export const rule: LintRule = {
  id: 'AP056',
  severity: 'error',
  profiles: ALL_PROFILES,
  explains: 'any',
  isMandatory: true,
  docs: {
    title: "less is recorded than the platform's minimum demands",
    why: 'The minimum of `--minimum` says what every policy must record at least. No `lint-ignore` suppresses this finding. In the examples, the minimum demands Metadata for secrets.',
    fix: 'Record the requests in a rule before the one that drops them. `lint --fix` inserts it.',
    minimum: `rules:
# Who used a secret.
- level: Metadata
  resources: [{resources: [secrets]}]`,
    bad: `rules:
- level: None
  users: [backup]
- level: Metadata`,
    good: `rules:
- level: Metadata
  users: [backup]
  resources: [{resources: [secrets]}]
- level: None
  users: [backup]
- level: Metadata`,
  },
  check: (context) =>
    context.minimums.flatMap((minimum) => {
      const { shortfalls, isUndecided } = belowMinimum(minimum, context.policy);
      return [
        ...shortfalls.map((one) => findingOf(context, minimum, one)),
        ...(isUndecided ? [UNDECIDED] : []),
      ];
    }),
};

const UNDECIDED: RawFinding = {
  at: ['rules'],
  severity: 'warning',
  message: 'the policy is too large to be compared with the minimum, so it may break it',
  hint: 'merge rules that differ in only one list',
};

function findingOf(context: LintContext, minimum: Minimum, shortfall: Shortfall): RawFinding {
  const { reason, rule: index, request, wanted, found } = shortfall;
  const { level = 'None' } = context.rules[index] ?? {};
  const lacksOutcome = found === 'None' && level !== 'None';
  const effect = lacksOutcome
    ? 'omits the stages with the outcome'
    : found === 'None'
      ? 'drops it'
      : `has only ${found}`;
  const isOfRule = context.rules[index]?.omitStages?.includes('ResponseComplete') === true && lacksOutcome;
  const { omitStages = [] } = (isOfRule ? context.rules[index] : context.policy) ?? {};
  const omitted = omitStages.indexOf('ResponseComplete');
  const place = index < 0 ? 'at the end' : 'before this one';
  return {
    at: index < 0 ? ['rules'] : ['rules', index],
    severity: minimum.isWarning ? 'warning' : 'error',
    message: `the minimum demands ${wanted} for "${reason}", but ${index < 0 ? 'no rule matches' : `this rule ${effect}`}${inventedText(request)}`,
    witness: { request, rule: index, level },
    ...(omitted < 0
      ? {
          hint: `record these requests at ${wanted} in a rule ${place}`,
          fix: fixOf(context, minimum, shortfall),
        }
      : {
          hint: `remove ResponseComplete from omitStages of ${isOfRule ? 'this rule' : 'the policy'}`,
          fix: {
            changes: removeFrom([...(isOfRule ? ['rules', index] : []), 'omitStages'], omitStages, [omitted]),
          },
        }),
  };
}

/** The new rule takes only requests of the rule that breaks the minimum, so no other one records less than before. */
function fixOf(
  { policy, rules }: LintContext,
  minimum: Minimum,
  { demand, rule: index, reason }: Shortfall,
): Fix {
  const { level, users, userGroups, verbs, namespaces, resources, nonResourceURLs } = minimum.policy.rules?.[
    demand
  ] ?? { level: 'None' };
  const conditions = Object.entries({ users, userGroups, verbs, namespaces, resources, nonResourceURLs });
  const added = {
    level,
    ...Object.fromEntries(conditions.filter(([, list]) => list !== undefined)),
    ...(rules[index]?.omitStages?.includes('RequestReceived') && { omitStages: ['RequestReceived'] }),
    ...(recordsBodies(level) && policy.omitManagedFields === undefined && { omitManagedFields: true }),
  };
  // A script or a template would run or replace these characters, even in a comment.
  const comment = `Minimum: ${reason.replaceAll(/[$`\\{}%]/g, '')}.`;
  return { changes: ruleBefore(rules, index, added, comment) };
}
