import { type Edit, applyEdit } from '../analysis/edit/edit-text.ts';
import { applySuppressions } from '../analysis/lint/ignore.ts';
import { compareFindings, type Finding, lintPolicy } from '../analysis/lint/lint.ts';
import { findRule } from '../analysis/lint/registry.ts';
import { SEVERITIES, type Severity } from '../analysis/lint/rule.ts';
import { findSideEffect } from '../analysis/lint/safety.ts';
import { readMinimumFile } from '../analysis/minimum/config-map.ts';
import { describeWitness } from '../analysis/request-space/describe.ts';
import type { PolicyContent } from '../policy/content.ts';
import { trimReportedField, formatErrors } from '../policy/problem.ts';
import { html, type Html } from '../logs/report/html.ts';
import { count, formatList } from '../text/format.ts';
import { computeEdit, readPolicy } from './read-policy.ts';

/** A finding's advice, shown at the end of the affected line. */
export interface Note {
  line: number;
  severity: Severity;
  advice: string;
  edit?: Edit;
  /** The reason why `lint --fix` would not apply the edit. Completes a sentence that starts with "This change". */
  sideEffect?: string;
}

export const SEVERITY_LABELS: Readonly<Record<Severity, string>> = {
  error: 'error',
  warning: 'warning',
  info: 'hint',
};
/** Limits the number of edits, because checking each one requires parsing the policy again. */
const MAX_EDITS = 20;
/** Advice longer than this is shown above the button instead of on it. */
const MAX_BUTTON_LENGTH = 70;

/** Lints a policy and returns the findings both as HTML and as notes for the editor. */
export function renderLintResult(
  text: string,
  content: PolicyContent,
  minimumYaml?: string,
  hasLog = false,
): { findings: string; count: string; notes: Note[]; minimum: string } {
  const { minimums = [], problems = [] } = minimumYaml === undefined ? {} : readMinimumFile(minimumYaml);
  const hasMinimum = minimums.length > 0;
  const { findings, checked } = lintPolicy(content, { minimums });
  const visible = applySuppressions(text, findings, checked)
    .findings.filter((finding) => !hasLog || !findRule(finding)?.assumesTraffic)
    .sort(compareFindings);
  // Lint has already checked its fixes for leaks, but not against the minimum.
  const countErrors = (policy: PolicyContent): number => {
    const all =
      hasMinimum && content.accepted
        ? lintPolicy(policy, { minimums, skipFixTrials: true }).findings
        : policy.problems;
    return all.filter(({ severity }) => severity === 'error').length;
  };
  const errors = countErrors(content);
  let triesLeft = MAX_EDITS;
  const before = content.accepted?.policy ?? content.running;
  const notes = visible.map(({ severity, hint, position, fix, exemption }): Note => {
    const note = { line: position?.line ?? 1, severity, advice: hint };
    const edit = fix && triesLeft-- > 0 ? computeEdit(text, content, fix.changes) : undefined;
    const result = edit && readPolicy(applyEdit(text, edit));
    if (edit === undefined || result === undefined || countErrors(result) > errors) return note;
    const after = result.accepted?.policy ?? result.running;
    const sideEffect = before && after && findSideEffect(before, after, exemption);
    return { ...note, advice: fix?.summary ?? hint, edit, ...(sideEffect && { sideEffect }) };
  });
  const found = SEVERITIES.flatMap((severity) => {
    const { length } = visible.filter((finding) => finding.severity === severity);
    return length === 0 ? [] : [count(length, SEVERITY_LABELS[severity])];
  });
  return {
    findings: html`<h2>What is wrong? ${found.length === 0 ? 'Nothing' : formatList(found)}</h2>
      ${visible.length === 0 && html`<p>kube-apiserver accepts this policy, and lint has nothing to add.</p>`}
      <ul class="findings">
        ${visible.map((finding, index) => renderFinding(finding, notes[index]))}
      </ul>`.toString(),
    count: found.length === 0 ? 'No findings' : formatList(found),
    notes,
    minimum: html`${hasMinimum && 'The findings include it.'}${
      minimumYaml !== undefined &&
      !hasMinimum &&
      `That file is not a valid minimum: ${formatErrors(problems)}`
    }`.toString(),
  };
}

function renderFinding(finding: Finding, { edit, sideEffect }: Partial<Note> = {}): Html {
  const { severity, message, isFieldNamed, hint, witness, position, ignoreLines, fix } = finding;
  const path = trimReportedField(finding.path, message);
  // Drop the rule index, because the link already shows the line. Also drop `level` if the finding is about the whole rule.
  const place = path.replace(/^(?:spec\.policy\.)?rules\[\d+\]\.?/, '');
  const field = place === 'level' && ignoreLines.length > 0 ? '' : place;
  const text =
    field === '' ? asSentence(message) : withFullStop(isFieldNamed ? message : `${field}: ${message}`);
  const advice = asSentence(hint);
  const isOnButton = edit !== undefined && !fix?.summary && hint.length <= MAX_BUTTON_LENGTH;
  const title = (isOnButton ? advice : asSentence(fix?.summary ?? 'apply this advice')).replace(/\.$/, '');
  return html`<li class="${severity}">
    <span class="severity">${SEVERITY_LABELS[severity]}</span> ${renderLineLink(position?.line ?? 1)}: ${text}
    ${!isOnButton && html`<b>${advice}</b>`}${edit && renderEditButton(edit, title)}
    ${sideEffect && html`<p class="note">This change ${sideEffect}.</p>`}
    ${witness && html`<p class="note">For example: ${describeWitness(witness)}</p>`}
  </li>`;
}

export function renderLineLink(line: number, name = `Line ${line}`): Html {
  return html`<a href="#text" data-line="${line}">${name}</a>`;
}

/** Renders a button that applies an edit. The text is URI-encoded, because `html` would escape its line breaks. */
export function renderEditButton({ start, end, text }: Edit, title: string): Html {
  return html`<button data-start="${start}" data-end="${end}" data-text="${encodeURIComponent(text)}">
    ${title}
  </button>`;
}

/** Capitalizes the first word and adds a full stop. Names such as kube-apiserver and omitStages are not capitalized. */
export function asSentence(text: string): string {
  return withFullStop(text.replace(/^[a-z](?=[a-z]*(?![\w-]))/, (letter) => letter.toUpperCase()));
}

function withFullStop(text: string): string {
  return /[.?!]$/.test(text) ? text : `${text}.`;
}
