import { type RequestForm, renderDecisionView, renderPolicyQuestions } from './decision.ts';
import { renderPolicyDiff, type PolicyVersions } from './edits.ts';
import { renderLintResult, type FindingNote } from './findings.ts';
import { fixAll, type FixInput, type FixOutput } from './fix-all.ts';
import { analyzeLog } from './log.ts';
import { findRuleLines, readPolicy } from './read-policy.ts';

interface CheckInput extends FixInput {
  asked: RequestForm;
}

export interface CheckOutput {
  /** The text that was checked. */
  base: string;
  hasFixes: boolean;
  /** Rendered HTML, keyed by element ID. */
  parts: Record<string, string>;
  notes: FindingNote[];
  deciding?: [first: number, last: number];
}

/** The page's long-running tasks. Each task runs in its own worker and emits rendered HTML. */
export const TASKS = {
  check: ({ text, asked, minimum, hasLog }: CheckInput, emit: (output: CheckOutput) => void): void => {
    const content = readPolicy(text);
    const { rule, ...decided } = renderDecisionView(content, asked);
    const { notes, hasFixes, ...found } = renderLintResult(text, content, minimum, hasLog);
    const deciding = findRuleLines(content, text, rule);
    emit({
      base: text,
      hasFixes,
      parts: { ...found, ...decided, questions: renderPolicyQuestions(content) },
      notes,
      ...(deciding && { deciding }),
    });
  },
  compare: (versions: PolicyVersions, emit: (changes: string) => void): void =>
    emit(renderPolicyDiff(versions)),
  fix: (input: FixInput, emit: (output: FixOutput) => void): void => emit(fixAll(input)),
  log: analyzeLog,
};
export type TaskName = keyof typeof TASKS;
