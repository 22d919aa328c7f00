import { countVariables, fixText } from '../analysis/lint/fix-text.ts';
import { readMinimumFile } from '../analysis/minimum/config-map.ts';
import { html } from '../logs/report/html.ts';
import { count } from '../text/format.ts';
import { asSentence, listFindings } from './findings.ts';
import { readPolicy } from './read-policy.ts';

export interface FixInput {
  text: string;
  minimum?: string | undefined;
  hasLog: boolean;
}

export interface FixOutput {
  /** The policy text before the fixes were applied. */
  base: string;
  text: string;
  /** An HTML summary of the applied fixes and the remaining problems. */
  summary: string;
}

/** Applies the same fixes as `lint --fix`, or as `lint --fix --minimum` if the user has loaded minimum audit requirements. */
export function fixAll({ text: base, minimum, hasLog }: FixInput): FixOutput {
  const { minimums = [] } = minimum === undefined ? {} : readMinimumFile(minimum);
  const read = (candidate: string) =>
    countVariables(candidate) < countVariables(base) ? undefined : readPolicy(candidate);
  const { text, fixes, skipped, isPartial } = fixText(base, read, { minimums });
  const { length } = listFindings(text, readPolicy(text), minimums, hasLog);
  const done =
    fixes.length === 0
      ? 'No fix is safe to apply automatically'
      : `Applied ${count(fixes.length, 'fix', 'fixes')}`;
  const left =
    length === 0
      ? 'No findings remain'
      : `${count(length, 'finding remains', 'findings remain')} for you to review`;
  const items = [
    ...fixes.map(
      ({ finding: { fix, hint }, line }) =>
        html`<li><b>Fixed</b> line ${line}: ${asSentence(fix?.summary ?? hint)}</li>`,
    ),
    ...skipped.map(({ line, reason }) => html`<li><b>Skipped</b> line ${line}: The fix ${reason}.</li>`),
  ];
  const headline = html`<b>${done}.</b> ${left}.${isPartial && ' Press “Fix all” again to continue.'}`;
  const summary =
    items.length === 0
      ? html`<p>${headline}</p>`
      : html`<details>
          <summary>${headline}</summary>
          <ul>
            ${items}
          </ul>
          ${fixes.length > 0 && html`<p class="note">Line numbers are from before the fixes. Undo reverts all of them.</p>`}
        </details>`;
  return { base, text, summary: summary.toString() };
}
