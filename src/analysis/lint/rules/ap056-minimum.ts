import { type Change, insertAt } from '../../../policy/change.ts';
import { compareVersions } from '../../../policy/kubernetes-version.ts';
import { levelRank, type PolicyRule } from '../../../policy/types.ts';
import type { Minimum } from '../../minimum/minimum.ts';
import { findMissingRules, type MissingRule } from '../../minimum/missing-rules.ts';
import { checkMinimum, formatInventedNote, type Shortfall } from '../../minimum/search.ts';
import { appendItems, removeItems } from '../fix.ts';
import { ALL_PROFILES, type LintContext, type LintRule, type RawFinding } from '../rule.ts';
import { recordsBodies } from '../sensitive.ts';
import { findRbacApply, YAML_APPLY_FIXED_IN } from './ap049-yaml-apply.ts';

export const rule: LintRule = {
  id: 'AP056',
  severity: 'error',
  profiles: ALL_PROFILES,
  explains: 'any',
  isMandatory: true,
  fixExemption: ({ minimums }) => ({
    // A rule cannot require two groups at once, so an inserted rule may use the violating rule's groups rather than the minimum's.
    addBodies: minimums
      .flatMap(({ policy }) => policy.rules ?? [])
      .filter(({ level }) => recordsBodies(level))
      .map((requirement) => ({ ...requirement, userGroups: [] })),
  }),
  docs: {
    title: "the policy records less than the platform's minimum requires",
    why: 'The file passed to `--minimum` defines what every policy must record. This finding cannot be suppressed with `lint-ignore`. In the examples, the minimum requires Metadata for Secrets.',
    fix: 'Record the requests in a rule above the rule that drops them. `lint --fix` inserts such a rule.',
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
      const { shortfalls, isUndecided } = checkMinimum(minimum, context.policy);
      return [
        ...[...Map.groupBy(shortfalls, (shortfall) => shortfall.rule)].flatMap(([index, group]) =>
          describeShortfalls(context, minimum, index, group),
        ),
        ...(isUndecided ? [TOO_LARGE_FINDING] : []),
      ];
    }),
};

const TOO_LARGE_FINDING: RawFinding = {
  at: ['rules'],
  severity: 'warning',
  message: 'the policy is too large to be compared with the minimum, so it may not meet it',
  hint: 'merge rules that differ in only one list',
};

const FIRST_STAGE = 'RequestReceived';
const YAML_APPLY_WARNING = 'up to Kubernetes 1.36 a server-side apply in YAML leaves only the first event';

/** Returns a single finding for all the requirements that a rule (-1: no rule) violates. */
function describeShortfalls(
  context: LintContext,
  minimum: Minimum,
  index: number,
  shortfalls: readonly Shortfall[],
): RawFinding[] {
  const example = shortfalls.find(({ request }) => formatInventedNote(request) === '') ?? shortfalls[0];
  if (example === undefined) return [];
  const { request, found } = example;
  const { level = 'None' } = context.rules[index] ?? {};
  const required = [...Map.groupBy(shortfalls, ({ requiredLevel }) => requiredLevel)].map(
    ([requiredLevel, atLevel]) => `${requiredLevel} for ${summarizeReasons(atLevel)}`,
  );
  const requirements = [
    ...new Set(shortfalls.map(({ requiredLevel, reason }) => `${requiredLevel} for "${reason}"`)),
  ];
  const drops = `drops ${shortfalls.length > 1 ? 'them' : 'it'}`;
  const effect =
    level === 'None'
      ? drops
      : found === 'None'
        ? 'omits the stages that record the outcome'
        : `has only ${found}`;
  const cause = index < 0 ? 'no rule matches' : `this rule ${effect}`;
  return [
    {
      at: index < 0 ? ['rules'] : ['rules', index],
      severity: minimum.isWarning ? 'warning' : 'error',
      message: `the minimum requires ${required.join(' and ')}, but ${cause}${formatInventedNote(request)}`,
      ...(requirements.length > 1 && { requirements }),
      witness: { request, rule: index, level },
      ...buildAdvice(context, minimum, index, shortfalls),
    },
  ];
}

/** A rule that drops much can violate a dozen requirements, so several are counted here and listed below the finding. */
function summarizeReasons(shortfalls: readonly Shortfall[]): string {
  const [first = '', ...others] = new Set(shortfalls.map(({ reason }) => reason));
  return others.length === 0 ? `"${first}"` : `${others.length + 1} kinds of requests`;
}

