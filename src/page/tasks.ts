import { type Asked, decide, questionsOf } from './decision.ts';
import { editsOf, type Versions } from './edits.ts';
import { findingsOf, type Note } from './findings.ts';
import { answerLog } from './log.ts';
import { linesOfRule, readPolicy } from './read-policy.ts';

export interface Checked {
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
    }: { text: string; asked: Asked; minimum?: string | undefined; hasLog: boolean },
    tell: (answer: Checked) => void,
  ): void => {
    const content = readPolicy(text);
    const { rule, ...decided } = decide(content, asked);
    const { notes, ...found } = findingsOf(text, content, minimum, hasLog);
    const deciding = linesOfRule(content, text, rule);
    tell({
      parts: { ...found, ...decided, questions: questionsOf(content) },
      notes,
      ...(deciding && { deciding }),
    });
  },
  compare: (versions: Versions, tell: (changes: string) => void): void => tell(editsOf(versions)),
  log: answerLog,
};
export type TaskName = keyof typeof TASKS;
