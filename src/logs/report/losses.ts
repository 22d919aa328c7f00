import { describeRequest } from '../../analysis/request-space/describe.ts';
import {
  hasCompletedRequests,
  isAsRecorded,
  selectLosses,
  choosePrecision,
  writesMissingRequests,
} from '../simulate/evaluate/reliability.ts';
import type { Change, Comparison, DetectionChange } from '../simulate/model/result.ts';
import { formatChangeMarks } from '../simulate/evaluate/saving-text.ts';
import { formatCount, formatList, formatNumber } from '../../text/format.ts';
import { html, type Html, type Value } from './html.ts';
import {
  clip,
  MAX_POLICIES,
  renderOmitted,
  renderName,
  sum,
  renderHtmlTable,
  type ReportEntry,
} from './parts.ts';

const MAX_ROWS = 100;

/** Lists what an investigation would miss with each policy, compared with the first. */
export function renderLosses(entries: readonly ReportEntry[], comparisons: readonly Comparison[]): Html {
  const shown = comparisons.slice(0, MAX_POLICIES);
  return html`${shown.map(
    (comparison) =>
      html`<h3>${entries[comparison.to]?.name} instead of ${entries[comparison.from]?.name}</h3>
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
    ${weakened.length > 0 && renderLossTable('Detection of Falco', weakened.map(toDetectionRow))}
    ${lost.length > 0 && renderLossTable('Request', lost.map(toChangeRow))}
    ${others.length > 0 && html`<p class="note">Falco's rules that lose none of this log, but could on another day: ${formatList(others)}.</p>`}
    ${renderCollapsed('Routine that is recorded less', routine)}
    ${renderCollapsed('Recorded in more detail', gained)}`;
}

function isWeakened({ requestsBefore, requestsAfter }: DetectionChange): boolean {
  return requestsAfter < requestsBefore;
}

export function describeLoss(entries: readonly ReportEntry[], comparison: Comparison): string {
  const before = entries[comparison.from]?.result;
  // Check the second entry, because the first may be the log itself, which has no rules and therefore no request counts.
  const after = entries[comparison.to]?.result;
  if (after && !hasCompletedRequests(after))
    return 'The log does not say how requests ended, so it cannot show what is lost.';
  const { detections, changes: lost } = selectLosses(comparison);
  // Requests that are missing from the log cannot be counted as lost, so the count may be a lower bound.
  const precision = choosePrecision(before !== undefined && writesMissingRequests(before), false);
  const missed =
    lost.length === 0 ? 'nothing that is in this log' : `${precision}${formatRequestCount(lost)}`;
  const weakened = detections.filter(isWeakened);
  const falco = formatCount(weakened.length, "of Falco's rules sees", "of Falco's rules see");
  return `An investigation would miss ${missed}${weakened.length > 0 ? `, and ${falco} less` : ''}.`;
}

function formatRequestCount(changes: readonly Change[]): string {
  return formatCount(sum(changes.map(({ requests }) => requests)), 'request');
}

function renderCollapsed(title: string, changes: readonly Change[]): Html | false {
  return (
    changes.length > 0 &&
    html`<details>
      <summary><span>${title}</span> <span class="num">${formatRequestCount(changes)}</span></summary>
      ${renderLossTable('Request', changes.map(toChangeRow))}
    </details>`
  );
}

interface Row {
  name: Value;
  example: string;
  before: Value;
  after: Value;
  requests: string;
}

function toChangeRow(change: Change): Row {
  const { verb, resource, requests, before, after, example } = change;
  const renderSide = ({ rule, level }: Change['before']): Html =>
    html`${level === 'None' ? 'not recorded' : level}
    ${!isAsRecorded({ rule, level }) && html`<span class="note">${rule < 0 ? 'no rule' : `rule ${rule + 1}`}</span>`}`;
  return {
    name: [clip(verb, 24), ' ', renderName(resource), formatChangeMarks(change)],
    example: describeRequest(example),
    before: renderSide(before),
    after: renderSide(after),
    requests: formatNumber(requests),
  };
}

function toDetectionRow(change: DetectionChange): Row {
  const { name, before, after, witness, requestsBefore, requestsAfter } = change;
  return {
    ...{ name: clip(name), example: witness ?? 'no example', before, after },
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
    { title: 'Now', cell: ({ after }) => after },
    { title: 'Requests', isNumber: true, cell: ({ requests }) => requests },
  ])}
  ${renderOmitted(rows.length - MAX_ROWS, 'row')}`;
}
