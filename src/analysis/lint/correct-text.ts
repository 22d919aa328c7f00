import type { Change } from '../../policy/change.ts';
import type { PolicyContent } from '../../policy/content.ts';
import { recordsLess } from '../diff/changes.ts';
import { editBetween, editText } from '../edit/edit-text.ts';
import { applySuppressions } from './ignore.ts';
import { type Finding, isCorrected, lintPolicy, type LintOptions } from './lint.ts';
import { lostEvidence } from './lost-evidence.ts';

/** A finding whose hint was followed. */
export interface Correction {
  finding: Finding;
  /** Its line in the text before all corrections. */
  line: number;
}

export interface CorrectedText {
  text: string;
  corrections: readonly Correction[];
}

interface State extends CorrectedText {
  content: PolicyContent;
  findings: readonly Finding[];
  /** For each line, its number in the text before all corrections. */
  origins: readonly number[];
}

/** Each correction reads and lints the policy again. */
const MAX_CORRECTIONS = 200;

/**
 * Follows the hints that need no decision, the worst finding first, until none is left. The result has no error that the text did not
 * have: an invalid policy hides the errors of its rules, so these count as old ones.
 * @param read returns the policy of a text; undefined if it is no longer there
 * @param keepsIndices leaves out corrections that add, move or remove items of a list
 */
export function correctText(
  text: string,
  read: (text: string) => PolicyContent | undefined,
  options: LintOptions,
  keepsIndices = false,
): CorrectedText {
  const content = read(text);
  if (content === undefined) return { text, corrections: [] };
  const origins = text.split('\n').map((_, index) => index + 1);
  let state: State = {
    text,
    content,
    findings: findingsOf(text, content, options),
    corrections: [],
    origins,
  };
  const draft = content.accepted ? undefined : (content.draft ?? content.running);
  const hidden = draft ? findingsOf(text, { ...content, draft, problems: [] }, options) : [];
  const oldErrors = [...state.findings, ...hidden];
  let best = state;
  const seen = new Set([text]);
  const next = (from: State): State | undefined => {
    for (const finding of from.findings) {
      const { fix } = finding;
      if (
        fix === undefined ||
        !isCorrected(finding, options) ||
        (keepsIndices && fix.changes.some(shiftsItems))
      )
        continue;
      const after = editText(from.text, from.content, fix.changes);
      const corrected = after === undefined || seen.has(after) ? undefined : read(after);
      if (after === undefined || corrected === undefined) continue;
      if (isLoss(finding, from.content, corrected)) continue;
      const findings = findingsOf(after, corrected, options);
      // The correction of an invalid policy can reveal an error, which the next one may correct.
      if (from.content.accepted && addsErrors(from.findings, findings)) continue;
      // A minimum may demand the bodies of secrets, which a correction keeps out of the log.
      if (findings.some((other) => isSame(finding, other))) continue;
      seen.add(after);
      const line = from.origins[(finding.position?.line ?? 1) - 1] ?? 1;
      const corrections = [...from.corrections, { finding, line }];
      return { text: after, content: corrected, findings, corrections, origins: moved(from, after) };
    }
    return undefined;
  };
  while (state.corrections.length < MAX_CORRECTIONS) {
    const found = next(state);
    if (found === undefined) break;
    state = found;
    if (!addsErrors(oldErrors, state.findings)) best = state;
  }
  return { text: best.text, corrections: best.corrections };
}

/** Checks what `withDecision` does, but for all corrections: lint tries only the first ones, and none of an invalid policy. */
function isLoss({ id }: Finding, ...contents: readonly PolicyContent[]): boolean {
  const [before, after] = contents.map(({ accepted, running }) => accepted?.policy ?? running);
  if (before === undefined || after === undefined) return false;
  return id === 'AP056' ? recordsLess(before, after) : lostEvidence(before, after).length > 0;
}

function shiftsItems(change: Change): boolean {
  return typeof change.at.at(-1) === 'number' && (change.kind !== 'replace' || change.values.length !== 1);
}

function findingsOf(text: string, content: PolicyContent, options: LintOptions): Finding[] {
  return applySuppressions(text, lintPolicy(content, options).findings, new Set()).findings;
}

function isSame({ id, message, witness }: Finding, other: Finding): boolean {
  return (
    witness !== undefined &&
    id === other.id &&
    message === other.message &&
    JSON.stringify(witness.request) === JSON.stringify(other.witness?.request)
  );
}

function addsErrors(before: readonly Finding[], after: readonly Finding[]): boolean {
  const errors = (findings: readonly Finding[], id: string): number =>
    findings.filter((finding) => finding.id === id && finding.severity === 'error').length;
  return after.some(({ id }) => errors(after, id) > errors(before, id));
}

/** Returns the origins of the lines after an edit. New lines have that of the first line that changed. */
function moved({ text, origins }: State, after: string): number[] {
  const { start } = editBetween(text, after);
  const line = text.slice(0, start).split('\n').length - 1;
  const added = after.split('\n').length - origins.length;
  return origins.toSpliced(
    line,
    Math.max(0, -added),
    ...Array<number>(Math.max(0, added)).fill(origins[line] ?? 1),
  );
}
