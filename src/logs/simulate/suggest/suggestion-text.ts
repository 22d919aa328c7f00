import { formatBytes, count, formatCount, formatShare } from '../../../text/format.ts';
import type { NoisePolicy } from './against-log.ts';
import { choosePrecision, totalBytes } from '../evaluate/reliability.ts';
import type { LogSummary, PolicyResult, RuleResult } from '../model/result.ts';
import { formatChangedRequest } from '../evaluate/saving-text.ts';
import { MIN_CONCLUSIVE_EVENTS, type Suggestion } from './suggestions.ts';

export const SUGGESTION_RISK =
  'These rules also drop denied requests, and requests from a compromised account.';

/** Returns why the log may have noise that no suggested rule drops, or undefined if the log is conclusive. */
export function findNoiseDoubt({ recorded, problems }: LogSummary): string | undefined {
  if (problems.count > 0) return 'the log is damaged, so it may have more noise than was found';
  if (recorded.events >= MIN_CONCLUSIVE_EVENTS) return undefined;
  return `the log has only ${formatCount(recorded.events, 'event')}, which is too few to find all noise`;
}

/** Explains why no rule is suggested for the policy with this result. */
export function explainMissingRules(log: LogSummary, { written }: PolicyResult): string {
  if (written.events === 0) return 'the policy records nothing of this log';
  return (
    findNoiseDoubt(log) ??
    (written.events < MIN_CONCLUSIVE_EVENTS
      ? `the policy records only ${formatCount(written.events, 'event')} of this log, which is too few to find all noise`
      : 'no routine activity accounts for 1 % or more of the output')
  );
}

/** Returns a warning if a suggestion would drop denied requests from this log, or an empty string otherwise. */
export function describeDroppedDenials({ activities }: Suggestion): string {
  const denied = activities.reduce((sum, { evidence }) => sum + evidence, 0);
  return denied === 0 ? '' : ` It also drops ${count(denied, 'denied request')} in this log.`;
}

/** Formats the rules' savings as `1.05 GB per day, 76 %`, relative to the policy's output without these rules. */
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

/** Savings below this share are not reported. */
const MIN_SHARE = 0.01;

/** Formats the savings between two policies as a share of `whole` bytes. Returns undefined if the savings are negligible. */
export function formatPolicySaving(
  before: PolicyResult,
  after: PolicyResult,
  whole = totalBytes(before),
): string | undefined {
  const bytes = totalBytes(before) - totalBytes(after);
  if (bytes <= 0 || bytes < whole * MIN_SHARE) return undefined;
  return formatAmount(bytes, (before.perDay?.bytes ?? 0) - (after.perDay?.bytes ?? 0), whole);
}

const MAX_BODIES = 10;

/** Describes the additional savings from omitting RequestReceived events and bodies in a suggested policy. */
export function describeOtherSavings({ left, bodies }: NoisePolicy): string[] {
  const whole = totalBytes(left.atFirst);
  const once = formatPolicySaving(left.withRules, left.withOneEvent, whole);
  const lines = once === undefined ? [] : [`It omits the RequestReceived stage: saves ${once}.`];
  if (bodies.length === 0) return lines;
  const saved = formatPolicySaving(left.withOneEvent, left.withoutBodies, whole) ?? 'less than 1 %';
  const kinds = [
    ...Map.groupBy(bodies, (change) => `${formatChangedRequest(change)} ${change.isRoutine}`).values(),
  ];
  const named = kinds.slice(0, MAX_BODIES).map((changes) => {
    const requests = count(
      changes.reduce((sum, change) => sum + change.requests, 0),
      'request',
    );
    const loss = changes[0]?.isRoutine === false ? ': security-relevant' : '';
    return `  ${changes[0] ? formatChangedRequest(changes[0]) : ''}, ${requests}${loss}`;
  });
  return [
    ...lines,
    `It records no bodies: saves ${saved}. These requests are still recorded, without their bodies:`,
    ...named,
    ...(kinds.length > MAX_BODIES ? ['  and more: "simulate -f" with this policy lists the losses'] : []),
  ];
}

/** Returns text such as `1.05 GB per day, 76 %`, or `20 MB of this log, 76 %` if the log has no timestamps. */
function formatAmount(bytes: number, perDay: number, whole: number): string {
  const volume = perDay > 0 ? `${formatBytes(perDay)} per day` : `${formatBytes(bytes)} of this log`;
  return `${volume}, ${formatShare(bytes, whole)}`;
}
