import { stringify } from 'yaml';
import { type Edit, editText } from '../analysis/edit/edit-text.ts';
import { appendItems } from '../analysis/lint/fix.ts';
import { type Change, insertAt } from '../policy/change.ts';
import type { PolicyContent } from '../policy/content.ts';
import { POLICY_API_VERSION, POLICY_KIND } from '../policy/decode/policy.ts';
import type { AuditPolicy } from '../policy/types.ts';
import { html, type Html } from '../logs/report/html.ts';
import { renderCaveats, renderHtmlTable } from '../logs/report/parts.ts';
import type { NoisePolicy, Simulator } from '../logs/simulate/suggest/against-log.ts';
import { suggestPolicyChanges } from '../logs/simulate/suggest/against-policy.ts';
import { describeActivities, createActivityLabels } from '../logs/simulate/evaluate/groups.ts';
import { totalBytes } from '../logs/simulate/evaluate/reliability.ts';
import type { LogSummary, PolicyResult } from '../logs/simulate/model/result.ts';
import {
  SUGGESTION_RISK,
  describeDroppedDenials,
  explainMissingRules,
  findNoiseDoubt,
  formatPolicySaving,
  formatRuleSavings,
} from '../logs/simulate/suggest/suggestion-text.ts';
import { type VerifiedSuggestion, withSuggestions } from '../logs/simulate/suggest/suggestions.ts';
import { printableLine } from '../text/escape.ts';
import { formatBytes, count, formatList, formatRule, formatShare } from '../text/format.ts';
import { asSentence, renderEditButton } from './findings.ts';
import { computeEdit, readPolicy } from './read-policy.ts';

/** A suggested change that reduces log volume. If `edit` is missing, the user must make the change manually. */
interface SuggestionRow {
  drops: string;
  saves: string;
  edit?: Edit | undefined;
}

export function renderNoiseHeadline(
  { left: { atFirst, withRules }, rules }: NoisePolicy,
  log: LogSummary,
): Html {
  const whole = totalBytes(atFirst);
  const size = atFirst.perDay ? `${formatBytes(atFirst.perDay.bytes)} per day` : formatBytes(whole);
  const share = formatShare(whole - totalBytes(withRules), whole);
  const doubt = findNoiseDoubt(log);
  // The report's header already warns about damage.
  const isShort = doubt !== undefined && log.problems.count === 0;
  const withoutRules = doubt === undefined ? 'No noise was found in it' : 'Its share of noise is unknown';
  const noise = rules.length > 0 ? html`<strong>${share}</strong> of it is noise` : withoutRules;
  const [cost, costLeft = 0] = [atFirst.costPerDay, withRules.costPerDay];
  return html`<h1>Your log: <strong>${size}</strong>. ${noise}</h1>
    ${
      cost !== undefined &&
      html`<p class="lead">
        It costs ${cost.toFixed(2)} per
        day${rules.length > 0 && `, ${(cost - costLeft).toFixed(2)} of that for noise`}
      </p>`
    }
    ${isShort && renderCaveats([asSentence(doubt)])}`;
}

/** Offers to replace the editor's text with a generated policy that filters out the noisy requests in the log. */
export function renderNoiseOffer(
  { policy, rules, left }: NoisePolicy,
  bodyPolicy: AuditPolicy | undefined,
  log: LogSummary,
  replaced: string,
  simulate: Simulator,
): Html {
  if (rules.length === 0)
    return html`<p class="note">
      No rule is suggested: ${explainMissingRules(log, left.atFirst)}. Paste a policy to see what it would
      record.
    </p>`;
  const rows = rules.map((rule) => buildRuleRow(rule, left.atFirst, log));
  const head = { apiVersion: POLICY_API_VERSION, kind: POLICY_KIND };
  const rest = bodyPolicy ?? { ...policy, rules: policy.rules?.slice(rules.length) ?? [] };
  const base = `# Records every request, except the noise of one audit log.
${stringify({ ...head, ...rest }, { aliasDuplicateObjects: false })}`;
  const changes = rules.map(({ suggestion }, i) => insertAt(['rules', i], suggestion.rule, rows[i]?.comment));
  const text = editText(base, readPolicy(base), changes);
  const generated = withSuggestions(
    rest,
    rules.map(({ suggestion }) => ({ ...suggestion, recordedBy: 0 })),
  );
  const [result = left.withRules] = simulate({ policies: [generated], isCollector: true }).policies;
  const omitsStage = result.written.events < left.withRules.written.events;
  return html`<h3>${count(rows.length, 'rule')} would drop this noise</h3>
    <p>
      The policy saves ${formatPolicySaving(left.atFirst, result)}.
      ${omitsStage && 'That includes omitting the RequestReceived stage, which records a request a second time.'}
      The policy records all other requests, and keeps the bodies that this log has, except those of secrets
      and tokens. ${SUGGESTION_RISK}
    </p>
    <p>
      ${text !== undefined && renderEditButton({ start: 0, end: replaced.length, text }, 'Generate this policy')}
    </p>
    ${renderRows(rows)}`;
}

