import { createActivityLabels } from '../simulate/evaluate/groups.ts';
import { listDailyCaveats, listLogDoubts } from '../simulate/evaluate/log-notes.ts';
import type { Comparison, Simulation } from '../simulate/model/result.ts';
import { formatRule, formatTime } from '../../text/format.ts';
import { renderHeatMaps } from './heat-map.ts';
import { html, type Html } from './html.ts';
import { renderLogDetails, summarizeLogSize } from './log.ts';
import { renderLosses } from './losses.ts';
import { renderBars, renderHeadline } from './overview.ts';
import { listPolicyNames, listReportEntries, renderCaveats } from './parts.ts';
import { renderQuestions } from './questions.ts';
import { renderRequesters } from './requesters.ts';
import { type PolicyText, renderRules } from './rules.ts';
import { renderDocument } from './document.ts';
import { formatTitle, renderSummary } from './summary.ts';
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
  const sections = listSections(simulation, texts, true);
  const body = html`<header class="masthead">
      ${renderSummary(simulation, listReportEntries(simulation), listComparisons(simulation))}
      ${renderNavigation(sections)}
    </header>
    <main class="simulation">${sections.map(renderSection)}</main>
    <footer class="note">
      Generated ${formatTime(info.atMs)} by ${info.program}. This report contains user and object names from
      the audit log. Protect it as you would the log.
    </footer>`;
  return renderDocument(formatTitle(simulation), body);
}

interface ReportOptions {
  /** Whether the text may mention the options of `simulate`, and shows each account's total share as that command does. Defaults to true. */
  hasOptions?: boolean;
  /** A custom headline that replaces the default one. */
  lead?: Html | undefined;
}

/** Renders the report's header and sections for embedding in another page. */
export function renderReportParts(
  simulation: Simulation,
  texts: readonly PolicyText[],
  { hasOptions = true, lead }: ReportOptions = {},
): { header: Html; chart: Html; sections: Html } {
  const { log, logComparison } = simulation;
  const sections = listSections(simulation, texts, hasOptions);
  const header = html`<p class="note">Audit log: ${summarizeLogSize(log)}</p>
    ${lead ?? renderHeadline(listReportEntries(simulation), listComparisons(simulation), logComparison !== undefined)}
    ${renderCaveats(listLogDoubts(log, hasOptions))}
    ${listDailyCaveats(log, hasOptions).map((text) => html`<p class="note">${text}</p>`)}
    ${renderNavigation(sections)}`;
  const [chart, ...rest] = sections.map(renderSection);
  return { header, chart: html`${chart}`, sections: html`${rest}` };
}

/** With a single policy, entry 0 is the log and entry 1 is the policy. */
function listComparisons({ comparisons, logComparison }: Simulation): readonly Comparison[] {
  return logComparison ? [{ ...logComparison, from: 0, to: 1 }] : comparisons;
}

type Section = readonly [id: string, title: string, content: Html];

function listSections(simulation: Simulation, texts: readonly PolicyText[], hasOptions: boolean): Section[] {
  const { log, policies } = simulation;
  if (texts.length !== policies.length)
    throw new RangeError(`${policies.length} policies were simulated, but there are ${texts.length} texts`);
  const entries = listReportEntries(simulation);
  const comparisons = listComparisons(simulation);
  const names = createActivityLabels(log);
  const hasBars = entries.length > 1 || (log.keep ?? log.costPerDay ?? log.retentionDays) !== undefined;
  const { answers, ruleLines = [] } = texts.at(-1) ?? {};
  const subject = listPolicyNames(policies).at(-1);
  const questions = answers && renderQuestions(answers, (rule) => formatRule(rule, ruleLines[rule]), subject);
  const sections: readonly (Section | false)[] = [
    [
      'volume',
      'Volume',
      html`${hasBars && renderBars(entries)} ${renderTimelines(entries, names, hasOptions)}`,
    ],
    comparisons.length > 0 && ['lost', 'What is lost', renderLosses(entries, comparisons)],
    questions !== undefined && ['coverage', 'Coverage', questions],
    ['who', 'Who did what', renderRequesters(simulation)],
    ['what', 'Verbs and resources', renderHeatMaps(entries)],
    policies.length > 0 && ['rules', 'Rules', renderRules(policies, texts, names)],
    ['log', 'About the log', renderLogDetails(simulation, hasOptions)],
  ];
  return sections.filter((section) => section !== false);
}

function renderNavigation(sections: readonly Section[]): Html {
  return html`<nav>${sections.map(([id, title]) => html`<a href="#${id}">${title}</a> `)}</nav>`;
}

/** The heading stays outside the collapsed parts, so that a link to the section works in every browser. */
function renderSection([id, title, content]: Section): Html {
  return html`<section id="${id}">
    <h2>${title}</h2>
    ${content}
  </section>`;
}
