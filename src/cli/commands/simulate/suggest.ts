import { lintPolicy } from '../../../analysis/lint/lint.ts';
import { findRule } from '../../../analysis/lint/registry.ts';
import { recordEverythingElse } from '../../../analysis/presets/parts.ts';
import type { CommentedRule } from '../../../analysis/presets/preset.ts';
import { readPolicySpec } from '../../../policy/content.ts';
import { POLICY_API_VERSION, POLICY_KIND } from '../../../policy/decode/policy.ts';
import { describeExcessSize } from '../../../policy/delivery-limits.ts';
import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import { suggestNoisePolicy, type Simulator } from '../../../logs/simulate/suggest/against-log.ts';
import { suggestPolicyChanges } from '../../../logs/simulate/suggest/against-policy.ts';
import {
  describeActivities,
  toActivityGroup,
  type ActivityLabels,
  createActivityLabels,
} from '../../../logs/simulate/evaluate/groups.ts';
import { totalBytes } from '../../../logs/simulate/evaluate/reliability.ts';
import type { LogSummary, PolicyResult, Simulation } from '../../../logs/simulate/model/result.ts';
import { describeAccountTotal, describeRow } from '../../../logs/simulate/evaluate/spread.ts';
import {
  describeOtherSavings,
  SUGGESTION_RISK,
  describeDroppedDenials,
  explainMissingRules,
  findNoiseDoubt,
  formatPolicySaving,
  formatRuleSavings,
} from '../../../logs/simulate/suggest/suggestion-text.ts';
import {
  listRetainedActivities,
  type ReducedPolicy,
  type VerifiedSuggestion,
  withSuggestions,
} from '../../../logs/simulate/suggest/suggestions.ts';
import { capitalize, formatList, formatRule, formatShare } from '../../../text/format.ts';
import { toCommentedYaml, withExplicitCoreGroup } from '../../output/policy-yaml.ts';
import { printableLine } from '../../output/terminal.ts';
import type { SimulatedPolicy } from './output.ts';

/** Returns the YAML of a complete policy that drops the noisy events found in a log. */
export function formatSuggestedPolicy(
  log: LogSummary,
  simulate: Simulator,
  version?: KubernetesVersion,
): string {
  const found = suggestNoisePolicy(simulate, version);
  const { atFirst, withoutBodies } = found.left;
  const names = createActivityLabels(log);
  const retained = formatRetainedNoise(atFirst, found.rules, names);
  const saved = formatPolicySaving(atFirst, withoutBodies);
  const whyNoRules = explainMissingRules(log, atFirst);
  if (saved === undefined) return `# No suggestion: ${whyNoRules}.\n${retained}`;
  const heading = [
    'Records every request, except the noise found in this log.',
    `This policy saves ${saved}${atFirst.perDay ? ' of this log' : ''}.`,
    ...describeOtherSavings(found).map(printableLine),
    found.rules.length > 0
      ? formatTotalSaving(found.rules, atFirst, log)
      : `It drops no requests: ${whyNoRules}.`,
  ].join('\n');
  const comments = [...annotateRules(found.rules, atFirst, names), annotateLastRule(found.policy, version)];
  const policy = {
    apiVersion: POLICY_API_VERSION,
    kind: POLICY_KIND,
    ...withExplicitCoreGroup(found.policy),
  };
  return (
    toCommentedYaml(policy, ['rules'], { heading, comments }) + retained + formatSizeWarning(found.policy)
  );
}

function formatSizeWarning(policy: AuditPolicy): string {
  const size = describeExcessSize(readPolicySpec({ policy }).accepted?.yaml);
  return size === undefined ? '' : `\n# Warning: as suggested, ${size.replace(', but ', ',\n# but ')}.\n`;
}

/** Suppresses the lint finding about routine traffic. The policy deliberately records such traffic if it was rare in this log. */
function annotateLastRule(policy: AuditPolicy, version?: KubernetesVersion): Pick<CommentedRule, 'why'> {
  const { why } = recordEverythingElse();
  const { findings } = lintPolicy(readPolicySpec({ policy }), {
    skipFixTrials: true,
    ...(version && { version }),
  });
  const noise = findings.find((finding) => findRule(finding)?.assumesTraffic);
  return noise
    ? { why: `${why}\nlint-ignore: ${noise.id} only routine traffic that was frequent in one log is dropped` }
    : { why };
}

