import type { Edit } from '../analysis/edit/edit-text.ts';
import { applySuppressions } from '../analysis/lint/ignore.ts';
import { byWeight, type Finding, lintPolicy } from '../analysis/lint/lint.ts';
import { SEVERITIES, type Severity } from '../analysis/lint/rule.ts';
import { readMinimum } from '../analysis/minimum/minimum.ts';
import { describeWitness } from '../analysis/request-space/describe.ts';
import type { PolicyContent } from '../policy/content.ts';
import { pathText, refusalText } from '../policy/problem.ts';
import { html, type Html } from '../report/html.ts';
import { count, listText } from '../text/format.ts';
import { editOf } from './read-policy.ts';

/** The advice of a finding, for the end of its line. */
export interface Note {
  line: number;
  severity: Severity;
  advice: string;
  edit?: Edit;
}

const WORDS: Readonly<Record<Severity, string>> = { error: 'error', warning: 'warning', info: 'hint' };
/** Each edit is tried, which takes as long as reading the policy. */
const MAX_EDITS = 20;

/** Returns what lint says of a policy, as a part of the page and as notes beside its lines. */
export function findingsOf(
  text: string,
  content: PolicyContent,
  minimumText?: string,
  hasLog = false,
): { findings: string; notes: Note[]; minimum: string } {
  const { minimum, problems = [] } = minimumText === undefined ? {} : readMinimum(minimumText);
  const { findings, checked } = lintPolicy(content, { minimums: minimum ? [minimum] : [] });
  // AP035 guesses the noise from a typical cluster. A log shows the real noise, and the two can disagree.
  const left = applySuppressions(text, findings, checked)
    .findings.filter(({ id }) => !hasLog || id !== 'AP035')
    .sort(byWeight);
  const notes = left.map((finding, index): Note => {
    const { severity, hint, position, fix } = finding;
    const edit = fix && index < MAX_EDITS ? editOf(text, content, fix.changes) : undefined;
    return { line: position?.line ?? 1, severity, advice: hint, ...(edit && { edit }) };
  });
  const found = SEVERITIES.flatMap((severity) => {
    const { length } = left.filter((finding) => finding.severity === severity);
    return length === 0 ? [] : [count(length, WORDS[severity])];
  });
  return {
    findings: html`<h2>What is wrong? ${found.length === 0 ? 'Nothing' : listText(found)}</h2>
      ${left.length === 0 && html`<p>kube-apiserver accepts this policy, and lint has nothing to add.</p>`}
      <ul class="findings">
        ${left.map((finding, index) => findingItem(finding, notes[index]?.edit))}
      </ul>`.toString(),
    notes,
    minimum: html`${minimum && 'The findings include it.'}${
      minimumText !== undefined && !minimum && `That file is no valid minimum: ${refusalText(problems)}`
    }`.toString(),
  };
}

function findingItem(finding: Finding, edit: Edit | undefined): Html {
  const { severity, path, message, hint, witness, position, ignoreLines } = finding;
  // The link names the line already, so the number of the rule can go. Lint names the level, but speaks of the whole rule.
  const place = pathText(path).replace(/^rule \d+(?:, )?/, '');
  const field = place === 'level' && ignoreLines.length > 0 ? '' : place;
  const isNamed = path !== '' && message.startsWith(`${path} `);
  const text = field === '' ? sentence(message) : ended(isNamed ? message : `${field}: ${message}`);
  const advice = sentence(hint);
  return html`<li class="${severity}">
    ${lineLink(position?.line ?? 1, 'Line')}: ${text}
    ${edit ? editButton(edit, advice.replace(/\.$/, '')) : html`<b>${advice}</b>`}
    ${witness && html`<p class="note">For example: ${describeWitness(witness)}</p>`}
  </li>`;
}

/** Returns a link that selects a line of the policy. */
export function lineLink(line: number, name: string): Html {
  return html`<a href="#text" data-line="${line}">${name === 'Line' ? `Line ${line}` : name}</a>`;
}

/** Returns a button that changes the policy. `html` would escape the line breaks of the new text. */
export function editButton({ start, end, text }: Edit, title: string): Html {
  return html`<button data-start="${start}" data-end="${end}" data-text="${encodeURIComponent(text)}">
    ${title}
  </button>`;
}

export function sentence(text: string): string {
  const isName = text.startsWith('kube-');
  return ended(isName ? text : `${text.charAt(0).toUpperCase()}${text.slice(1)}`);
}

function ended(text: string): string {
  return /[.?!]$/.test(text) ? text : `${text}.`;
}
