import { createHash } from 'node:crypto';
import { createActivityLabels } from '../simulate/evaluate/groups.ts';
import { listDailyCaveats } from '../simulate/evaluate/log-notes.ts';
import type { Simulation } from '../simulate/model/result.ts';
import { formatRule, formatTime } from '../../text/format.ts';
import { renderHeatMaps } from './heat-map.ts';
import { html, Html } from './html.ts';
import { renderLogDetails, summarizeLogSize } from './log.ts';
import { renderLosses } from './losses.ts';
import { renderBars, renderHeadline } from './overview.ts';
import { listPolicyNames, listReportEntries } from './parts.ts';
import { renderQuestions } from './questions.ts';
import { renderRequesters } from './requesters.ts';
import { type PolicyText, renderRules } from './rules.ts';
import { STYLE } from './style.ts';
import { renderTimelines } from './timeline.ts';

export type { PolicyText };

export interface ReportInfo {
  /** The program's name and version, such as `audit-policy-operator 0.1.0`. */
  program: string;
  atMs: number;
}

/**
 * Renders a simulation as a self-contained HTML file without scripts. The output is deterministic.
 *
 * Names from the log cannot inject markup: `html` escapes them, and the Content-Security-Policy allows only the built-in stylesheet.
 * @param texts the source of each simulated policy, in the same order
 * @throws RangeError if there is not exactly one text per policy
 */
export function renderReport(simulation: Simulation, texts: readonly PolicyText[], info: ReportInfo): string {
  const { header, sections } = renderReportParts(simulation, texts);
  const { answers, ruleLines = [] } = texts.at(-1) ?? {};
  const subject = listPolicyNames(simulation.policies).at(-1);
  const questions = answers && renderQuestions(answers, (rule) => formatRule(rule, ruleLines[rule]), subject);
  const body = html`<header>${questions}${header}</header>
    <main>${sections}</main>
    <footer class="note">
      Made ${formatTime(info.atMs)} by ${info.program}. It has names from the log: treat it like the log.
    </footer>`;
  return renderDocument('Audit policy simulation', body);
}

interface ReportOptions {
  /** Whether notes may mention the command-line options of `simulate`. Defaults to true. */
  hasOptions?: boolean;
  /** Replaces the default headline. */
  lead?: Html | undefined;
}

/** Renders the report's header and sections for embedding in another page. */
export function renderReportParts(
  simulation: Simulation,
  texts: readonly PolicyText[],
  { hasOptions = true, lead }: ReportOptions = {},
): { header: Html; sections: Html } {
  const { log, policies, logComparison } = simulation;
  // With a single policy, entry 0 is the log and entry 1 is the policy.
  const comparisons = logComparison ? [{ ...logComparison, from: 0, to: 1 }] : simulation.comparisons;
  if (texts.length !== policies.length)
    throw new RangeError(`${policies.length} policies were simulated, but there are ${texts.length} texts`);
  const entries = listReportEntries(simulation);
  const names = createActivityLabels(log);
  const sections: readonly (readonly [id: string, title: string, content: Html] | false)[] = [
    ['who', 'Who did what', renderRequesters(simulation)],
    ['what', 'Verbs and resources', renderHeatMaps(entries)],
    comparisons.length > 0 && ['lost', 'What is lost', renderLosses(entries, comparisons)],
    policies.length > 0 && ['rules', 'Rules', renderRules(policies, texts, names)],
    ['log', 'The log', renderLogDetails(simulation, hasOptions)],
  ];
  const shown = sections.filter((section) => section !== false);
  const hasDailyFigures = (log.keep ?? log.costPerDay ?? log.retentionDays) !== undefined;
  const header = html`<p class="note">Audit log: ${summarizeLogSize(log)}</p>
    ${lead ?? renderHeadline(entries, comparisons, logComparison !== undefined)}
    ${listDailyCaveats(log, hasOptions).map((text) => html`<p class="note">${text}</p>`)}
    <nav>${shown.map(([id, title]) => html`<a href="#${id}">${title}</a> `)}</nav>`;
  const overview = html`<section>
    ${(entries.length > 1 || hasDailyFigures) && renderBars(entries)}
    <h2>Who writes it</h2>
    ${renderTimelines(entries, names)}
  </section>`;
  const others = shown.map(
    ([id, title, content]) =>
      html`<section id="${id}">
        <h2>${title}</h2>
        ${content}
      </section>`,
  );
  return { header, sections: html`${overview} ${others}` };
}

/** Wraps a body in an HTML document whose Content-Security-Policy allows only the built-in stylesheet. */
export function renderDocument(title: string, body: Html): string {
  const hash = createHash('sha256').update(STYLE).digest('base64');
  const policy = `default-src 'none'; style-src 'sha256-${hash}'; base-uri 'none'; form-action 'none'`;
  const document = html`<html lang="en">
    <head>
      <meta charset="utf-8" />
      <meta http-equiv="Content-Security-Policy" content="${policy}" />
      <meta name="viewport" content="width=device-width, initial-scale=1" />
      <meta name="referrer" content="no-referrer" />
      <title>${title}</title>
      ${new Html(`<style>${STYLE}</style>`)}
    </head>
    <body>
      ${body}
    </body>
  </html>`;
  return `<!doctype html>\n${document.toString()}\n`;
}
