import { sumVolumes } from '../simulate/model/outcome.ts';
import type { Cell, Volume } from '../simulate/model/result.ts';
import { formatBytes, formatCount } from '../../text/format.ts';
import { html, type Html } from './html.ts';
import {
  clip,
  MAX_POLICIES,
  renderCollapsible,
  renderOmitted,
  renderName,
  type ReportEntry,
} from './parts.ts';

const MAX_RESOURCES = 30;
const MAX_VERBS = 12;

/** Renders a grid of verbs and resources for each policy. All grids share one colour scale. */
export function renderHeatMaps(entries: readonly ReportEntry[]): Html {
  const shown = entries.slice(0, MAX_POLICIES);
  const max = Math.max(0, ...shown.flatMap(({ result }) => result.cells.map(({ written }) => written.bytes)));
  return html`${shown.map(({ name, result }) => renderHeatMap(name, result.cells, max))}
  ${renderOmitted(entries.length - MAX_POLICIES, 'policy', 'policies')}`;
}

function renderHeatMap(name: string, cells: readonly Cell[], max: number): Html {
  const map = buildHeatMap(cells);
  const size = `${formatCount(map.rows.length, 'resource')} and ${formatCount(map.verbs.length, 'verb')}`;
  return renderCollapsible(name, `heat map of ${size}`, renderGrid(name, map, max));
}

function renderGrid(name: string, { verbs, rows, left }: HeatMap, max: number): Html {
  return html`<div class="scroll" role="region" aria-label="Verbs and resources, ${name}" tabindex="0">
      <table class="heat">
        <thead>
          <tr>
            <th scope="col">Resource</th>
            ${verbs.map((verb) => html`<th scope="col">${clip(verb, 24)}</th>`)}
          </tr>
        </thead>
        <tbody>
          ${rows.map(
            ({ resource, cells }) =>
              html`<tr>
                <th scope="row">${renderName(resource, 60)}</th>
                ${cells.map((cell) => renderCell(cell, max))}
              </tr>`,
          )}
        </tbody>
      </table>
    </div>
    <p class="note">
      Sizes are totals for the whole log. “–” marks events that are in the log but would not be written.
    </p>
    ${left.events > 0 && html`<p class="note">Not shown: ${formatCount(left.events, 'event')}, ${formatBytes(left.bytes)}.</p>`}`;
}

function renderCell({ seen, written }: HeatCell, max: number): Html {
  if (seen === 0) return html`<td></td>`;
  return html`<td
    class="heat-${computeHeatLevel(written.bytes, max)}"
    title="${formatCount(seen, 'event')} in the log, ${formatCount(written.events, 'event')} written"
  >
    ${written.bytes > 0 ? formatBytes(written.bytes) : '–'}
  </td>`;
}

/** Returns an intensity from 1 to 5 on a base-10 logarithmic scale, or 0 if `bytes` is zero. */
export function computeHeatLevel(bytes: number, max: number): number {
  if (!(bytes > 0) || !(max > 0)) return 0;
  return Math.min(5, Math.max(1, 5 - Math.floor(Math.log10(max / bytes))));
}

type HeatCell = Pick<Cell, 'seen' | 'written'>;

/** Cells arranged as a table, with resources and verbs sorted by size in descending order. */
interface HeatMap {
  verbs: readonly string[];
  rows: readonly { resource: string; cells: readonly HeatCell[] }[];
  /** The total recorded events and written bytes for all cells that do not fit in the table. */
  left: Volume;
}

export function buildHeatMap(cells: readonly Cell[]): HeatMap {
  const verbs = rankByBytes(cells, ({ verb }) => verb).slice(0, MAX_VERBS);
  const rows = rankByBytes(cells, ({ resource }) => resource)
    .slice(0, MAX_RESOURCES)
    .map((resource) => {
      const row = cells.filter((cell) => cell.resource === resource);
      return { resource, cells: verbs.map((verb) => sumCells(row.filter((cell) => cell.verb === verb))) };
    });
  const [all, shown] = [sumCells(cells), sumCells(rows.flatMap((row) => row.cells))];
  return {
    verbs,
    rows,
    left: { events: all.seen - shown.seen, bytes: all.written.bytes - shown.written.bytes },
  };
}

function sumCells(cells: readonly HeatCell[]): HeatCell {
  return {
    seen: cells.reduce((sum, { seen }) => sum + seen, 0),
    written: sumVolumes(cells.map(({ written }) => written)),
  };
}

function rankByBytes(cells: readonly Cell[], getName: (cell: Cell) => string): string[] {
  const weights = [...Map.groupBy(cells, getName)].map(([name, group]) => ({ name, ...sumCells(group) }));
  return weights.sort((a, b) => b.written.bytes - a.written.bytes || b.seen - a.seen).map(({ name }) => name);
}
