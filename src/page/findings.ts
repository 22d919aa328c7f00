import { type Edit, applyEdit } from '../analysis/edit/edit-text.ts';
import { applySuppressions } from '../analysis/lint/ignore.ts';
import { compareFindings, type Finding, lintPolicy } from '../analysis/lint/lint.ts';
import { findRule } from '../analysis/lint/registry.ts';
import { SEVERITIES, type Severity } from '../analysis/lint/rule.ts';
import { findSideEffect } from '../analysis/lint/safety.ts';
import { readMinimumFile } from '../analysis/minimum/config-map.ts';
import type { Minimum } from '../analysis/minimum/minimum.ts';
import { describeWitness } from '../analysis/request-space/describe.ts';
import type { PolicyContent } from '../policy/content.ts';
import { describeExcessSize } from '../policy/delivery-limits.ts';
import { trimReportedField, formatErrors } from '../policy/problem.ts';
import { html, type Html } from '../logs/report/html.ts';
import { count, formatList } from '../text/format.ts';
import { computeEdit, readPolicy } from './read-policy.ts';

/** The plain-text form of a finding, which is shown in the findings list and in the editor. */
export interface FindingNote {
  line: number;
  severity: Severity;
  /** A one-sentence description of the problem. */
  sentence: string;
  /** The advice for the user. If `lint --fix` would skip the edit, this also describes the edit's side effect. */
  details: string[];
  edit?: Edit;
  /** The label of the button that applies the edit. */
  action: string;
}

const SEVERITY_LABELS: Readonly<Record<Severity, string>> = {
  error: 'error',
  warning: 'warning',
  info: 'hint',
};
/** Limits the number of edits, because checking each one requires parsing the policy again. */
const MAX_EDITS = 20;
/** Advice that is longer than this is shown above the button instead of being used as its label. */
const MAX_BUTTON_LENGTH = 70;

/** Returns the findings to display. Once a log is loaded, findings that rely on assumptions about the traffic are hidden. */
export function listFindings(
  text: string,
  content: PolicyContent,
  minimums: readonly Minimum[],
  hasLog: boolean,
): Finding[] {
  const { findings, checked } = lintPolicy(content, { minimums });
  return applySuppressions(text, findings, checked)
    .findings.filter((finding) => !hasLog || !findRule(finding)?.assumesTraffic)
    .sort(compareFindings);
}

/** Lints a policy and returns the findings both as HTML and as notes for the editor. */
export function renderLintResult(
  text: string,
  content: PolicyContent,
  minimumYaml?: string,
  hasLog = false,
): { findings: string; count: string; notes: FindingNote[]; minimum: string; hasFixes: boolean } {
  const { minimums = [], problems = [] } = minimumYaml === undefined ? {} : readMinimumFile(minimumYaml);
  const hasMinimum = minimums.length > 0;
  const visible = listFindings(text, content, minimums, hasLog);
  // The linter has already checked that its fixes do not leak data, but not that they meet the minimum audit requirements.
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
  const notes = visible.map((finding): FindingNote => {
    const { fix, exemption } = finding;
    const edit = fix && triesLeft-- > 0 ? computeEdit(text, content, fix.changes) : undefined;
    const result = edit && readPolicy(applyEdit(text, edit));
    if (edit === undefined || result === undefined || countErrors(result) > errors) return toNote(finding);
    const after = result.accepted?.policy ?? result.running;
    const sideEffect = before && after && findSideEffect(before, after, exemption);
    return toNote(finding, edit, sideEffect);
  });
  const found = SEVERITIES.flatMap((severity) => {
    const { length } = visible.filter((finding) => finding.severity === severity);
    return length === 0 ? [] : [count(length, SEVERITY_LABELS[severity])];
  });
  const size = describeExcessSize(content.accepted?.yaml);
  const list =
    visible.length === 0
      ? html`<p>kube-apiserver accepts this policy, and lint found no problems.</p>`
      : html`<ul class="findings">
          ${notes.map((note, index) => renderFinding(note, visible[index]))}
        </ul>`;
  return {
    findings: html`${list}${size !== undefined && html`<p class="note">${asSentence(size)}</p>`}`.toString(),
    hasFixes: visible.some(({ fix }) => fix !== undefined && !fix.isOptional),
    count: found.length === 0 ? 'No findings' : formatList(found),
    notes,
    minimum: html`${hasMinimum && 'The findings now include the minimum.'}${
      minimumYaml !== undefined &&
      !hasMinimum &&
      `That file is not a valid minimum: ${formatErrors(problems)}`
    }`.toString(),
  };
}

function toNote(finding: Finding, edit?: Edit, sideEffect?: string): FindingNote {
  const { severity, message, isFieldNamed, hint, position, ignoreLines, fix } = finding;
  const path = trimReportedField(finding.path, message);
  // Drop the rule index, because the link already shows the line. Also drop `level` if the finding is about the whole rule.
  const place = path.replace(/^(?:spec\.policy\.)?rules\[\d+\]\.?/, '');
  const field = place === 'level' && ignoreLines.length > 0 ? '' : place;
  const text =
    field === '' ? asSentence(message) : withFullStop(isFieldNamed ? message : `${field}: ${message}`);
  const [sentence = text, ...rest] = text.split(/(?<=[.?]) (?=[A-Z])/);
  const change = fix?.summary ?? hint;
  const isOnButton = edit !== undefined && change.length <= MAX_BUTTON_LENGTH;
  const details = [
    rest.join(' '),
    ...(finding.requirements ?? []).map((requirement) => `Requires ${requirement}.`),
    !(isOnButton && change === hint) && asSentence(hint),
    edit && !isOnButton && change !== hint && asSentence(`fix: ${change}`),
    sideEffect && `This fix ${sideEffect}.`,
  ];
  return {
    line: position?.line ?? 1,
    severity,
    sentence,
    details: details.filter((detail): detail is string => Boolean(detail)),
    action: isOnButton ? asSentence(change).replace(/\.$/, '') : 'Apply this fix',
    ...(edit && { edit }),
  };
}

function renderFinding(
  { line, severity, sentence, details, edit, action }: FindingNote,
  { witness }: Partial<Finding> = {},
): Html {
  return html`<li class="${severity}">
    <span class="severity">${SEVERITY_LABELS[severity]}</span>
    <details>
      <summary>${sentence}</summary>
      ${witness && html`<p class="note">Example: ${describeWitness(witness)}</p>`}
      ${details.map((detail) => html`<p>${detail}</p>`)} ${edit && renderEditButton(edit, action)}
    </details>
    ${renderLineLink(line)}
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
