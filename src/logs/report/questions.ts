import type { QuestionResult } from '../../analysis/lint/questions.ts';
import { describeRequest } from '../../analysis/request-space/describe.ts';
import { html, type Html, type HtmlValue } from './html.ts';

/** Shows whether a policy records Secret reads, shell sessions and permission changes, along with the matching rules. */
export function renderQuestions(
  answers: readonly QuestionResult[],
  renderRule: (rule: number) => HtmlValue,
  subject = 'this policy',
): Html {
  return html`<p>With ${subject}, does the log show…</p>
    <ul class="questions">
      ${answers.map((item) => html`<li>${item.question}: <b>${item.answer}</b>${renderReason(item, renderRule)}</li>`)}
    </ul>`;
}

function renderReason(
  { answer, example }: QuestionResult,
  renderRule: (rule: number) => HtmlValue,
): HtmlValue {
  if (example === undefined) return ', because the policy is too large';
  const { rule, request } = example;
  if (answer === 'yes') return html`, by ${renderRule(rule)}`;
  const cause = rule < 0 ? 'no rule records' : html`${renderRule(rule)} drops`;
  return html`, because ${cause} ${answer === 'no' ? 'it' : describeRequest(request)}`;
}
