import { isPolicyLowerBound, getPolicyPrecision, totalBytes } from '../simulate/evaluate/reliability.ts';
import type { Comparison, PolicyResult } from '../simulate/model/result.ts';
import {
  describeBodyCaveats,
  formatCostSaving,
  isInconclusive,
  describeLogSaving,
  describeSaving,
  type Sentence,
} from '../simulate/evaluate/saving-text.ts';
import { formatBytes, formatDays } from '../../text/format.ts';
import { html, type Html } from './html.ts';
import { describeLoss } from './losses.ts';
import { renderOmitted, renderHtmlTable, type ReportEntry } from './parts.ts';

/** Renders an embedded report's headline and caveats. The headline shows the savings, or the log volume if there is no comparison. */
export function renderHeadline(
  entries: readonly ReportEntry[],
  comparisons: readonly Comparison[],
  isAgainstLog: boolean,
): Html {
  const best = selectBestComparison(entries, comparisons);
  if (best !== undefined) {
    const { before, amount, after, cost } = describeComparison(best, entries, isAgainstLog);
    return html`<h1>${before}<strong>${amount}</strong>${after}</h1>
      ${cost !== undefined && html`<p class="lead">${cost}</p>`}
      <p><a href="#lost">${describeLoss(entries, best)}</a></p>`;
  }
  const last = entries.at(-1);
  const amount = html`<strong>${last && formatVolume(last.result)}</strong>`;
  return entries.length > 1
    ? html`<h1>
        ${last?.name} writes
        ${amount}${last && describeBodyCaveats(last.result.usualBodies, last.result.unknownBodies)}
      </h1>`
    : html`<h1>The log ${last?.result.perDay ? 'grows by' : 'has'} ${amount}</h1>`;
}

/** Selects the comparison with the best savings, preferring guaranteed to uncertain ones. A policy without any output ranks last. */
export function selectBestComparison(
  entries: readonly ReportEntry[],
  comparisons: readonly Comparison[],
): Comparison | undefined {
  const hasNoOutput = ({ to }: Comparison): boolean => !entries[to] || totalBytes(entries[to].result) === 0;
  return comparisons.toSorted(
    (a, b) => Number(hasNoOutput(a)) - Number(hasNoOutput(b)) || b.saving.lowBytes - a.saving.lowBytes,
  )[0];
}

/** Describes the savings in bytes. Also describes the cost savings if a price is known and the result is conclusive. */
export function describeComparison(
  best: Comparison,
  entries: readonly ReportEntry[],
  isAgainstLog: boolean,
): Sentence & { cost: string | undefined } {
  const [results, names] = [entries.map(({ result }) => result), entries.map(({ name }) => name)];
  const [from, to] = [results[best.from], results[best.to]];
  const sentence =
    isAgainstLog && to
      ? describeLogSaving(best, to, names[best.to] ?? '')
      : describeSaving(best, results, names);
  const cost = formatCostSaving(
    best.saving,
    isAgainstLog ? best.saving.costPerDay : (from?.costPerDay ?? NaN) - (to?.costPerDay ?? NaN),
  );
  return { ...sentence, cost: isInconclusive(best.saving) ? undefined : cost };
}

const MAX_BARS = 60;

export function renderBars(entries: readonly ReportEntry[]): Html {
  const shown = entries.slice(0, MAX_BARS);
  const results = shown.map(({ result }) => result);
  const max = Math.max(...results.map(totalBytes));
  return html`${renderHtmlTable('Volume by policy', shown, [
      { title: 'Policy', cell: ({ name }) => name },
      { title: 'Relative size', cell: ({ result }) => renderBar(result, max, isPolicyLowerBound(result)) },
      { title: 'Volume', isNumber: true, cell: ({ result }) => formatVolume(result) },
      results.some(({ costPerDay }) => costPerDay !== undefined) && {
        title: 'Cost per day',
        isNumber: true,
        cell: ({ result }) =>
          result.costPerDay !== undefined && `${getPolicyPrecision(result)}${result.costPerDay.toFixed(2)}`,
      },
      results.some(({ retentionDays }) => retentionDays !== undefined) && {
        title: 'Retention',
        isNumber: true,
        cell: ({ result }) =>
          result.retentionDays !== undefined &&
          `${isPolicyLowerBound(result) ? '≤ ' : getPolicyPrecision(result)}${formatDays(result.retentionDays)}`,
      },
      results.some(({ keep }) => keep !== undefined) && {
        title: 'Disk required',
        isNumber: true,
        cell: ({ result }) =>
          result.keep &&
          `${getPolicyPrecision(result)}${formatBytes(result.keep.diskBytes)} for ${formatDays(result.keep.days)}`,
      },
    ])}
    ${renderOmitted(entries.length - shown.length, 'policy', 'policies')}
    <ul class="legend">
      ${renderLegendKey('sure', 'measured')}
      ${results.some(({ estimated }) => estimated.bytes > 0) && renderLegendKey('guess', '≈ estimated')}
      ${results.some(isPolicyLowerBound) && renderLegendKey('open', '≥ lower bound: the log does not show the rest')}
    </ul>`;
}

export function renderLegendKey(kind: string, text: string): Html {
  return html`<li>
    <svg class="key" aria-hidden="true"><rect class="${kind}" width="100%" height="100%" /></svg> ${text}
  </li>`;
}

/** Formats the daily volume, or the total volume if the log has no timestamps. */
export function formatVolume(result: PolicyResult): string {
  const amount = `${getPolicyPrecision(result)}${formatBytes(result.perDay?.bytes ?? totalBytes(result))}`;
  return result.perDay === undefined ? amount : `${amount} per day`;
}

const OPEN_END_PERCENT = 6;

/** Draws a bar with a measured and an estimated segment. The bar is open-ended if the figure is a lower bound. */
export function renderBar(
  result: Pick<PolicyResult, 'written' | 'estimated'>,
  max: number,
  isOpen: boolean,
): Html {
  const toPercent = (bytes: number): string =>
    `${(max > 0 ? (bytes / max) * (100 - OPEN_END_PERCENT) : 0).toFixed(2)}%`;
  const { written, estimated } = result;
  return html`<svg class="bar" aria-hidden="true">
    <rect class="sure" width="${toPercent(written.bytes)}" height="100%" />
    <rect class="guess" x="${toPercent(written.bytes)}" width="${toPercent(estimated.bytes)}" height="100%" />
    ${isOpen && html`<rect class="open" x="${toPercent(totalBytes(result))}" width="${OPEN_END_PERCENT}%" height="100%" />`}
  </svg>`;
}
