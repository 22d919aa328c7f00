import { shortenTitles } from '../simulate/model/strings.ts';
import type { LogSummary, PolicyResult, Simulation } from '../simulate/model/result.ts';
import { printableLine } from '../../text/escape.ts';
import { formatCount } from '../../text/format.ts';
import { html, type Html, type HtmlValue } from './html.ts';

/** The number of policies shown with charts and details. The remaining policies are only shown as a bar. */
export const MAX_POLICIES = 6;

/** An entry in the report: either a simulated policy or the original log. */
export interface ReportEntry {
  name: string;
  result: PolicyResult;
}

/** Lists the report's entries. If there is only one policy, the original log is added as a baseline. */
export function listReportEntries({ log, policies }: Simulation): ReportEntry[] {
  const names = listPolicyNames(policies);
  const entries = policies.map((result, index) => ({ name: names[index] ?? '', result }));
  return policies.length > 1
    ? entries
    : [{ name: 'the log as recorded', result: toPolicyResult(log) }, ...entries];
}

/** Converts a log summary to a `PolicyResult`, as if a policy had written every event in the log. */
function toPolicyResult(log: LogSummary): PolicyResult {
  const levels = { None: 0, Metadata: 0, Request: 0, RequestResponse: 0 };
  return {
    ...log,
    title: '',
    written: log.recorded,
    estimated: { events: 0, bytes: 0, lowBytes: 0, highBytes: 0 },
    unknownBodies: 0,
    usualBodies: 0,
    rules: [],
    cells: log.activities.map(({ seen, ...rest }) => ({ ...rest, seen: seen.events, written: seen, levels })),
  };
}

export function listPolicyNames(policies: readonly PolicyResult[]): string[] {
  return shortenTitles(policies.map(({ title }) => title)).map((name) => clip(name, 60));
}

/** Truncates a name to a single line of printable characters. */
export function clip(text: string, max = 100): string {
  if (text === '') return '(empty)';
  const line = printableLine(text.slice(0, max + 1));
  // Do not split a surrogate pair.
  return line.length <= max ? line : `${line.slice(0, max - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}

/** Names shorter than this fit on one line on a phone. */
const MIN_BREAKABLE_LENGTH = 30;

/** Truncates a name like `clip`, and lets long names wrap after punctuation rather than in the middle of a word. */
export function renderName(text: string, max?: number): HtmlValue {
  const name = clip(text, max);
  if (name.length < MIN_BREAKABLE_LENGTH) return name;
  return name.split(/(?<=[.:/@=])(?=\w)/).map((part, at) => (at === 0 ? part : html`<wbr />${part}`));
}

/** Renders a note such as `and 12 more rules`, so that readers do not mistake a truncated list for a complete one. */
export function renderOmitted(omitted: number, singular: string, plural?: string): Html | false {
  if (omitted <= 0) return false;
  return html`<p class="note">and ${formatCount(omitted, singular, plural).replace(' ', ' more ')}</p>`;
}

/** Renders a collapsible section whose summary shows a title and a description of the contents. */
export function renderCollapsible(
  title: HtmlValue,
  contents: HtmlValue,
  body: HtmlValue,
  isOpen = false,
): Html {
  return html`<details class="fold" ${isOpen && html` open`}>
    <summary><b>${title}</b> <span class="note">${contents}</span></summary>
    ${body}
  </details>`;
}

export function renderCaveats(caveats: readonly string[]): Html | false {
  return (
    caveats.length > 0 &&
    html`<ul class="caveats">
      ${caveats.map((text) => html`<li>${text}</li>`)}
    </ul>`
  );
}

export interface Column<T> {
  title: string;
  cell: (row: T) => HtmlValue;
  isNumber?: boolean;
}

/** Renders a table whose first column is the row header. On a phone, each cell also shows its column title. */
export function renderHtmlTable<T>(
  caption: string,
  rows: readonly T[],
  columns: readonly (Column<T> | false)[],
): Html {
  const shown = columns.filter((column) => column !== false);
  const renderClass = ({ isNumber }: Column<T>): Html | false => isNumber === true && html` class="num"`;
  return html`<table>
    <caption class="hidden">
      ${caption}
    </caption>
    <thead>
      <tr>
        ${shown.map((column) => html`<th scope="col" ${renderClass(column)}>${column.title}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${rows.map(
        (row) =>
          html`<tr>
            ${shown.map((column, at) =>
              at === 0
                ? html`<th scope="row">${column.cell(row)}</th>`
                : html`<td data-title="${column.title}" ${renderClass(column)}>${column.cell(row)}</td>`,
            )}
          </tr>`,
      )}
    </tbody>
  </table>`;
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((all, number) => all + number, 0);
}
