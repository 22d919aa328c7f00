import { type RequestForm, renderDecisionView, renderPolicyQuestions } from './decision.ts';
import { renderPolicyDiff, type PolicyVersions } from './edits.ts';
import { renderLintResult, type Note } from './findings.ts';
import { analyzeLog } from './log.ts';
import { findRuleLines, readPolicy } from './read-policy.ts';

export interface CheckOutput {
  /** Finished HTML, by the ids of its elements. */
  parts: Record<string, string>;
  notes: Note[];
  /** The lines of the rule that decides. */
  deciding?: [first: number, last: number];
}

/** The work of the page that takes long. Each task runs in a worker of its own, and tells finished HTML. */
export const TASKS = {
  check: (
    {
      text,
      asked,
      minimum,
      hasLog,
    }: { text: string; asked: RequestForm; minimum?: string | undefined; hasLog: boolean },
    emit: (output: CheckOutput) => void,
  ): void => {
    const content = readPolicy(text);
    const { rule, ...decided } = renderDecisionView(content, asked);
    const { notes, ...found } = renderLintResult(text, content, minimum, hasLog);
    const deciding = findRuleLines(content, text, rule);
    emit({
      parts: { ...found, ...decided, questions: renderPolicyQuestions(content) },
      notes,
      ...(deciding && { deciding }),
    });
  },
  compare: (versions: PolicyVersions, emit: (changes: string) => void): void =>
    emit(renderPolicyDiff(versions)),
  log: analyzeLog,
};
export type TaskName = keyof typeof TASKS;