function buildAdvice(
  context: LintContext,
  minimum: Minimum,
  index: number,
  shortfalls: readonly Shortfall[],
): Pick<RawFinding, 'hint' | 'fix'> {
  const { policy, rules } = context;
  const { omitStages = [] } = policy;
  const removeStage = (stage: string) => removeItems(['omitStages'], omitStages, [omitStages.indexOf(stage)]);
  if (omitStages.includes('ResponseComplete'))
    return {
      hint: 'remove ResponseComplete from omitStages of the policy',
      fix: { changes: removeStage('ResponseComplete') },
    };
  const violated = shortfalls.map(({ requirement }) => requirement);
  const missing = findMissingRules(minimum, policy, index, violated);
  if (missing.length === 0)
    return {
      hint: 'fix the name in the example. lint cannot insert a rule for an unknown name',
    };
  const levels = [...new Set(shortfalls.map(({ requiredLevel }) => requiredLevel))].join(' or ');
  const count = missing.length > 1 ? 'rules' : 'a rule';
  const hint = `record these requests at ${levels} in ${count} ${index < 0 ? 'at the end' : 'before this one'}`;
  // A rule cannot re-enable a stage that is omitted at the policy level.
  const isMoved =
    omitStages.includes(FIRST_STAGE) && missing.some((newRule) => needsFirstStage(context, newRule));
  const inserted = missing.map((newRule, i) =>
    insertAt(
      ['rules', (index < 0 ? rules.length : index) + i],
      buildRule(context, index, newRule, isMoved),
      buildComment(context, newRule),
    ),
  );
  if (!isMoved) return { hint, fix: { changes: inserted } };
  // A rule for RBAC objects needs the stage for the same reason as the new rules. In a rule for all resources, it would double the log.
  const moved = rules.flatMap(({ level, omitStages: own, resources }, i): Change[] =>
    level === 'None' || own?.includes(FIRST_STAGE) || (resources?.length && findRbacApply(context, i))
      ? []
      : appendItems(['rules', i, 'omitStages'], own, [FIRST_STAGE]),
  );
  return {
    hint: `${hint}, and omit ${FIRST_STAGE} in the other rules instead of the policy: with bodies, ${YAML_APPLY_WARNING}`,
    fix: { changes: [...moved, ...removeStage(FIRST_STAGE), ...inserted] },
  };
}

/** Whether a new rule would log the bodies of server-side applies, which causes their final event to be lost (AP049). */
function needsFirstStage({ version }: LintContext, { level, conditions, reasons }: MissingRule): boolean {
  const isApplied = conditions.nonResourceURLs === undefined && conditions.verbs?.includes('patch') !== false;
  const isAffected = compareVersions(version, YAML_APPLY_FIXED_IN) < 0;
  return reasons.length > 0 && recordsBodies(level) && isApplied && isAffected;
}

/** Builds a rule that logs at least as much as the violating rule. `isMoved` is set if RequestReceived must be omitted per rule. */
function buildRule(context: LintContext, index: number, missing: MissingRule, isMoved: boolean): PolicyRule {
  const {
    level: ownLevel = 'None',
    omitStages: ownStages = [],
    omitManagedFields,
  } = context.rules[index] ?? {};
  const level = levelRank(ownLevel) > levelRank(missing.level) ? ownLevel : missing.level;
  if (level === 'None') return { level, ...missing.conditions };
  const isExemption = missing.reasons.length === 0;
  // A None rule has no omitStages to copy. Omit RequestReceived if all the other rules omit it.
  const isUsual = ownLevel === 'None' && isOmittedByAllRules(context);
  const omitStages = [...new Set([...ownStages, ...(isMoved || isUsual ? [FIRST_STAGE] : [])])].filter(
    (stage) => isExemption || (stage === FIRST_STAGE && !needsFirstStage(context, missing)),
  );
  const hasNewBodies = recordsBodies(level) && !recordsBodies(ownLevel);
  return {
    level,
    ...missing.conditions,
    ...(omitStages.length > 0 && { omitStages }),
    ...(recordsBodies(ownLevel) && omitManagedFields !== undefined && { omitManagedFields }),
    ...(hasNewBodies && context.policy.omitManagedFields === undefined && { omitManagedFields: true }),
  };
}

function isOmittedByAllRules({ rules }: LintContext): boolean {
  const recording = rules.filter(({ level }) => level !== 'None');
  const omits = ({ omitStages }: PolicyRule) => omitStages?.includes(FIRST_STAGE) === true;
  return (
    recording.some(omits) &&
    recording.every((policyRule) => omits(policyRule) || recordsBodies(policyRule.level))
  );
}

function buildComment(context: LintContext, missing: MissingRule): string {
  if (missing.reasons.length === 0)
    return 'The minimum requires less for these requests, so they stay as they were.';
  return [
    // Strip characters that a shell or template engine would interpret, even inside a comment.
    ...missing.reasons.map((reason) => `Minimum: ${reason.replaceAll(/[$`\\{}%]/g, '')}.`),
    ...(needsFirstStage(context, missing) ? [`Keep all stages: ${YAML_APPLY_WARNING}.`] : []),
  ].join('\n');
}
