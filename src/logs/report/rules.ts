import type { QuestionResult } from '../../analysis/lint/questions.ts';
import type { Finding } from '../../analysis/lint/lint.ts';
import { describeWitness } from '../../analysis/request-space/describe.ts';
import { describeAppliedRule, describeCaveat } from '../simulate/evaluate/dead-rules.ts';
import type { ActivityLabels } from '../simulate/evaluate/groups.ts';
import { isLowerBound, getRulePrecision, totalBytes } from '../simulate/evaluate/reliability.ts';
import type { PolicyResult, RuleResult } from '../simulate/model/result.ts';
import { describeRules } from '../simulate/evaluate/spread.ts';
import { formatBytes, formatCount, formatNumber, formatRule } from '../../text/format.ts';
import { html, escapeLines, type Html, type HtmlValue } from './html.ts';
import { renderBar } from './overview.ts';
import {
  clip,
  MAX_POLICIES,
  renderCollapsible,
  renderOmitted,
  listPolicyNames,
  renderName,
} from './parts.ts';
import { extractRuleSources } from './rule-source.ts';

export interface PolicyText {
  text: string;
  /** The 1-based line number of each rule, or undefined if unknown. */
  ruleLines: readonly (number | undefined)[];
  findings: readonly Finding[];
  /** The IDs of the lint rules whose analysis stopped early at the work limit. */
  undecided?: readonly string[];
  /** The number of findings that are suppressed by comments. */
  ignored?: number;
  /** Whether the policy records Secret reads, shell sessions and permission changes. Shown only for the last policy. */
  answers?: readonly QuestionResult[] | undefined;
}

const MAX_RULES = 100;
const MAX_FINDINGS = 100;
/** This message does not mention `--recorded-with`, because the log section of the report already does. */
const LOWER_BOUNDS =
  'The log is missing the requests that its own policy omitted, so the figures are lower bounds.';

export function renderRules(
  policies: readonly PolicyResult[],
  texts: readonly PolicyText[],
  names: ActivityLabels,
): Html {
  const titles = listPolicyNames(policies);
  const shown = texts.slice(0, MAX_POLICIES);
  return html`${shown.map((text, index) =>
    renderCollapsible(
      titles[index],
      summarizeRules(policies[index], text),
      renderRuleList(policies[index], text, names),
    ),
  )}
  ${renderOmitted(policies.length - shown.length, 'policy', 'policies')}`;
}

function summarizeRules(policy: PolicyResult | undefined, { findings }: PolicyText): HtmlValue {
  const rules = policy?.rules.filter(({ rule }) => rule >= 0) ?? [];
  const counts = (['error', 'warning'] as const).map((level) => {
    const { length } = findings.filter(({ severity }) => severity === level);
    return length > 0 && html`, <b class="${level}">${formatCount(length, `lint ${level}`)}</b>`;
  });
  return [`volume and source of ${formatCount(rules.length, 'rule')}`, counts];
}

/** Renders the rules in policy order. For a long policy, only the rules with the highest volume are shown. */
function renderRuleList(policy: PolicyResult | undefined, about: PolicyText, names: ActivityLabels): Html {
  const { rules: all = [], activities = [] } = policy ?? {};
  const mostly = describeRules(names, activities);
  const { text, ruleLines, undecided = [], ignored = 0 } = about;
  const largest = new Set(all.toSorted((a, b) => totalBytes(b) - totalBytes(a)).slice(0, MAX_RULES));
  const max = Math.max(0, ...all.map(totalBytes));
  const sources = extractRuleSources(text, ruleLines);
  const findings = about.findings.slice(0, MAX_FINDINGS);
  const selectFindings = (rule?: number) => findings.filter(({ ruleIndex }) => ruleIndex === rule);
  // A policy's short name omits its file if the policy is part of an object.
  return html`${policy?.title.includes(': ') && html`<p class="note">From ${clip(policy.title, 300)}</p>`}
  ${renderFindings(selectFindings())}
  ${all
    .filter((rule) => largest.has(rule))
    .map((rule) =>
      renderRule(rule, mostly(rule.rule), max, sources[rule.rule] ?? [], selectFindings(rule.rule)),
    )}
  ${renderOmitted(all.length - largest.size, 'rule')}
  ${renderOmitted(about.findings.length - findings.length, 'lint finding')}
  ${undecided.length > 0 && html`<p class="note">The policy is too large for lint to check ${undecided.join(', ')}.</p>`}
  ${ignored > 0 && html`<p class="note">Comments in the file suppress ${formatCount(ignored, 'finding')}.</p>`}`;
}

function renderRule(
  rule: RuleResult,
  mostly: string,
  max: number,
  source: readonly string[],
  findings: readonly Finding[],
): Html {
  const { level, seen, unknown, isAlreadyApplied } = rule;
  const worst = findings.find(({ severity }) => severity !== 'info');
  const amount =
    level === 'None'
      ? `drops ${formatBytes(seen.bytes)}`
      : `${getRulePrecision(rule)}${formatBytes(totalBytes(rule))}`;
  return html`<details>
    <summary>
      <b>${rule.rule < 0 ? 'no rule' : formatRule(rule.rule, rule.line)}</b>
      <span>${level} ${worst && html`<b class="${worst.severity}">${worst.severity}</b>`}</span>
      <span>
        ${level !== 'None' && renderBar(rule, max, isLowerBound(rule))}
        <span class="note">${mostly !== '' && renderName(mostly)}</span>
      </span>
      <span class="num">${isAlreadyApplied ? 'already applied' : rule.isDead ? 'no events' : amount}</span>
    </summary>
    ${source.length > 0 && html`<pre tabindex="0">${escapeLines(source)}</pre>`}
    <p>${describeEvents(rule)}</p>
    ${unknown.map(({ reason, message }) => html`<p>${reason === 'recorder' ? LOWER_BOUNDS : clip(message, 600)}</p>`)}
    ${renderFindings(findings)}
  </details>`;
}

function describeEvents(rule: RuleResult): string {
  const { isAlreadyApplied, isDead, whyDead, seen, written } = rule;
  if (isAlreadyApplied) return `This rule is ${describeAppliedRule(rule)}`;
  if (!isDead)
    return `This rule matches ${formatCount(seen.events, 'event')} in the log and writes ${formatNumber(written.events)}.`;
  const why = whyDead === undefined ? '.' : ` (${clip(whyDead, 600)}).${describeCaveat(rule)}`;
  return `No event in the log reaches this rule${why}`;
}

function renderFindings(findings: readonly Finding[]): Html | false {
  return (
    findings.length > 0 &&
    html`<ul class="findings">
      ${findings.map(
        ({ id, severity, message, hint, witness }) =>
          html`<li>
            <b class="${severity}">${severity}</b> ${clip(message, 600)}. <span class="note">${id}</span>
            ${witness && html`<br /><code>${clip(describeWitness(witness), 600)}</code>`}
            ${hint !== '' && html`<br /><span class="note">${clip(hint, 600)}.</span>`}
          </li>`,
      )}
    </ul>`
  );
}
