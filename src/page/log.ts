import { locateRules } from '../policy/content.ts';
import { html, type Html } from '../logs/report/html.ts';
import { type PolicyText, renderReportParts } from '../logs/report/report.ts';
import { compareWithLog, suggestNoisePolicy, createSimulator } from '../logs/simulate/suggest/against-log.ts';
import type { RecordedLog } from '../logs/simulate/count/log-reader.ts';
import { computeSimulation } from '../logs/simulate/evaluate/compute-result.ts';
import type { Simulation } from '../logs/simulate/model/result.ts';
import { describeSaving } from '../logs/simulate/evaluate/saving-text.ts';
import { LoadedLog, UselessLog } from './read-log.ts';
import { readPolicy } from './read-policy.ts';
import { noiseHeadline, noiseOffer, suggestionsFor } from './suggestions.ts';

export interface LogQuestion {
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
export interface LogAnswer {
  /** How far the files are read, or why they are of no use. */
  status: string;
  /** Empty if the files are of no use. */
  headline?: string;
  report?: string;
  suggestions?: string;
}

/** Titles lose what is before their last space, so this one has a no-break space. */
const YOURS = 'Your\u00a0policy';

/** Stays in the worker between questions, so that an edit reads no file. */
let loaded: { id: number; log: LoadedLog } | undefined;

/** Tells how large a log is, what the policy of the editor writes of it, and which rules would save. */
export async function answerLog(question: LogQuestion, tell: (answer: LogAnswer) => void): Promise<void> {
  const { logId, files, text, isExample, before, pricePerGb } = question;
  if (loaded?.id !== logId) loaded = { id: logId, log: new LoadedLog(files) };
  const content = readPolicy(text);
  const policy = isExample ? undefined : content.accepted?.policy;
  const old = before === undefined || before === text ? undefined : readPolicy(before).accepted?.policy;
  let log: RecordedLog;
  try {
    log = await loaded.log.read(
      [old, policy].filter((one) => one !== undefined),
      (part) => tell({ status: `Reading the log: ${Math.floor(part * 100)} %` }),
    );
  } catch (error) {
    if (!(error instanceof UselessLog)) throw error;
    const status = html`<b class="error">${error.message}</b>`.toString();
    tell({ status, headline: '', report: '', suggestions: '' });
    return;
  }
  const simulate = createSimulator(log, { pricePerGb });
  if (isExample) {
    const [alone, noise] = [simulate({ policies: [] }), suggestNoisePolicy(simulate)];
    tell(answerOf(alone, [], noiseOffer(noise, alone.log, text), noiseHeadline(noise)));
    return;
  }
  if (policy === undefined) {
    const wrong = html`<p>Your policy has errors. Fix them to see what it writes.</p>`;
    tell(answerOf(simulate({ policies: [] }), [], wrong));
    return;
  }
  const ruleLines = locateRules(content);
  const result = computeSimulation(log, {
    policies: [policy],
    titles: [YOURS],
    ruleLines: [ruleLines],
    pricePerGb,
  });
  // Losses count against the log: the policy before the edits may have dropped the same requests.
  const simulation = { ...result, logComparison: compareWithLog(simulate, policy) };
  // The saving comes first, because the suggestions take as long again.
  const { headline, report } = answerOf(simulation, [{ text, ruleLines, findings: [] }], html``);
  tell({ status: '', headline, report });
  const suggestions = html`${old && editsText(simulate({ policies: [old, policy] }))}
  ${suggestionsFor(policy, content, text, simulate)}`;
  tell({ status: '', headline, suggestions: suggestions.toString() });
}

/** Says what the second policy saves against the first. */
function editsText({ policies, comparisons: [comparison] }: Simulation): Html | undefined {
  if (comparison === undefined) return undefined;
  const { before, amount, after } = describeSaving(comparison, policies, ['the loaded policy', YOURS]);
  return html`<p id="edits-save">${before}<b>${amount}</b>${after}.</p>`;
}

/** Returns the report with lower headings, since the page has its own. */
function answerOf(
  simulation: Simulation,
  texts: PolicyText[],
  suggestions: Html,
  lead?: Html,
): Required<LogAnswer> {
  const { header, sections } = renderReportParts(simulation, texts, { hasOptions: false, lead });
  const lower = (part: Html): string =>
    part
      .toString()
      .replace(/(<\/?h)([1-3])(?=>)/g, (_, tag: string, level: string) => tag + String(+level + 1));
  return {
    status: '',
    headline: lower(header),
    report: lower(sections),
    suggestions: suggestions.toString(),
  };
}
