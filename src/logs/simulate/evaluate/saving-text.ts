import { formatBytes, count, formatList, formatShare } from '../../../text/format.ts';
import { formatCodes } from '../model/failures.ts';
import { isPolicyLowerBound, choosePrecision, totalBytes } from './reliability.ts';
import type { Change, Comparison, PolicyResult, Saving } from '../model/result.ts';

/** A sentence for the terminal and the HTML report. It is split into three parts so that `amount` can be emphasized. */
export interface Sentence {
  before: string;
  amount: string;
  after: string;
}

/**
 * Describes how a policy changes the log volume, with any caveats. The word `saves` is used only if the policy does not add bodies of
 * unknown size or requests that are missing from the log. The words `less` and `more` are used only if they would still be true with the
 * estimated body sizes halved or doubled.
 * @param names one name per policy
 */
export function describeSaving(
  { saving, from, to }: Comparison,
  policies: readonly PolicyResult[],
  names: readonly string[],
): Sentence {
  const { bytes, lowBytes, highBytes, share, perDayBytes, isEstimated, isComplete } = saving;
  const { usualBodies, unknownBodies } = saving;
  const [name, other] = [names[to] ?? '', names[from] ?? ''];
  const [usual, cut] = [usualBodies.from + usualBodies.to, unknownBodies.from + unknownBodies.to];
  const addsRequests = !isComplete && isKnownToAddRequests(policies[to]);
  const caveat = addsRequests ? ', excluding requests missing from the log' : ', as far as this log shows';
  const missing = isComplete ? '' : caveat;
  // Avoid "saves 100 %", which would make a policy that disables auditing look good.
  if (policies[to] !== undefined && totalBytes(policies[to]) === 0)
    return { before: `${name} writes `, amount: 'nothing', after: missing };
  const limits = `${describeBodyCaveats(0, cut)}${missing}`;
  const end = describeBodyCaveats(usual, 0) + limits;
  if (bytes === 0)
    return { before: `${name} writes `, amount: 'the same amount', after: ` as ${other}${end}` };

  const mark = choosePrecision(false, isEstimated);
  const size = (part: number): string =>
    mark +
    (perDayBytes === undefined ? formatBytes(part) : `${formatBytes((part * perDayBytes) / bytes)} per day`);
  if (isInconclusive(saving))
    return {
      before: `${name} writes between `,
      amount: `${size(-lowBytes)} more and ${size(highBytes)} less`,
      after: ` than ${other}, depending on the size of ${usual > 0 ? count(usual, 'body', 'bodies') : 'bodies'}${limits}`,
    };
  const before = policies[from];
  const isAtMost = before !== undefined && isPolicyLowerBound(before) && isComplete;
  const part = `${share === 0 ? '' : ` (${isAtMost ? 'up to ' : ''}${formatShare(Math.abs(share), 1)})`}${end}`;
  if (bytes > 0 && usualBodies.to + unknownBodies.to === 0 && !addsRequests)
    return { before: `${name} saves `, amount: size(bytes), after: ` compared with ${other}${part}` };
  return {
    before: `${name} writes `,
    amount: `${size(Math.abs(bytes))} ${bytes > 0 ? 'less' : 'more'}`,
    after: ` than ${other}${part}`,
  };
}

const DAYS_PER_MONTH = 30;

/** Formats daily savings (negative for an increase) as `Saves about 14.50 per month at 0.50 per GB`, if a price is known. */
export function formatCostSaving({ perDayBytes = 0 }: Saving, costPerDay = NaN): string | undefined {
  const pricePerGb = Math.abs(costPerDay / (perDayBytes / 1e9));
  if (!Number.isFinite(pricePerGb) || pricePerGb === 0) return undefined;
  const amount = Math.abs(costPerDay * DAYS_PER_MONTH).toFixed(2);
  const price = pricePerGb.toFixed(4).replace(/0{1,2}$/, '');
  return `${costPerDay > 0 ? `Saves about ${amount}` : `Costs about ${amount} more`} per month at ${price} per GB`;
}

function isKnownToAddRequests(policy: PolicyResult | undefined): boolean {
  return (
    policy?.rules.some(
      ({ level, unknown }) => level !== 'None' && unknown.some(({ reason }) => reason === 'unrecorded'),
    ) === true
  );
}

/** Whether the policy could either increase or reduce the volume, depending on the actual size of the estimated bodies. */
export function isInconclusive({ lowBytes, highBytes }: Saving): boolean {
  return lowBytes < 0 && highBytes > 0;
}

/** Returns a caveat stating how many bodies have an assumed size (`usual`) and how many were truncated and not counted (`cut`). */
export function describeBodyCaveats(usual: number, cut: number): string {
  const assumed = `, assuming typical sizes for ${count(usual, 'body', 'bodies')}`;
  return `${usual > 0 ? assumed : ''}${cut > 0 ? `, excluding ${count(cut, 'body', 'bodies')} missing from the log` : ''}`;
}

/**
 * Describes how much a policy would reduce the size of the log. The figure is exact if a log collector applies the policy. The description
 * also mentions any additional output that an API server would write.
 */
export function describeLogSaving({ saving }: Comparison, policy: PolicyResult, name: string): Sentence {
  const { bytes, perDayBytes, share } = saving;
  const added = describeAddedOutput(policy);
  const limit =
    added === undefined ? '' : ` if applied in a collector; an API server would also write ${added}`;
  // Avoid "saves 100 %", which would make a policy that disables auditing look good.
  if (policy.written.events === 0)
    return { before: `${name} keeps `, amount: 'nothing', after: ` of this log${limit}` };
  if (bytes <= 0) return { before: `${name} saves `, amount: 'nothing', after: ` of this log${limit}` };
  return {
    before: `${name} saves `,
    amount: perDayBytes === undefined ? formatBytes(bytes) : `${formatBytes(perDayBytes)} per day`,
    after: ` of this log (${formatShare(share, 1)})${limit}`,
  };
}

/** Describes the output that a policy would write in addition to what the log contains. Returns undefined if none is known. */
function describeAddedOutput(policy: PolicyResult): string | undefined {
  const { estimated, perDay, unknownBodies } = policy;
  const share = estimated.bytes / totalBytes(policy);
  const size = perDay ? `${formatBytes(perDay.bytes * share)} per day` : formatBytes(estimated.bytes);
  const parts = [
    estimated.bytes > 0 && `≈ ${size} of bodies or stages`,
    unknownBodies > 0 && count(unknownBodies, 'large body', 'large bodies'),
    isKnownToAddRequests(policy) && 'requests',
  ].filter((part) => part !== false);
  return parts.length === 0 ? undefined : `${formatList(parts)} missing from the log`;
}

/** Formats a changed request, for example `patch deployments.apps` or `patch deployments.apps (dry run)`. */
export function formatChangedRequest(change: Change): string {
  return `${change.verb} ${change.resource}${formatChangeMarks(change)}`;
}

/** Returns ` (dry run)` or ` (denied: 403)` for requests that had no effect. */
export function formatChangeMarks({ isDryRun, failureCode }: Change): string {
  return `${isDryRun ? ' (dry run)' : ''}${failureCode === undefined ? '' : ` (${formatCodes([failureCode])})`}`;
}
