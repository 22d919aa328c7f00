import { canBeMember } from '../../../analysis/request-space/accounts.ts';
import { formatResource } from '../../../analysis/request-space/describe.ts';
import { compileRule, type RequestAttributes } from '../../../policy/evaluate.ts';
import type { AuditPolicy, PolicyRule } from '../../../policy/types.ts';
import { formatList, formatRule } from '../../../text/format.ts';
import { ANY_NODE, toActivityKey, toSampleRequest } from './activities.ts';
import { OTHER } from '../model/actors.ts';
import type { Activity, RuleResult } from '../model/result.ts';

const isNode = (user: string): boolean => user.startsWith('system:node:');

interface LoggedActivity {
  what: string;
  request: RequestAttributes;
  /** The index of the first rule that matches any of the activity's requests. */
  firstRule: number;
}

/** Limits the work for policies with many rules. */
const MAX_EXPLANATIONS = 50;
const MAX_NAMES = 3;

function isUnexplained({ isDead, isAlreadyApplied, unknown }: RuleResult): boolean {
  return isDead && !isAlreadyApplied && !unknown.some(({ reason }) => reason === 'unreachable');
}

/** Marks the None rules that did not match anything because they were already in effect when the log was recorded (`findApplied`). */
export function markAppliedRules(
  rules: readonly RuleResult[],
  findApplied: (dead: readonly number[]) => readonly number[],
): RuleResult[] {
  const dead = rules.filter((result) => result.rule >= 0 && result.level === 'None' && isUnexplained(result));
  const applied = new Set(dead.length === 0 ? [] : findApplied(dead.map(({ rule }) => rule)));
  return rules.map((result) => (applied.has(result.rule) ? { ...result, isAlreadyApplied: true } : result));
}

function isRecorderUnknown({ unknown }: Pick<RuleResult, 'unknown'>): boolean {
  return unknown.some(({ reason }) => reason === 'recorder');
}

export function describeAppliedRule(rule: RuleResult): string {
  return isRecorderUnknown(rule)
    ? 'probably already applied. The log looks as if it was recorded without these requests.'
    : 'already applied. The recording policy drops these requests, so they cannot be in the log.';
}

/** Returns a caveat to append to `whyDead` if the rule may already have been in effect, or an empty string otherwise. */
export function describeCaveat(rule: Pick<RuleResult, 'level' | 'unknown'>): string {
  return rule.level === 'None' && isRecorderUnknown(rule)
    ? ' That is expected if the log was recorded with this rule.'
    : '';
}

/** For each rule that did not match any events, sets `whyDead` to the condition that was never satisfied. */
export function explainDeadRules(
  rules: readonly RuleResult[],
  policy: AuditPolicy,
  activities: readonly Activity[],
): RuleResult[] {
  const dead = rules.filter(isUnexplained).slice(0, MAX_EXPLANATIONS);
  const entries = dead.length === 0 ? [] : [...activities];
  // Skip the explanation if any names were replaced with `OTHER`, because the rule may refer to one of those names.
  if (entries.length === 0 || entries.some(({ who, resource }) => who === OTHER || resource.includes(OTHER)))
    return [...rules];
  const logged = entries
    .sort((a, b) => b.seen.bytes - a.seen.bytes)
    .map((entry) => ({
      what: toActivityKey(entry),
      request: toSampleRequest(entry),
      firstRule: Math.min(...entry.rules.map(({ rule }) => rule).filter((rule) => rule >= 0)),
    }));
  return rules.map((rule) => {
    const conditions = policy.rules?.[rule.rule];
    return conditions && dead.includes(rule)
      ? { ...rule, whyDead: explainDeadRule(conditions, rule.rule, logged) }
      : rule;
  });
}

/** Applies the rule's conditions one at a time until no events remain. */
function explainDeadRule(rule: PolicyRule, index: number, logged: readonly LoggedActivity[]): string {
  let remaining = logged;
  let text = 'no event';
  const describeNearest = () => (remaining === logged ? text : `${text}; the log has ${remaining[0]?.what}`);
  for (const { words, matches } of listConditions(rule)) {
    const next = remaining.filter(({ request }) => matches(request));
    text += ` ${words}`;
    if (next.length === 0) return describeNearest();
    remaining = next;
  }
  const places = [
    ...(rule.namespaces ?? []),
    ...(rule.resources ?? []).flatMap((entry) => entry.resourceNames ?? []),
  ];
  const shadowed = remaining.find(({ firstRule }) => firstRule < index);
  if (shadowed !== undefined)
    return `${formatRule(shadowed.firstRule)} matches ${shadowed.what} first${places.length > 0 ? ', or those requests target other namespaces or objects' : ''}`;
  if (places.length > 0) text += ` in ${formatShortList(places)}`;
  return describeNearest();
}

interface RuleCondition {
  words: string;
  matches: (request: RequestAttributes) => boolean;
}

/** Lists a rule's conditions, except for namespaces, object names and the groups of human users, which activities do not track. */
function listConditions({ users = [], userGroups = [], verbs = [], ...rule }: PolicyRule): RuleCondition[] {
  const { resources = [], nonResourceURLs = [] } = rule;
  const kinds = resources.map(({ group = '', resources: names = [] }) => ({ group, resources: names }));
  const urls = nonResourceURLs.map((url) => url.replace(/^(\/[^/]+)\/.*/, '$1'));
  const isNamed = (user: string) =>
    users.length === 0 || users.includes(user) || (user === ANY_NODE && users.some(isNode));
  const conditions = [
    {
      names: [...users, ...userGroups],
      words: 'from',
      matches: ({ user }: RequestAttributes) =>
        user !== null && isNamed(user) && (userGroups.length === 0 || canBeMember([user], userGroups)),
    },
    {
      names: resources.length > 0 ? kinds.flatMap(listResourceNames) : nonResourceURLs,
      words: 'about',
      matches: compileRule({ level: '', resources: kinds, nonResourceURLs: urls }),
    },
    { names: verbs, words: 'with verb', matches: compileRule({ level: '', verbs }) },
  ];
  return conditions
    .filter(({ names }) => names.length > 0)
    .map(({ names, words, matches }) => ({ words: `${words} ${formatShortList(names)}`, matches }));
}

function formatShortList(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  return formatList(more > 1 ? [...names.slice(0, MAX_NAMES), `${more} more`] : names, 'or');
}

function listResourceNames({ group, resources }: { group: string; resources: readonly string[] }): string[] {
  return (resources.length === 0 ? ['*'] : resources).map((name) => {
    const [resource = '', subresource = ''] = name.split('/');
    return formatResource({ resource, subresource, apiGroup: group });
  });
}
