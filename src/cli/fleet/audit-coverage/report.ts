import { html, type Html } from '../../../logs/report/html.ts';
import { renderDocument } from '../../../logs/report/document.ts';
import { count, formatTime } from '../../../text/format.ts';
import { countVerdicts, type Coverage, type Reason } from './coverage.ts';
import { renderBadge, renderDates, renderMatrix, VERDICT_CLASSES } from './matrix.ts';
import { renderMinimumText } from './minimum-text.ts';
import { renderPeriods } from './periods.ts';
import { describeScope, type Scope } from './scope.ts';
import { COVERAGE_STYLE } from './style.ts';

/** A list with more clusters than this is collapsed on screen. */
const COLLAPSE_THRESHOLD = 12;

const LIMITATIONS = [
  [
    'That logs are kept.',
    'It shows what the policies record, not that events are stored, protected or reviewed.',
  ],
  [
    'What is on the nodes.',
    'It relies on the objects in the management cluster, and no API server of a listed cluster was queried. A change made directly on a node is not visible.',
  ],
  [
    'That the list is complete.',
    'Clusters outside the scope, or unknown to the management cluster, are missing.',
  ],
  [
    'That the minimum is sufficient.',
    'It compares policies with the rules above, not with a law or standard. No rule can require failed logins, or what a user types in a shell.',
  ],
] as const;

const MOMENT_LIMITATION = [
  'What happened earlier.',
  'It shows one moment. A “since” time is when all nodes were confirmed to run the policy. It does not reflect manual changes to a control plane, and is missing where it is unknown.',
] as const;

const PERIOD_LIMITATION = [
  'What the operator did not see.',
  'The periods are the operator’s own records, which an administrator can edit. They omit a change that was made and undone while the operator was down, and clusters that have been retired.',
] as const;

/** Renders the auditor's report as a single HTML file without scripts. Lists are never truncated, because the report is evidence. */
export function renderCoverageReport(coverage: Coverage, scope: Scope): string {
  const { title, rows, reasons, minimums, sinceMs } = coverage;
  const limitations = [sinceMs === undefined ? MOMENT_LIMITATION : PERIOD_LIMITATION, ...LIMITATIONS];
  const counts = countVerdicts(rows.map(({ verdict }) => verdict));
  const sections = [
    reasons.length > 0 && (['reasons', 'Reasons', reasons.map(renderReason)] as const),
    sinceMs !== undefined && (['periods', 'Periods', rows.map(renderPeriods)] as const),
    [
      'minimum',
      'The minimum',
      html`<p>
          The first rule that matches a request sets the lowest level at which a policy must record it.
        </p>
        ${minimums.map((minimum) => renderMinimumText(minimum, coverage))}`,
    ] as const,
    ['scope', 'Scope', renderScope(scope, coverage.atMs)] as const,
    [
      'limits',
      'What this report cannot prove',
      html`<ul>
        ${limitations.map(([claim, text]) => html`<li><b>${claim}</b> ${text}</li>`)}
      </ul>`,
    ] as const,
  ].filter((section) => section !== false);
  const body = html`<header>
      <h1>${renderDates(title)}</h1>
      <p class="counts">
        ${counts.map(([verdict, number]) => html`<span class="${VERDICT_CLASSES[verdict]}">${verdict}: <b>${number}</b></span> `)}
        ${describeScope(scope)}
      </p>
      <nav>${sections.map(([id, heading]) => html`<a href="#${id}">${heading}</a> `)}</nav>
    </header>
    <main>
      ${renderMatrix(coverage)}
      <p class="note verdicts">
        <b>Pass:</b> the policy on all control-plane nodes meets the requirement. <b>Fail:</b> the policy
        records too little, or there is no policy or no log. <b>Not verified:</b> the evidence is incomplete,
        and the cluster does not count as meeting the minimum.
        ${sinceMs !== undefined && 'Each result is the worst of the whole period.'}
      </p>
      ${sections.map(
        ([id, heading, content]) =>
          html`<section id="${id}">
            <h2>${heading}</h2>
            ${content}
          </section>`,
      )}
    </main>`;
  return renderDocument(title, body, COVERAGE_STYLE);
}

function renderReason({ verdict, text, clusters, violations }: Reason, index: number): Html {
  const names = html`<p class="names">${[...clusters].map((name) => html`<span>${name}</span> `)}</p>`;
  const folded = html`<details>
    <summary>${count(clusters.size, 'cluster')}</summary>
    ${names}
  </details>`;
  return html`<div class="reason" id="reason-${index + 1}">
    <h3>${renderBadge(verdict)} <span>${text}</span></h3>
    ${clusters.size > COLLAPSE_THRESHOLD ? folded : names}
    ${violations.map(
      ({ requirement: { id, reason }, cause, example }) =>
        html`<p class="violation">
          <a href="#${id}">${id} ${reason}</a>: ${cause}. For example: <code>${example}</code>
        </p>`,
    )}
  </div>`;
}

function renderScope({ server, source, selection, canListClusters, program }: Scope, atMs: number): Html {
  const { namespace = 'all', selector = 'none', names } = selection;
  const facts = [
    ['Management cluster', server],
    ['Namespaces', namespace],
    ['Label selector', selector],
    ['Cluster names', names.length > 0 && names.join(', ')],
    [
      'Not read',
      !canListClusters && 'Cluster API Clusters, so clusters without a ClusterDeployment are missing',
    ],
    ['Minimum', source],
    ['Time', formatTime(atMs)],
    ['Version', program],
  ] as const;
  return html`<dl>
    ${facts.map(
      ([term, value]) =>
        value !== false &&
        html`<dt>${term}</dt>
          <dd>${value}</dd>`,
    )}
  </dl>`;
}
