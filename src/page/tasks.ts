import { type RequestForm, renderDecisionView, renderPolicyQuestions } from './decision.ts';
import { renderPolicyDiff, type PolicyVersions } from './edits.ts';
import { renderLintResult, type Note } from './findings.ts';
import { analyzeLog } from './log.ts';
import { findRuleLines, readPolicy } from './read-policy.ts';

interface CheckInput {
  text: string;
  asked: RequestForm;
  minimum?: string | undefined;
  hasLog: boolean;
}

export interface CheckOutput {
  /** Rendered HTML, keyed by element ID. */
  parts: Record<string, string>;
  notes: Note[];
  deciding?: [first: number, last: number];
}

/** The page's long-running tasks. Each task runs in its own worker and emits rendered HTML. */
export const TASKS = {
  check: ({ text, asked, minimum, hasLog }: CheckInput, emit: (output: CheckOutput) => void): void => {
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
