import { describeRequest } from '../../analysis/request-space/describe.ts';
import {
  hasCompletedRequests,
  isRawLog,
  selectLosses,
  choosePrecision,
  type Precision,
  writesMissingRequests,
} from '../simulate/evaluate/reliability.ts';
import type { Change, Comparison, DetectionChange } from '../simulate/model/result.ts';
import { formatChangeMarks } from '../simulate/evaluate/saving-text.ts';
import { formatCount, formatList, formatNumber } from '../../text/format.ts';
import { html, type Html, type HtmlValue } from './html.ts';
import {
  clip,
  MAX_POLICIES,
  renderCollapsible,
  renderOmitted,
  renderName,
  sum,
  renderHtmlTable,
  type ReportEntry,
} from './parts.ts';

const MAX_ROWS = 100;
/** The number of security-relevant losses shown by default. Additional rows are collapsed. */
const MAX_VISIBLE_ROWS = 5;

/** Lists the requests that the first policy records but that each of the other policies drops or records in less detail. */
export function renderLosses(entries: readonly ReportEntry[], comparisons: readonly Comparison[]): Html {
  const shown = comparisons.slice(0, MAX_POLICIES);
  return html`${shown.map(
    (comparison) =>
      html`<h3>${entries[comparison.to]?.name} compared with ${entries[comparison.from]?.name}</h3>
        ${renderComparison(entries, comparison)}`,
  )}
  ${renderOmitted(comparisons.length - shown.length, 'policy', 'policies')}`;
}

function renderComparison(entries: readonly ReportEntry[], comparison: Comparison): Html {
  const { detections, changes: lost } = selectLosses(comparison);
  const weakened = detections.filter(isWeakened);
  const others = detections.filter((change) => !isWeakened(change)).map(({ name }) => clip(name));
  const isGain = ({ kind }: Change): boolean => kind === 'more-body' || kind === 'gained';
  const gained = comparison.changes.filter(isGain);
  const routine = comparison.changes.filter((change) => !isGain(change) && !lost.includes(change));
  return html`<p>${describeLoss(entries, comparison)}</p>
    ${lost.length > 0 && renderLossTable('Request', lost.slice(0, MAX_VISIBLE_ROWS).map(toChangeRow))}
    ${renderCollapsed('More security-relevant losses', lost.slice(MAX_VISIBLE_ROWS))}
    ${
      weakened.length > 0 &&
      renderCollapsible(
        'Falco rules that lose events',
        formatCount(weakened.length, 'rule'),
        renderLossTable('Falco rule', weakened.map(toDetectionRow)),
      )
    }
    ${renderCollapsed('Routine requests dropped or recorded in less detail', routine)}
    ${renderCollapsed('Requests added or recorded in more detail', gained)}
    ${others.length > 0 && html`<p class="note">Falco rules that lose no events in this log, but could in other traffic: ${formatList(others)}.</p>`}`;
}

function isWeakened({ requestsBefore, requestsAfter }: DetectionChange): boolean {
  return requestsAfter < requestsBefore;
}

export function hasLosses(comparison: Comparison): boolean {
  const { detections, changes } = selectLosses(comparison);
  return changes.length > 0 || detections.some(isWeakened);
}

export function describeLoss(entries: readonly ReportEntry[], comparison: Comparison): string {
  if (!canShowLosses(entries, comparison))
    return 'The log has no completed requests, so it cannot show what is lost.';
  const { detections, changes: lost } = selectLosses(comparison);
  const missed =
    lost.length === 0
      ? 'nothing in this log'
      : getLossPrecision(entries, comparison) + formatRequestCount(lost);
  const weakened = detections.filter(isWeakened);
  const falco = formatCount(weakened.length, 'Falco rule');
  const conjunction = lost.length === 0 ? 'but' : 'and';
  return `An investigation would miss ${missed}${weakened.length > 0 ? `, ${conjunction} ${falco} would lose events` : ''}.`;
}

/** Formats the number of security-relevant requests that are dropped or are no longer recorded with a body. */
export function formatLostRequests(entries: readonly ReportEntry[], comparison: Comparison): string {
  if (!canShowLosses(entries, comparison)) return 'unknown';
  const lost = countRequests(selectLosses(comparison).changes);
  return lost === 0 ? 'none' : getLossPrecision(entries, comparison) + formatNumber(lost);
}

/** Whether losses can be counted. Checks the `to` entry, because `from` may be the raw log, which has no per-rule request counts. */
function canShowLosses(entries: readonly ReportEntry[], { to }: Comparison): boolean {
  return entries[to] === undefined || hasCompletedRequests(entries[to].result);
}

/** The number of lost requests may be a lower bound, because requests that are missing from the log cannot be counted. */
function getLossPrecision(entries: readonly ReportEntry[], { from }: Comparison): Precision {
  return choosePrecision(entries[from] !== undefined && writesMissingRequests(entries[from].result), false);
}

function countRequests(changes: readonly Change[]): number {
  return sum(changes.map(({ requests }) => requests));
}

function formatRequestCount(changes: readonly Change[]): string {
  return formatCount(countRequests(changes), 'request');
}

function renderCollapsed(title: string, changes: readonly Change[]): Html | false {
  return (
    changes.length > 0 &&
    renderCollapsible(
      title,
      `${formatRequestCount(changes)} in ${formatCount(changes.length, 'row')}`,
      renderLossTable('Request', changes.map(toChangeRow)),
    )
  );
}

interface Row {
  name: HtmlValue;
  example: string;
  before: HtmlValue;
  after: HtmlValue;
  requests: string;
}

function toChangeRow(change: Change): Row {
  const { verb, resource, requests, before, after, example } = change;
  const renderSide = ({ rule, level }: Change['before']): Html =>
    html`${level === 'None' ? 'not recorded' : level}
    ${!isRawLog({ rule, level }) && html`<span class="note">${rule < 0 ? 'no rule' : `rule ${rule + 1}`}</span>`}`;
  return {
    name: [clip(verb, 24), ' ', renderName(resource), formatChangeMarks(change)],
    example: describeRequest(example),
    before: renderSide(before),
    after: renderSide(after),
    requests: formatNumber(requests),
  };
}

const COVERAGE = { sees: 'covered', partly: 'partly covered', blind: 'not covered', undecided: 'unknown' };

function toDetectionRow(change: DetectionChange): Row {
  const { name, before, after, witness, requestsBefore, requestsAfter } = change;
  return {
    ...{
      name: clip(name),
      example: witness ?? 'no example',
      before: COVERAGE[before],
      after: COVERAGE[after],
    },
    requests: `${formatNumber(requestsBefore)} → ${formatNumber(requestsAfter)}`,
  };
}

function renderLossTable(title: string, rows: readonly Row[]): Html {
  return html`${renderHtmlTable(title, rows.slice(0, MAX_ROWS), [
    {
      title,
      cell: ({ name, example }) => html`${name}<br /><code class="note">${renderName(example, 400)}</code>`,
    },
    { title: 'Before', cell: ({ before }) => before },
    { title: 'After', cell: ({ after }) => after },
    { title: 'Requests', isNumber: true, cell: ({ requests }) => requests },
  ])}
  ${renderOmitted(rows.length - MAX_ROWS, 'row')}`;
}
