import { describeRequest } from '../../analysis/request-space/describe.ts';
import {
  hasCompletedRequests,
  isAsRecorded,
  lossesOf,
  precisionOf,
  writesMissingRequests,
} from '../simulate/evaluate/reliability.ts';
import type { Change, Comparison, DetectionChange } from '../simulate/model/result.ts';
import { formatChangeMarks } from '../simulate/evaluate/saving-text.ts';
import { formatCount, formatList, formatNumber } from '../../text/format.ts';
import { html, type Html, type Value } from './html.ts';
import { clip, MAX_POLICIES, moreText, nameText, sum, table, type Writer } from './parts.ts';

const MAX_ROWS = 100;

/** Lists what an investigation would miss with each policy, compared with the first. */
export function losses(writers: readonly Writer[], comparisons: readonly Comparison[]): Html {
  const shown = comparisons.slice(0, MAX_POLICIES);
  return html`${shown.map(
    (comparison) =>
      html`<h3>${writers[comparison.to]?.name} instead of ${writers[comparison.from]?.name}</h3>
        ${comparisonDetails(writers, comparison)}`,
  )}
  ${moreText(comparisons.length - shown.length, 'policy', 'policies')}`;
}

function comparisonDetails(writers: readonly Writer[], comparison: Comparison): Html {
  const { detections, changes: lost } = lossesOf(comparison);
  const blinder = detections.filter(seesLess);
  const others = detections.filter((one) => !seesLess(one)).map(({ name }) => clip(name));
  const isGain = ({ kind }: Change): boolean => kind === 'more-body' || kind === 'gained';
  const gained = comparison.changes.filter(isGain);
  const routine = comparison.changes.filter((change) => !isGain(change) && !lost.includes(change));
  return html`<p>${lossText(writers, comparison)}</p>
    ${blinder.length > 0 && lossTable('Detection of Falco', blinder.map(detectionRow))}
    ${lost.length > 0 && lossTable('Request', lost.map(changeRow))}
    ${others.length > 0 && html`<p class="note">Falco's rules that lose none of this log, but could on another day: ${formatList(others)}.</p>`}
    ${folded('Routine that is recorded less', routine)} ${folded('Recorded in more detail', gained)}`;
}

function seesLess({ requestsBefore, requestsAfter }: DetectionChange): boolean {
  return requestsAfter < requestsBefore;
}

/** Says in one sentence what an investigation would miss. */
export function lossText(writers: readonly Writer[], comparison: Comparison): string {
  const before = writers[comparison.from]?.result;
  // The log itself has no rules that count requests.
  const after = writers[comparison.to]?.result;
  if (after && !hasCompletedRequests(after))
    return 'The log does not say how requests ended, so it cannot show what is lost.';
  const { detections, changes: lost } = lossesOf(comparison);
  // A request that is missing in the log cannot be counted as lost.
  const precision = precisionOf(before !== undefined && writesMissingRequests(before), false);
  const missed = lost.length === 0 ? 'nothing that is in this log' : `${precision}${requestsOf(lost)}`;
  const blinder = detections.filter(seesLess);
  const falco = formatCount(blinder.length, "of Falco's rules sees", "of Falco's rules see");
  return `An investigation would miss ${missed}${blinder.length > 0 ? `, and ${falco} less` : ''}.`;
}

function requestsOf(changes: readonly Change[]): string {
  return formatCount(sum(changes.map(({ requests }) => requests)), 'request');
}

function folded(title: string, changes: readonly Change[]): Html | false {
  return (
    changes.length > 0 &&
    html`<details>
      <summary><span>${title}</span> <span class="num">${requestsOf(changes)}</span></summary>
      ${lossTable('Request', changes.map(changeRow))}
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

function changeRow(change: Change): Row {
  const { verb, resource, requests, before, after, example } = change;
  const side = ({ rule, level }: Change['before']): Html =>
    html`${level === 'None' ? 'not recorded' : level}
    ${!isAsRecorded({ rule, level }) && html`<span class="note">${rule < 0 ? 'no rule' : `rule ${rule + 1}`}</span>`}`;
  return {
    name: [clip(verb, 24), ' ', nameText(resource), formatChangeMarks(change)],
    example: describeRequest(example),
    before: side(before),
    after: side(after),
    requests: formatNumber(requests),
  };
}

function detectionRow(change: DetectionChange): Row {
  const { name, before, after, witness, requestsBefore, requestsAfter } = change;
  return {
    ...{ name: clip(name), example: witness ?? 'no example', before, after },
    requests: `${formatNumber(requestsBefore)} → ${formatNumber(requestsAfter)}`,
  };
}

function lossTable(title: string, rows: readonly Row[]): Html {
  return html`${table(title, rows.slice(0, MAX_ROWS), [
    {
      title,
      cell: ({ name, example }) => html`${name}<br /><code class="note">${nameText(example, 400)}</code>`,
    },
    { title: 'Before', cell: ({ before }) => before },
    { title: 'Now', cell: ({ after }) => after },
    { title: 'Requests', isNumber: true, cell: ({ requests }) => requests },
  ])}
  ${moreText(rows.length - MAX_ROWS, 'row')}`;
}
