import { capitalize, count, formatList, formatRule } from '../../../text/format.ts';
import { describeRequest } from '../../request-space/describe.ts';
import type { Gap } from './search.ts';

type RuleFormatter = (rule: number) => string;

const MAX_NAMES = 3;
const MAX_EXPLAINED_RULES = 3;

/** Says what a gap does, such as `rule 2 drops kubectl exec`. */
export function describeGap({ kind, names, rule }: Gap, formatName: RuleFormatter = formatRule): string {
  if (kind === 'nothing') return 'the policy records nothing';
  if (kind === 'credentials')
    return `${formatName(rule)} writes the content of ${formatList(names)} to the log`;
  const shown = formatList(names.length > MAX_NAMES ? [...names.slice(0, MAX_NAMES), 'more'] : names);
  return rule < 0 ? `no rule records ${shown}` : `${formatName(rule)} drops ${shown}`;
}

/** Joins the kinds of credentials that one rule records, for a message. */
export function mergeByRule(gaps: readonly Gap[]): Gap[] {
  return [...Map.groupBy(gaps, ({ kind, rule }) => `${kind} ${rule}`).values()].flatMap((same) =>
    same.slice(0, 1).map((first) => ({ ...first, names: same.flatMap(({ names }) => names) })),
  );
}

/** Names the first few rules, each with an affected request and the fix. Returns sentences, and starts in lower case. */
export function explainGaps(gaps: readonly Gap[], formatName: RuleFormatter = formatRule): string {
  const merged = mergeByRule(gaps);
  const hidden = merged.length - MAX_EXPLAINED_RULES;
  return [
    ...merged
      .slice(0, MAX_EXPLAINED_RULES)
      .map(
        (gap) =>
          `${describeGap(gap, formatName)} (for example, ${describeRequest(gap.request)}). ${suggestFix(gap)}.`,
      ),
    ...(hidden > 0 ? [`there are gaps in ${count(hidden, 'more rule')}.`] : []),
  ]
    .map((sentence, index) => (index === 0 ? sentence : capitalize(sentence)))
    .join(' ');
}

function suggestFix({ kind, level, request, rule }: Gap): string {
  if (kind === 'credentials') return 'Record them at level Metadata in an earlier rule';
  if (rule < 0) return 'End the policy with a rule at level Metadata';
  if (level !== 'None') return 'Omit no stage other than RequestReceived';
  if (kind === 'nothing') return `Give ${formatRule(rule)} the level Metadata`;
  return request.user === null
    ? 'Add userGroups: [system:authenticated] to that rule, and end the policy with a rule at level Metadata'
    : 'Narrow that rule, or record these requests in an earlier rule';
}