/** Returns YAML rules that drop noisy events. The user pastes them into the policy file, which keeps the existing comments intact. */
export function formatSuggestedRules(
  { log, policies: [given] }: Simulation,
  current: SimulatedPolicy,
  simulate: Simulator,
  version?: KubernetesVersion,
): string {
  if (given === undefined) return '';
  const found = suggestPolicyChanges(current.accepted.policy, given, simulate, version);
  const { once, result, rules: tried } = found;
  const advice = once ? formatOmitStagesAdvice(current, once, once.saves) : '';
  const names = createActivityLabels(log);
  const suggested = withSuggestions(
    once?.policy ?? current.accepted.policy,
    tried.map(({ suggestion }) => suggestion),
  );
  const footer = formatRetainedNoise(result, tried, names, given) + formatSizeWarning(suggested);
  if (tried.length === 0)
    return `${advice}# No ${once ? 'other ' : ''}suggestion: ${explainMissingRules(log, result)}.\n${footer}`;
  const comments = annotateRules(tried, given, names);
  const all = formatTotalSaving(tried, given, log);
  // List the insertions from the bottom of the file to the top, so that the line numbers stay valid as the user pastes each one.
  const order = once
    ? '# Paste the rules below before making that change, or their line numbers will shift.\n'
    : '';
  return [...Map.groupBy(comments, ({ recordedBy }) => recordedBy)]
    .reverse()
    .map(([place, some], index, parts) => {
      const [before, heading] = index === 0 ? [advice + order, `\n${all}`] : ['', ''];
      const rules = formatRulesToPaste(heading, some, current, place);
      return indentToMatchRules(before + rules + (index === parts.length - 1 ? footer : ''), current, place);
    })
    .join('\n');
}

function annotateRules(tried: readonly VerifiedSuggestion[], whole: PolicyResult, names: ActivityLabels) {
  return tried.map(({ suggestion, saved }) => {
    const { rule, activities, recordedBy } = suggestion;
    const why = printableLine(
      `${describeActivities(names, activities)}${describeAccountTotal(activities, whole)}: saves ${formatRuleSavings([saved], whole)}.${describeDroppedDenials(suggestion)}`,
    );
    return { why, rule, recordedBy };
  });
}

function formatTotalSaving(
  tried: readonly VerifiedSuggestion[],
  whole: PolicyResult,
  log: LogSummary,
): string {
  const saved = tried.map((one) => one.saved);
  const dropsDenied = tried.some(({ suggestion }) => describeDroppedDenials(suggestion) !== '');
  const doubt = findNoiseDoubt(log);
  return [
    `Together, these rules save ${formatRuleSavings(saved, whole)}.`,
    ...(doubt === undefined ? [] : [`${capitalize(doubt)}.`]),
    SUGGESTION_RISK,
    ...(dropsDenied ? [] : ['In this log, they drop no denied requests.']),
  ].join('\n');
}

/** Explains how to omit the RequestReceived stage so that each request is recorded only once. */
function formatOmitStagesAdvice(
  { title, locate }: SimulatedPolicy,
  { policy, rules }: ReducedPolicy,
  saved: string,
): string {
  const line = locate?.([policy.omitStages?.length === 1 ? 'rules' : 'omitStages'], 'key')?.line;
  const place = line === undefined ? '' : `, at line ${line}`;
  const ruleNames = rules?.map((rule) => formatRule(rule, locate?.(['rules', rule], 'value')?.line));
  const advice = [
    ruleNames
      ? `First, add RequestReceived to omitStages in ${formatList(ruleNames)} of ${printableLine(title)}.`
      : `First, set omitStages: [${policy.omitStages?.join(', ') ?? ''}] in ${printableLine(title)}${place}.`,
    `It saves ${saved}: each request is currently recorded twice, on arrival and on completion.`,
    ...(rules
      ? ['RBAC changes need that stage, so do not omit it for the whole policy.']
      : describeLostGrants(policy)),
  ];
  return advice.map((text) => `# ${text}\n`).join('');
}

/** Warns if the policy would also stop recording some RBAC grants on older Kubernetes versions. */
function describeLostGrants(policy: AuditPolicy): string[] {
  const version = { major: 1, minor: 36 };
  const { findings } = lintPolicy(readPolicySpec({ policy }), { version });
  const found = findings.find(({ id }) => id === 'AP049');
  return found === undefined ? [] : [`But ${found.message}: ${found.hint}.`];
}

/** Lists the activities that look like noise but that the suggested rules do not drop. */
function formatRetainedNoise(
  result: PolicyResult,
  tried: readonly VerifiedSuggestion[],
  names: ActivityLabels,
  whole = result,
): string {
  const dropped = tried.map(({ suggestion }) => suggestion);
  const lines = listRetainedActivities(result, dropped).map((row) => {
    const share = formatShare(toActivityGroup(row.items).written.bytes, totalBytes(whole));
    const name = `${describeRow(names, row)}, ${share}${describeAccountTotal(row.items, whole)}`;
    return `#   ${printableLine(`${name}: ${row.reason}.`)}\n`;
  });
  return lines.length === 0 ? '' : `\n# Still recorded:\n${lines.join('')}`;
}

/** Indents text to match the rules in the policy file, so that it can be pasted as is. */
function indentToMatchRules(text: string, { locate }: SimulatedPolicy, place: number): string {
  const { column = 0 } = locate?.(['rules', place], 'value') ?? {};
  return text.replace(/^(?=.)/gm, ' '.repeat(Math.max(0, column - '- '.length - 1)));
}

function formatRulesToPaste(
  heading: string,
  comments: readonly CommentedRule[],
  { title, locate }: SimulatedPolicy,
  place: number,
): string {
  const position = locate?.(['rules', place], 'value');
  const { rules } = withExplicitCoreGroup({ rules: comments.map(({ rule }) => rule) });
  return toCommentedYaml(rules ?? [], [], {
    heading: `Put these rules before ${formatRule(place, position?.line)} of ${printableLine(title)}.${heading}`,
    comments,
  });
}
