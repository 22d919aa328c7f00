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
  /** Changes with the files. A worker receives copies of them, which it cannot recognize. */
  logId: number;
  files: readonly File[];
  /** The text of the editor. */
  text: string;
  /** The text is an untouched example, so the answer is about the log alone. */
  isExample: boolean;
  /** The user's policy before the edits. */
  before: string | undefined;
  pricePerGb: number | undefined;
}

/** Parts of the page. A part that is not there stays. */
export interface LogTaskOutput {
  /** How far the files are read, or why they are of no use. */
  status: string;
  /** Empty if the files are of no use. */
  headline?: string;
  report?: string;
  suggestions?: string;
}

/** Titles lose what is before their last space, so this one has a no-break space. */
const USER_POLICY_TITLE = 'Your\u00a0policy';

/** Stays in the worker between questions, so that an edit reads no file. */
let loaded: { id: number; log: LoadedLog } | undefined;

/** Tells how large a log is, what the policy of the editor writes of it, and which rules would save. */
export async function analyzeLog(input: LogTaskInput, emit: (answer: LogTaskOutput) => void): Promise<void> {
  const { logId, files, text, isExample, before, pricePerGb } = input;
  if (loaded?.id !== logId) loaded = { id: logId, log: new LoadedLog(files) };
  const content = readPolicy(text);
  const policy = isExample ? undefined : content.accepted?.policy;
  const old = before === undefined || before === text ? undefined : readPolicy(before).accepted?.policy;
  let log: RecordedLog;
  try {
    log = await loaded.log.read(
      [old, policy].filter((one) => one !== undefined),
      (part) => emit({ status: `Reading the log: ${Math.floor(part * 100)} %` }),
    );
  } catch (error) {
    if (!(error instanceof UnusableLog)) throw error;
    const status = html`<b class="error">${error.message}</b>`.toString();
    emit({ status, headline: '', report: '', suggestions: '' });
    return;
  }
  const simulate = createSimulator(log, { pricePerGb });
  if (isExample) {
    const [alone, noise] = [simulate({ policies: [] }), suggestNoisePolicy(simulate)];
    emit(renderOutput(alone, [], renderNoiseOffer(noise, alone.log, text), renderNoiseHeadline(noise)));
    return;
  }
  if (policy === undefined) {
    const notice = html`<p>Your policy has errors. Fix them to see what it writes.</p>`;
    emit(renderOutput(simulate({ policies: [] }), [], notice));
    return;
  }
  const ruleLines = locateRules(content);
  const result = computeSimulation(log, {
    policies: [policy],
    titles: [USER_POLICY_TITLE],
    ruleLines: [ruleLines],
    pricePerGb,
  });
  // Losses count against the log: the policy before the edits may have dropped the same requests.
  const simulation = { ...result, logComparison: compareWithLog(simulate, policy) };
  // The saving comes first, because the suggestions take as long again.
  const { headline, report } = renderOutput(simulation, [{ text, ruleLines, findings: [] }], html``);
  emit({ status: '', headline, report });
  const suggestions = html`${old && renderEditSaving(simulate({ policies: [old, policy] }))}
  ${renderSuggestions(policy, content, text, simulate)}`;
  emit({ status: '', headline, suggestions: suggestions.toString() });
}

/** Says what the second policy saves against the first. */
function renderEditSaving({ policies, comparisons: [comparison] }: Simulation): Html | undefined {
  if (comparison === undefined) return undefined;
  const { before, amount, after } = describeSaving(comparison, policies, [
    'the loaded policy',
    USER_POLICY_TITLE,
  ]);
  return html`<p id="edits-save">${before}<b>${amount}</b>${after}.</p>`;
}

/** Returns the report with lower headings, since the page has its own. */
function renderOutput(
  simulation: Simulation,
  texts: PolicyText[],
  suggestions: Html,
  lead?: Html,
): Required<LogTaskOutput> {
  const { header, sections } = renderReportParts(simulation, texts, { hasOptions: false, lead });
  const demoteHeadings = (part: Html): string =>
    part
      .toString()
      .replace(/(<\/?h)([1-3])(?=>)/g, (_, tag: string, level: string) => tag + String(+level + 1));
  return {
    status: '',
    headline: demoteHeadings(header),
    report: demoteHeadings(sections),
    suggestions: suggestions.toString(),
  };
}
