import { formatTime } from '../../text/format.ts';
import { html } from './html.ts';
import { renderHtmlTable } from './parts.ts';
import { type ReportInfo, renderDocument } from './report.ts';

/** The formatted output of `status --minimum`. */
export interface MinimumTable {
  headline: string;
  requirements: readonly {
    result: string;
    passing: string;
    since: string;
    reason: string;
    findings: string[];
  }[];
  /** Notes on clusters that have no policy or no log, whose policy is unknown, or whose policy is about to change. */
  notes: readonly string[];
  clusters: readonly { name: string; policy: string; since: string; note: string }[];
}

/** Renders the table as an HTML page for an auditor. Lists are never truncated, because the page serves as audit evidence. */
export function renderMinimum(content: MinimumTable, subject: string, about: ReportInfo): string {
  const requirements = renderHtmlTable('Requirements', content.requirements, [
    {
      title: 'Requirement',
      cell: ({ reason, findings }) => [reason, findings.map((line) => html`<br /><code>${line}</code>`)],
    },
    {
      title: 'Result',
      cell: ({ result }) => (result === 'pass' ? result : html`<b class="error">${result}</b>`),
    },
    { title: 'Passing', isNumber: true, cell: ({ passing }) => passing },
    { title: 'Since', isNumber: true, cell: ({ since }) => since },
  ]);
  const clusters = renderHtmlTable('Clusters', content.clusters, [
    { title: 'Cluster', cell: ({ name }) => name },
    {
      title: 'Policy',
      cell: ({ policy, note }) => [policy, note && html`<br /><span class="note">${note}</span>`],
    },
    { title: 'On all nodes since', isNumber: true, cell: ({ since }) => since },
  ]);
  const body = html`<header>
      <p class="note">${subject}</p>
      <h1>${content.headline}</h1>
    </header>
    <main>
      <h2>Requirements</h2>
      ${requirements}
      <p class="note">Since: from then on, all clusters that pass have run their current policy.</p>
      ${content.notes.map((note) => html`<p>${note}</p>`)}
      <h2>Clusters</h2>
      ${clusters}
    </main>
    <footer class="note">
      Made ${formatTime(about.atMs)} by ${about.program}, from the objects of the management cluster. It shows
      what the policies record, not that the logs are stored.
    </footer>`;
  return renderDocument(content.headline, body);
}
