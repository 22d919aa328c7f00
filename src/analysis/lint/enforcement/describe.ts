import { capitalize, count, formatList, formatRule } from '../../../text/format.ts';
import { isLongRunning } from '../../recorded-stages.ts';
import { describeRequest } from '../../request-space/describe.ts';
import { UNAUTHENTICATED_REQUESTS } from '../unauthenticated.ts';
import type { Gap } from './search.ts';

export type RuleFormatter = (rule: number) => string;

const MAX_EXPLAINED_RULES = 3;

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

function formatNames(names: readonly string[]): string {
  return formatList([...new Set(names)], 'and', Infinity);
}

function suggestFix(
  { kind, level, missingVerbs, names, request, rule }: Gap,
  formatName: RuleFormatter,
): string {
  if (kind === 'credentials') return 'Record them at level Metadata in an earlier rule';
  if (level !== 'None') return 'Omit no stage other than RequestReceived';
  if (missingVerbs)
    return `Add ${formatNames(missingVerbs.verbs)} to the verbs of ${formatName(missingVerbs.rule)}`;
  // Failed logins have no user, so only a rule for everything can record them.
  const needsFinalRule =
    kind === 'nothing' || UNAUTHENTICATED_REQUESTS.some(({ name }) => names.includes(name));
  if (rule < 0 && needsFinalRule) return 'End the policy with a rule at level Metadata';
  if (rule < 0)
    return `Add a rule that records these requests${isLongRunning(request) && request.subresource ? ', with both get and create' : ''}`;
  if (kind === 'nothing') return `Give ${formatName(rule)} the level Metadata`;
  return request.user === null
    ? 'Add userGroups: [system:authenticated] to that rule, and end the policy with a rule at level Metadata'
    : 'Narrow that rule, or record these requests in an earlier rule';
}
