import { html, type Html } from '../../../logs/report/html.ts';
import { COLUMN_GAP, Table } from '../../output/table.ts';
import { formatPeriod, PERIOD_HEADERS } from '../state/periods.ts';
import type { ClusterRow } from './coverage.ts';
import { renderBadge, renderDates } from './matrix.ts';

/** Formats one table with the periods of all clusters. */
export function formatPeriods(rows: readonly ClusterRow[]): string {
  const headers = ['Cluster', ...PERIOD_HEADERS, 'Result'].map((header) => header.toUpperCase());
  return new Table(headers, COLUMN_GAP).withHeader(
    rows.flatMap(({ name, periods }) =>
      periods.map(({ period, verdict = '-' }, index) => [name, ...formatPeriod(period, index), verdict]),
    ),
  );
}

/** Renders a table for each cluster. Its name is in the header, which a printer repeats on each page. */
export function renderPeriods({ name, periods }: ClusterRow): Html {
  return html`<table class="periods">
    <thead>
      <tr>
        <th scope="colgroup" colspan="5"><b>${name}</b></th>
      </tr>
      <tr>
        ${[...PERIOD_HEADERS, 'Result'].map((header) => html`<th scope="col">${header}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${periods.map(
        ({ period, verdict }, index) =>
          html`<tr>
            ${formatPeriod(period, index).map((cell, column) => (column === 0 ? html`<th scope="row">${renderDates(cell)}</th>` : html`<td>${renderDates(cell)}</td>`))}
            <td>${verdict && renderBadge(verdict)}</td>
          </tr>`,
      )}
    </tbody>
  </table>`;
}
