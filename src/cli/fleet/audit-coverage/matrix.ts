import { html, type Html, type HtmlValue } from '../../../logs/report/html.ts';
import { capitalize, count } from '../../../text/format.ts';
import { formatSince } from '../state/periods.ts';
import type { ClusterRow, Coverage, Requirement, Verdict } from './coverage.ts';

/** At most this many requirements fit across an A4 page. With more, each row wraps onto several lines, as it does on a phone. */
const MAX_COLUMNS = 8;
const MAX_HEADING_LENGTH = 48;
/** A heading longer than this is shortened to its first clause. */
const LONG_HEADING_LENGTH = 36;

export const VERDICT_CLASSES: Readonly<Record<Verdict, string>> = {
  Fail: 'fail',
  'Not verified': 'unverified',
  Pass: 'pass',
};

/** Clusters with the same policy and results share a row. */
export function renderMatrix({ requirements, rows, reasons }: Coverage): Html {
  if (rows.length === 0) return html`<p>No cluster is in scope, so nothing was verified.</p>`;
  const groups = Map.groupBy(rows, ({ cells, policy, note, reason }) =>
    JSON.stringify([cells, policy, note, reason?.text]),
  );
  const renderRow = (group: ClusterRow[]): Html | undefined => {
    const [first] = group;
    if (first === undefined) return undefined;
    const { name, verdict, cells, policy, note, reason } = first;
    const badge = renderBadge(verdict);
    const isFolded = group.length > 1;
    return html`<tr>
      <th scope="row">
        ${isFolded ? renderNames(group) : html`<b>${name}</b>`}
        <small>${policy}${!isFolded && renderSince(first)}${note && `; ${note}`}</small>
      </th>
      <td>${reason ? html`<a href="#reason-${reasons.indexOf(reason) + 1}">${badge}</a>` : badge}</td>
      ${cells.map((cell) => html`<td class="${VERDICT_CLASSES[cell]}">${cell}</td>`)}
    </tr>`;
  };
  const layout = requirements.length > MAX_COLUMNS ? 'wrapped' : 'columns';
  return html`<table id="matrix" class="${layout}" aria-label="Clusters against requirements">
    <thead>
      <tr>
        <th scope="col">Cluster and policy</th>
        <th scope="col">Result</th>
        ${requirements.map(renderHeading)}
      </tr>
    </thead>
    <tbody>
      ${[...groups.values()].map(renderRow)}
    </tbody>
  </table>`;
}

function renderNames(group: readonly ClusterRow[]): Html {
  return html`<details>
    <summary><b>${count(group.length, 'cluster')}</b></summary>
    <ul>
      ${group.map((row) => html`<li>${row.name}<small>${renderSince(row)}</small></li>`)}
    </ul>
  </details>`;
}

function renderSince({ since }: ClusterRow): Html | false {
  return since !== null && html` since ${renderDates(formatSince(since))}`;
}

export function renderBadge(verdict: Verdict): Html {
  return html`<span class="badge ${VERDICT_CLASSES[verdict]}">${verdict}</span>`;
}

/** Prevents line breaks at the hyphens in dates. */
export function renderDates(text: string): HtmlValue {
  return text
    .split(/(\d{4}-\d\d-\d\d)/)
    .map((part, index) => (index % 2 === 0 ? part : html`<time>${part}</time>`));
}

function renderHeading({ id, reason }: Requirement): Html {
  return html`<th scope="col">
    <a href="#${id}"><b>${id}</b> ${shortenReason(reason)}</a>
  </th>`;
}

/** Shortens `PCI DSS 10.2.1.1: access to secrets, which may unlock…` to `Access to secrets`. */
function shortenReason(reason: string): string {
  const [control = '', ...rest] = reason.split(': ');
  const hasControlNumber = rest.length > 0 && /\d$/.test(control);
  const text = hasControlNumber ? capitalize(rest.join(': ')) : reason;
  const [clause = ''] = text.length > LONG_HEADING_LENGTH ? text.split(/[,.;] /) : [text];
  if (clause.length <= MAX_HEADING_LENGTH) return clause;
  const space = clause.lastIndexOf(' ', MAX_HEADING_LENGTH);
  return `${clause.slice(0, space > 0 ? space : MAX_HEADING_LENGTH).toWellFormed()}…`;
}
