import { capitalize, count, formatList, formatRule } from '../../../text/format.ts';
import { isLongRunning } from '../../recorded-stages.ts';
import { describeRequest } from '../../request-space/describe.ts';
import { analyzePolicy } from '../decisions.ts';
import { adviseOnUnauthenticated, UNAUTHENTICATED_REQUESTS } from '../unauthenticated.ts';
import type { Gap } from './search.ts';

export type RuleFormatter = (rule: number) => string;

const MAX_EXPLAINED_RULES = 3;
/** Advice that reaches this limit is still right, but may have a needless step. */
const ADVICE_BOUNDS = { maxTotal: 300_000 };

/** Says what a gap does, such as `rule 2 drops kubectl exec`. */
export function describeGap({ kind, names, rule }: Gap, formatName: RuleFormatter = formatRule): string {
  if (kind === 'nothing') return 'the policy records nothing';
  const shown = formatNames(names);
  if (kind === 'credentials') return `${formatName(rule)} writes the content of ${shown} to the log`;
  return rule < 0 ? `no rule records ${shown}` : `${formatName(rule)} drops ${shown}`;
}

/** Joins the kinds of credentials that one rule records, for a message. */
export function mergeByRule(gaps: readonly Gap[]): Gap[] {
  return [...Map.groupBy(gaps, ({ kind, rule }) => `${kind} ${rule}`).values()].flatMap((same) =>
    same.slice(0, 1).map((first) => ({ ...first, names: same.flatMap(({ names }) => names) })),
  );
}

export function describeWithExample(gap: Gap, formatName?: RuleFormatter): string {
  return `${describeGap(gap, formatName)} (for example, ${describeRequest(gap.request)})`;
}

/** Explains the first few rules with an example and the fix, and sums up the others. Returns sentences, and starts in lower case. */
export function explainGaps(gaps: readonly Gap[], formatName: RuleFormatter = formatRule): string {
  const explained = mergeByRule(gaps);
  const others = explained.splice(MAX_EXPLAINED_RULES);
  return [
    ...explained.map((gap) => `${describeWithExample(gap, formatName)}. ${suggestFix(gap, formatName)}.`),
    ...(others.length > 0 ? [`${summarizeOthers(others)}.`] : []),
    ...(gaps.some((gap) => dropsAuthenticated(gap) && !gap.missingVerbs)
      ? ['for rules to paste, run "kubectl audit-policy docs gaps".']
      : []),
  ]
    .map((sentence, index) => (index === 0 ? sentence : capitalize(sentence)))
    .join(' ');
}

/** Names every class that the rules beyond a limit lose, because the offered annotation accepts those rules too. */
export function summarizeOthers(gaps: readonly Gap[]): string {
  const losses = [...Map.groupBy(gaps, ({ kind }) => kind)].map(
    ([kind, same]) =>
      `${kind === 'credentials' ? 'recording the content of' : 'dropping'} ${formatNames(same.flatMap(({ names }) => names))}`,
  );
  return `there are gaps in ${count(gaps.length, 'more rule')}, ${losses.join(', and ')}`;
}

/** Ends the offer of an annotation, as in ` to accept rules 1 and 4`. An offer also has the ids of gaps that the denial does not explain. */
export function formatAcceptedRules(gaps: readonly Gap[]): string {
  if (gaps[0]?.kind === 'nothing') return '';
  const rules = [...new Set(gaps.map(({ rule }) => rule))].sort((a, b) => a - b);
  const numbers = rules.flatMap((rule) => (rule < 0 ? [] : String(rule + 1)));
  const parts = [
    ...(numbers.length > 0 ? [`${numbers.length > 1 ? 'rules' : 'rule'} ${formatNames(numbers)}`] : []),
    ...(rules.includes(-1) ? ['the loss of unmatched requests'] : []),
  ];
  return ` to accept ${parts.join(', and ')}`;
}

function formatNames(names: readonly string[]): string {
  return formatList([...new Set(names)], 'and', Infinity);
}

function dropsAuthenticated({ level, names }: Gap): boolean {
  return (
    level === 'None' && names.some((lost) => !UNAUTHENTICATED_REQUESTS.some(({ name }) => name === lost))
  );
}

function suggestFix(gap: Gap, formatName: RuleFormatter): string {
  const { kind, level, rule, unauthenticated } = gap;
  if (kind === 'credentials') return 'Record them at level Metadata in an earlier rule';
  if (level !== 'None') return 'Omit no stage other than RequestReceived';
  if (kind === 'nothing')
    return rule < 0
      ? 'End the policy with a rule at level Metadata'
      : `Give ${formatName(rule)} the level Metadata`;
  if (unauthenticated === undefined) return adviseOnAuthenticated(gap, formatName);
  const context = { ...analyzePolicy(unauthenticated.policy, ADVICE_BOUNDS), formatRule: formatName };
  const advice = adviseOnUnauthenticated(context, rule, unauthenticated.request);
  return dropsAuthenticated(gap)
    ? `${adviseOnAuthenticated(gap, formatName)}. For requests without a login, ${advice}`
    : capitalize(advice);
}

function adviseOnAuthenticated({ missingVerbs, request, rule }: Gap, formatName: RuleFormatter): string {
  if (missingVerbs)
    return `Add ${formatNames(missingVerbs.verbs)} to the verbs of ${formatName(missingVerbs.rule)}`;
  return rule < 0
    ? `Add a rule that records these requests${isLongRunning(request) && request.subresource ? ', with both get and create' : ''}`
    : 'Narrow that rule, or record these requests in an earlier rule';
}