export function renderSuggestions(
  given: AuditPolicy,
  content: PolicyContent,
  text: string,
  simulate: Simulator,
): Html {
  const { log, policies } = simulate({ policies: [given] });
  const [written] = policies;
  if (written === undefined) throw new Error('a policy has no result');
  const { once, result, rules } = suggestPolicyChanges(given, written, simulate);
  if (once === undefined && rules.length === 0)
    return html`<p class="note">No change is suggested: ${explainMissingRules(log, result)}.</p>`;
  const rows: SuggestionRow[] = rules.map((tried) => {
    const row = buildRuleRow(tried, written, log);
    const { rule, recordedBy } = tried.suggestion;
    return { ...row, edit: toInsertion(text, content, [insertAt(['rules', recordedBy], rule, row.comment)]) };
  });
  return renderSuggestionList(
    once ? [buildStageRow(content, text, once.saves, once.rules), ...rows] : rows,
    findNoiseDoubt(log),
  );
}

/** Offers to omit the RequestReceived stage. Many policies record each request twice: on arrival and on completion. */
export function buildStageRow(
  content: PolicyContent,
  text: string,
  saves: string,
  rules?: readonly number[],
): SuggestionRow {
  const { policy } = content.accepted ?? {};
  const changes =
    rules?.flatMap((i) =>
      appendItems(['rules', i, 'omitStages'], policy?.rules?.[i]?.omitStages, ['RequestReceived']),
    ) ?? appendItems(['omitStages'], policy?.omitStages, ['RequestReceived']);
  const place = rules ? ` in ${formatList(rules.map((rule) => formatRule(rule)))}` : '';
  return {
    drops: `the second event of each request, by omitStages: [RequestReceived]${place}`,
    saves,
    edit: toInsertion(text, content, changes),
  };
}

function buildRuleRow({ suggestion, saved }: VerifiedSuggestion, whole: PolicyResult, log: LogSummary) {
  const drops = describeActivities(createActivityLabels(log), suggestion.activities);
  const saves = formatRuleSavings([saved], whole);
  const comment = printableLine(`${drops}: saved ${saves}`);
  return { drops: drops + describeDroppedDenials(suggestion).replace(/^ /, '. '), saves, comment };
}

function renderSuggestionList(rows: readonly SuggestionRow[], doubt: string | undefined): Html {
  const isWritable = rows.some(({ edit }) => edit);
  return html`<h3>${count(rows.length, 'change')} would make the log smaller</h3>
    ${doubt !== undefined && renderCaveats([asSentence(doubt)])}
    <p>
      They drop repetitive machine traffic, and keep user activity and all access to secrets.
      ${SUGGESTION_RISK}
    </p>
    <p>
      ${
        isWritable
          ? html`<button id="add-all">Add all to the policy</button>`
          : 'To add them automatically, write the policy in YAML with each rule on its own lines.'
      }
    </p>
    ${renderRows(rows)}`;
}

function renderRows(rows: readonly SuggestionRow[]): Html {
  return renderHtmlTable('What to drop', rows, [
    { title: 'Drops', cell: ({ drops }) => drops },
    { title: 'Saves', isNumber: true, cell: ({ saves }) => saves },
    rows.some(({ edit }) => edit) && {
      title: 'Policy',
      isNumber: true,
      cell: ({ edit }) => edit && renderEditButton(edit, 'Add'),
    },
  ]);
}

/** Returns the edit only if it is a pure insertion, because "Add all" applies the edits one after another. */
function toInsertion(text: string, content: PolicyContent, changes: readonly Change[]): Edit | undefined {
  const edit = computeEdit(text, content, changes);
  return edit?.start === edit?.end ? edit : undefined;
}
