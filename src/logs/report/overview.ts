import { isPolicyLowerBound, policyPrecision, totalBytes } from '../simulate/evaluate/reliability.ts';
import type { Comparison, PolicyResult } from '../simulate/model/result.ts';
import {
  bodiesText,
  formatCostSaving,
  isOpen,
  logSavingText,
  savingText,
} from '../simulate/evaluate/saving-text.ts';
import { formatBytes, formatDays } from '../../text/format.ts';
import { html, type Html } from './html.ts';
import { lossText } from './losses.ts';
import { moreText, table, type Writer } from './parts.ts';

/**
 * Answers the main question first: what is saved or, without a comparison, what is written. The sentence also says what is
 * unknown about the answer.
 */
export function headline(
  writers: readonly Writer[],
  comparisons: readonly Comparison[],
  isOfLog: boolean,
): Html {
  const isSilent = ({ to }: Comparison): boolean => !writers[to] || totalBytes(writers[to].result) === 0;
  // A saving that is certain comes before a larger one that may be none, and a policy that writes nothing is no saving.
  const [best] = comparisons.toSorted(
    (a, b) => Number(isSilent(a)) - Number(isSilent(b)) || b.saving.lowBytes - a.saving.lowBytes,
  );
  if (best !== undefined) return savingHeadline(best, writers, isOfLog);
  const last = writers.at(-1);
  const amount = html`<strong>${last && amountText(last.result)}</strong>`;
  return writers.length > 1
    ? html`<h1>
        ${last?.name} writes
        ${amount}${last && bodiesText(last.result.usualBodies, last.result.unknownBodies)}
      </h1>`
    : html`<h1>The log ${last?.result.perDay ? 'grows by' : 'has'} ${amount}</h1>`;
}

function savingHeadline(best: Comparison, writers: readonly Writer[], isOfLog: boolean): Html {
  const [results, names] = [writers.map(({ result }) => result), writers.map(({ name }) => name)];
  const [from, to] = [results[best.from], results[best.to]];
  const { before, amount, after } =
    isOfLog && to ? logSavingText(best, to, names[best.to] ?? '') : savingText(best, results, names);
  const cost = formatCostSaving(
    best.saving,
    isOfLog ? best.saving.costPerDay : (from?.costPerDay ?? NaN) - (to?.costPerDay ?? NaN),
  );
  return html`<h1>${before}<strong>${amount}</strong>${after}</h1>
    ${cost !== undefined && !isOpen(best.saving) && html`<p class="lead">${cost}</p>`}
    <p><a href="#lost">${lossText(writers, best)}</a></p>`;
}

const MAX_BARS = 60;

/** Draws a bar for each policy. */
export function bars(writers: readonly Writer[]): Html {
  const shown = writers.slice(0, MAX_BARS);
  const results = shown.map(({ result }) => result);
  const max = Math.max(...results.map(totalBytes));
  return html`${table('What each policy writes', shown, [
      { title: 'Policy', cell: ({ name }) => name },
      { title: 'Size', cell: ({ result }) => bar(result, max, isPolicyLowerBound(result)) },
      { title: 'Writes', isNumber: true, cell: ({ result }) => amountText(result) },
      results.some(({ costPerDay }) => costPerDay !== undefined) && {
        title: 'Price per day',
        isNumber: true,
        cell: ({ result }) =>
          result.costPerDay !== undefined && `${policyPrecision(result)}${result.costPerDay.toFixed(2)}`,
      },
      results.some(({ retentionDays }) => retentionDays !== undefined) && {
        title: 'Files last',
        isNumber: true,
        cell: ({ result }) =>
          result.retentionDays !== undefined &&
          `${isPolicyLowerBound(result) ? '≤ ' : policyPrecision(result)}${formatDays(result.retentionDays)}`,
      },
      results.some(({ keep }) => keep !== undefined) && {
        title: 'Disk to keep it',
        isNumber: true,
        cell: ({ result }) =>
          result.keep &&
          `${policyPrecision(result)}${formatBytes(result.keep.diskBytes)} for ${formatDays(result.keep.days)}`,
      },
    ])}
    ${moreText(writers.length - shown.length, 'policy', 'policies')}
    <ul class="legend">
      ${key('sure', 'counted in the log')}
      ${results.some(({ estimated }) => estimated.bytes > 0) && key('guess', '≈ estimated')}
      ${results.some(isPolicyLowerBound) && key('open', '≥ and more, which the log does not show')}
    </ul>`;
}

/** Explains a colour. */
export function key(kind: string, text: string): Html {
  return html`<li>
    <svg class="key" aria-hidden="true"><rect class="${kind}" width="100%" height="100%" /></svg> ${text}
  </li>`;
}

/** By the day if the log has timestamps, otherwise for the whole log. */
function amountText(result: PolicyResult): string {
  const amount = `${policyPrecision(result)}${formatBytes(result.perDay?.bytes ?? totalBytes(result))}`;
  return result.perDay === undefined ? amount : `${amount} per day`;
}

/** The width of an open end, in percent. */
const OPEN = 6;

/** Draws the counted part, the estimated part, and an open end if the log lacks something. */
export function bar(result: Pick<PolicyResult, 'written' | 'estimated'>, max: number, isOpen: boolean): Html {
  const percent = (bytes: number): string => `${(max > 0 ? (bytes / max) * (100 - OPEN) : 0).toFixed(2)}%`;
  const { written, estimated } = result;
  return html`<svg class="bar" aria-hidden="true">
    <rect class="sure" width="${percent(written.bytes)}" height="100%" />
    <rect class="guess" x="${percent(written.bytes)}" width="${percent(estimated.bytes)}" height="100%" />
    ${isOpen && html`<rect class="open" x="${percent(totalBytes(result))}" width="${OPEN}%" height="100%" />`}
  </svg>`;
}
