import { ruleLinesOf, type PolicyContent } from '../policy/content.ts';
import { html, type Html } from '../report/html.ts';
import { reportParts } from '../report/report.ts';
import type { Simulation } from '../simulate/result.ts';
import { savedAgainst } from '../simulate/suggestion-text.ts';
import { suggestRules, trialPolicy, withoutReceived } from '../simulate/suggestions.ts';
import type { Versions } from './edits.ts';
import { LoadedLog, UselessLog, type Writer } from './read-log.ts';
import { readPolicy } from './read-policy.ts';
import { onceRow, ruleRows, suggestionList } from './suggestions.ts';

/** The files of a log, and the texts of the policy. */
export interface LogQuestion extends Versions {
  files: readonly File[];
}

/** Parts of the page. A part that is not there stays. */
export interface LogAnswer {
  /** The present work of the worker. */
  status: string;
  headline?: string;
  report?: string;
  suggestions?: string;
}

/** Titles lose what is before their last space, so these have others. */
const [YOURS, LOADED] = ['Your\u00a0policy', 'the\u00a0loaded\u00a0policy'];
/** Texts about options of the command line, and what the page says instead. */
const OPTIONS = [
  [
    'Name that policy by --recorded-with.',
    'On the command line, simulate --recorded-with can name that policy.',
  ],
  [' (--recorded-with)', ''],
  [' (--api-servers)', ''],
  [', or compare them (--compare-with)', ''],
] as const;

/** Reads a log, and tells what the policy of the editor writes of it, and which rules would save. */
export async function judgeLog(
  { files, before, after }: LogQuestion,
  tell: (answer: LogAnswer) => void,
): Promise<void> {
  const progress = (task: string) => (part: number) =>
    tell({ status: html`${task}: ${Math.floor(part * 100)} %`.toString() });
  const log = new LoadedLog(files);
  try {
    const content = readPolicy(after);
    const mine = writerOf(YOURS, content);
    const isCompared = before !== after && mine.length > 0;
    const shown = [...(isCompared ? writerOf(LOADED, readPolicy(before)) : []), ...mine];
    const [once] = mine.flatMap((writer) => {
      const policy = withoutReceived(writer.policy);
      return policy === undefined ? [] : [{ ...writer, policy }];
    });
    const all = await log.simulate([...shown, ...(once ? [once] : [])], progress('Reading the log'));
    const simulation: Simulation = {
      log: all.log,
      policies: all.policies.slice(0, shown.length),
      comparisons: all.comparisons.slice(0, Math.max(0, shown.length - 1)),
    };
    tell({ status: '', ...reportOf(simulation, shown, { before, after }) });
    const [writer] = mine;
    const [result, lean] = all.policies.slice(shown.length - 1);
    if (writer === undefined || result === undefined) {
      const wrong = html`<p>Your policy has errors. Correct them to see what it writes.</p>`;
      tell({ status: '', suggestions: wrong.toString() });
      return;
    }
    const saved = lean && savedAgainst(result, lean);
    const [{ policy }, base] = once && lean && saved !== undefined ? [once, lean] : [writer, result];
    const suggestions = suggestRules(policy, base);
    const rows = saved === undefined ? [] : [onceRow(content, after, saved)];
    if (suggestions.length > 0) {
      const tried = { ...writer, policy: trialPolicy(policy, suggestions) };
      const trial = await log.simulate([tried], progress('Trying rules that save'));
      rows.push(...ruleRows(suggestions, trial, content, after));
    }
    tell({ status: '', suggestions: suggestionList(rows).toString() });
  } catch (error) {
    if (!(error instanceof UselessLog)) throw error;
    tell({
      status: html`<b class="error">${error.message}</b>`.toString(),
      headline: '',
      report: '',
      suggestions: '',
    });
  }
}

function writerOf(title: string, content: PolicyContent): Writer[] {
  const { accepted } = content;
  return accepted === undefined ? [] : [{ title, policy: accepted.policy, ruleLines: ruleLinesOf(content) }];
}

/** Returns the report with lower headings, since the page has its own. */
function reportOf(
  simulation: Simulation,
  writers: readonly Writer[],
  { before, after }: Versions,
): Pick<LogAnswer, 'headline' | 'report'> {
  const texts = writers.map(({ title, ruleLines }) => ({
    text: title === YOURS ? after : before,
    ruleLines,
    findings: [],
  }));
  const { header, sections } = reportParts(simulation, texts);
  const lower = (part: Html): string =>
    withoutOptions(part.toString()).replace(
      /(<\/?h)([1-3])(?=>)/g,
      (_, tag: string, level: string) => tag + String(+level + 1),
    );
  return { headline: lower(header), report: lower(sections) };
}

function withoutOptions(text: string): string {
  return OPTIONS.reduce((all, [option, said]) => all.replaceAll(option, said), text);
}
