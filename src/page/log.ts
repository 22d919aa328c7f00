import { blankAroundPolicy } from '../analysis/embedded/quote.ts';
import { inferBodyPolicy } from '../logs/simulate/suggest/keep-bodies.ts';
import { locateRules } from '../policy/content.ts';
import { html, type Html } from '../logs/report/html.ts';
import { type PolicyText, renderReportParts } from '../logs/report/report.ts';
import { compareWithLog, suggestNoisePolicy, createSimulator } from '../logs/simulate/suggest/against-log.ts';
import type { RecordedLog } from '../logs/simulate/count/log-reader.ts';
import { computeSimulation } from '../logs/simulate/evaluate/compute-result.ts';
import type { Simulation } from '../logs/simulate/model/result.ts';
import { describeSaving } from '../logs/simulate/evaluate/saving-text.ts';
import { LoadedLog, UnusableLog } from './read-log.ts';
import { readPolicy } from './read-policy.ts';
import { renderNoiseHeadline, renderNoiseOffer, renderSuggestions } from './suggestions.ts';

export interface LogTaskInput {
  /** An ID that changes whenever the user selects different files. The worker only gets copies, so it cannot compare the files itself. */
  logId: number;
  files: readonly File[];
  text: string;
  /** True if the text is the example that the page starts with, in which case only the log is analyzed. */
  isExample: boolean;
  /** The user's policy before it was edited. */
  before: string | undefined;
  pricePerGb: number | undefined;
}

/** The HTML for each section of the page. Omitted sections keep their current content. */
export interface LogTaskOutput {
  /** A progress message, or an error message if the files cannot be used. */
  status: string;
  /** Empty if the files cannot be used. */
  headline?: string;
  chart?: string;
  report?: string;
  suggestions?: string;
  /** The policy text that the suggested edits apply to. */
  base?: string;
}

/** Uses a no-break space, because `shortenTitles` drops everything before a title's last space. */
const TITLE = 'Your\u00a0policy';

/** The worker caches the log between tasks, so that the files are not read again after each policy edit. */
let loaded: { id: number; log: LoadedLog } | undefined;

/** Reports the size of a log, how much the edited policy would log for the same requests, and which rules would reduce that volume. */
export async function analyzeLog(input: LogTaskInput, emit: (output: LogTaskOutput) => void): Promise<void> {
  const { logId, files, text, isExample, before, pricePerGb } = input;
  if (loaded?.id !== logId) loaded = { id: logId, log: new LoadedLog(files) };
  const content = readPolicy(text);
  const policy = isExample ? undefined : content.accepted?.policy;
  const old = before === undefined || before === text ? undefined : readPolicy(before).accepted?.policy;
  let log: RecordedLog;
  try {
    log = await loaded.log.read(
      [old, policy].filter((candidate) => candidate !== undefined),
      (part) => emit({ status: `Reading the log: ${Math.floor(part * 100)} %` }),
    );
  } catch (error) {
    if (!(error instanceof UnusableLog)) throw error;
    const status = html`<b class="error">${error.message}</b>`.toString();
    emit({ status, headline: '', chart: '', report: '', suggestions: '' });
    return;
  }
  const simulate = createSimulator(log, { pricePerGb });
  if (isExample) {
    const [alone, noise] = [simulate({ policies: [] }), suggestNoisePolicy(simulate)];
    const offer = renderNoiseOffer(noise, inferBodyPolicy(log.table.rows), alone.log, text, simulate);
    emit({ ...renderOutput(alone, [], offer, renderNoiseHeadline(noise, alone.log)), base: text });
    return;
  }
  if (policy === undefined) {
    const notice = html`<p>
      Your policy has errors. Fix them in the tab “Check a policy” to see what the policy would record.
    </p>`;
    emit(renderOutput(simulate({ policies: [] }), [], notice));
    return;
  }
  const ruleLines = locateRules(content);
  const context = { policies: [policy], titles: [TITLE], ruleLines: [ruleLines], pricePerGb };
  const result = computeSimulation(log, context);
  // Compare with the log itself to find lost events, because the unedited policy may already drop the same requests.
  const simulation = { ...result, logComparison: compareWithLog(simulate, policy) };
  const source = { text: blankAroundPolicy(text, content), ruleLines, findings: [] };
  // Send the savings estimate first, because computing the suggestions doubles the running time.
  const { headline, chart, report } = renderOutput(simulation, [source], html``);
  emit({ status: '', headline, chart, report });
  const suggestions = html`${old && renderEditSavings(simulate({ policies: [old, policy] }))}
  ${renderSuggestions(policy, content, text, simulate)}`;
  emit({ status: '', headline, suggestions: suggestions.toString(), base: text });
}

function renderEditSavings({ policies, comparisons: [comparison] }: Simulation): Html | undefined {
  if (comparison === undefined) return undefined;
  const { before, amount, after } = describeSaving(comparison, policies, ['the loaded policy', TITLE]);
  return html`<p id="edits-save">${before}<b>${amount}</b>${after}.</p>`;
}

/** Renders the report with its headings demoted by one level, because the page has its own top-level heading. */
function renderOutput(
  simulation: Simulation,
  texts: PolicyText[],
  suggestions: Html,
  lead?: Html,
): Required<Omit<LogTaskOutput, 'base'>> {
  const { header, chart, sections } = renderReportParts(simulation, texts, { hasOptions: false, lead });
  const demoteHeadings = (part: Html): string =>
    part
      .toString()
      .replace(/(<\/?h)([1-3])(?=>)/g, (_, tag: string, level: string) => tag + String(+level + 1));
  return {
    status: '',
    headline: demoteHeadings(header),
    chart: demoteHeadings(chart),
    report: demoteHeadings(sections),
    suggestions: suggestions.toString(),
  };
}
