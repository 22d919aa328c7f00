import { formatBytes, count, formatShare } from '../../../text/format.ts';
import type { NoisePolicy } from './against-log.ts';
import { choosePrecision, totalBytes } from '../evaluate/reliability.ts';
import type { PolicyResult, RuleResult } from '../model/result.ts';
import { formatChangedRequest } from '../evaluate/saving-text.ts';
import type { Suggestion } from './suggestions.ts';

/** The risk of every suggestion. */
export const SUGGESTION_RISK = 'These rules also drop denied requests, and requests from a stolen account.';

/** Returns the risk that a suggestion has in this log; an empty text if there is none. */
export function describeDroppedDenials({ activities }: Suggestion): string {
  const denied = activities.reduce((sum, { evidence }) => sum + evidence, 0);
  return denied === 0 ? '' : ` It also drops ${count(denied, 'denied request')} of this log.`;
}

/** `1.05 GB per day, 76 %`, of what the policy writes without the rules. */
export function formatRuleSavings(rules: readonly RuleResult[], whole: PolicyResult): string {
  const sum = (part: (rule: RuleResult) => number) => rules.reduce((all, rule) => all + part(rule), 0);
  const mark = choosePrecision(false, sum(({ estimated }) => estimated.bytes) > 0);
  const saving = formatAmount(
    sum(totalBytes),
    sum(({ perDay }) => perDay?.bytes ?? 0),
    totalBytes(whole),
  );
  return mark + saving;
}

/** Smaller savings are not worth a line. */
const MIN_SHARE = 0.01;

/**
 * Returns what a policy saves against another one; undefined if it is next to nothing.
 * @param whole the bytes that the saving is a share of
 */
export function formatPolicySaving(
  before: PolicyResult,
  after: PolicyResult,
  whole = totalBytes(before),
): string | undefined {
  const bytes = totalBytes(before) - totalBytes(after);
  if (bytes < whole * MIN_SHARE) return undefined;
  return formatAmount(bytes, (before.perDay?.bytes ?? 0) - (after.perDay?.bytes ?? 0), whole);
}

const MAX_BODIES = 10;

/** Says what a policy against noise drops besides that noise: second events, and which bodies. Returns lines. */
export function describeOtherSavings({ left, bodies }: NoisePolicy): string[] {
  const whole = totalBytes(left.atFirst);
  const once = formatPolicySaving(left.withRules, left.withOneEvent, whole);
  const lines =
    once === undefined ? [] : [`It records each request once, not also when it arrives: saves ${once}.`];
  if (bodies.length === 0) return lines;
  const saved = formatPolicySaving(left.withOneEvent, left.withoutBodies, whole) ?? 'less than 1 %';
  const kinds = [...Map.groupBy(bodies, (one) => `${formatChangedRequest(one)} ${one.isRoutine}`).values()];
  const named = kinds.slice(0, MAX_BODIES).map((some) => {
    const requests = count(
      some.reduce((sum, one) => sum + one.requests, 0),
      'request',
    );
    const loss = some[0]?.isRoutine === false ? ': an investigation would miss them' : '';
    return `  ${some[0] ? formatChangedRequest(some[0]) : ''}, ${requests}${loss}`;
  });
  return [
    ...lines,
    `It records no bodies: saves ${saved}. These requests stay, but their bodies go:`,
    ...named,
    ...(kinds.length > MAX_BODIES ? ['  and more: "simulate -f" with this policy lists the losses'] : []),
  ];
}

/** `1.05 GB per day, 76 %`; without timestamps `20 MB of this log, 76 %`. */
function formatAmount(bytes: number, perDay: number, whole: number): string {
  const volume = perDay > 0 ? `${formatBytes(perDay)} per day` : `${formatBytes(bytes)} of this log`;
  return `${volume}, ${formatShare(bytes, whole)}`;
}
