import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { hasCompletedRequests, isRawLog, selectLosses } from '../../../logs/simulate/evaluate/reliability.ts';
import type {
  Change,
  Comparison,
  DetectionChange,
  PolicyResult,
} from '../../../logs/simulate/model/result.ts';
import {
  formatChangedRequest,
  formatCostSaving,
  describeLogSaving,
  describeSaving,
} from '../../../logs/simulate/evaluate/saving-text.ts';
import { shortenTitles } from '../../../logs/simulate/model/strings.ts';
import { count, formatList, formatNumber } from '../../../text/format.ts';
import { Table } from '../../output/table.ts';
import { printableLine } from '../../output/terminal.ts';

/** Describes how much log volume a policy saves, which security-relevant events it drops, and any other changes. */
export function formatPolicyComparison(
  comparison: Comparison,
  policies: readonly PolicyResult[],
  maxRows: number,
): string {
  const before = policies[comparison.from];
  if (before === undefined) return '';
  const saving = describeSaving(comparison, policies, listTitles(policies));
  return `${[saving.before + saving.amount + saving.after, ...formatLosses(comparison, before, maxRows)].join('\n')}\n`;
}

/** Describes how much volume a policy would save and which events it would drop, compared with the recorded log. */
export function formatLogComparison(comparison: Comparison, policy: PolicyResult, maxRows: number): string {
  const { before, amount, after } = describeLogSaving(comparison, policy, listTitles([policy]).join());
  const { costPerDay = 0 } = comparison.saving;
  const cost = costPerDay > 0 ? formatCostSaving(comparison.saving, costPerDay) : undefined;
  const price = cost === undefined ? [] : [`  ${cost}`];
  return `${[before + amount + after, ...price, ...formatLosses(comparison, policy, maxRows)].join('\n')}\n`;
}

function listTitles(policies: readonly PolicyResult[]): string[] {
  return shortenTitles(policies.map(({ title }) => printableLine(title)));
}

function formatLosses(comparison: Comparison, policy: PolicyResult, maxRows: number): string[] {
  const { changes: missed, detections } = selectLosses(comparison);
  return hasCompletedRequests(policy)
    ? [
        missed.length > 0
          ? `  an investigation would miss:\n${formatMissedTable(missed, maxRows)}`
          : '  an investigation would miss nothing in this log',
        ...formatOtherChanges(comparison, missed),
        ...formatDetections(detections),
      ]
    : ['  the log has no completed requests (ResponseComplete), so it cannot show what is lost'];
}

function formatMissedTable(missed: readonly Change[], maxRows: number): string {
  const rows = missed
    .slice(0, maxRows)
    .map((change) => [
      formatNumber(change.requests),
      formatChangedRequest(change),
      `${formatRuleLevel(change.before)} → ${formatRuleLevel(change.kind === 'lost' ? { ...change.after, level: 'None' } : change.after)}`,
      describeRequest({ ...change.example, groups: [] }),
    ]);
  const table = new Table(['REQUESTS', 'ACTION', 'FROM → TO', 'EXAMPLE']).indented(rows);
  return table + formatMoreRows(missed.length, maxRows);
}

function formatMoreRows(rows: number, shown: number): string {
  return rows > shown ? `\n  and ${formatNumber(rows - shown)} more (--top ${rows} shows them)` : '';
}

function formatRuleLevel({ rule, level }: Change['before']): string {
  if (isRawLog({ rule, level })) return level;
  return rule < 0 ? `${level} (no rule)` : `${level} (rule ${rule + 1})`;
}

const OTHER_CHANGES = [
  ['lost', 'lost', 'routine, no longer recorded'],
  ['less-body', 'lessBody', 'recorded in less detail'],
  ['more-body', 'moreBody', 'recorded in more detail'],
  ['gained', 'gained', 'newly recorded'],
] as const;

/** Summarizes the changes that are not security-relevant, with one line per kind of change. */
function formatOtherChanges(comparison: Comparison, missed: readonly Change[]): string[] {
  return OTHER_CHANGES.flatMap(([kind, total, words]) => {
    const reported = missed.filter((change) => change.kind === kind);
    const requests = comparison[total] - reported.reduce((sum, one) => sum + one.requests, 0);
    const example = comparison.changes.find((change) => change.kind === kind && !reported.includes(change));
    const suchAs = example === undefined ? '' : `, such as ${formatChangedRequest(example)}`;
    return requests === 0 ? [] : [`  ${words}: ${count(requests, 'request')}${printableLine(suchAs)}`];
  });
}

function formatDetections(losing: readonly DetectionChange[]): string[] {
  const others = losing.filter(({ requestsBefore, requestsAfter }) => requestsAfter >= requestsBefore);
  const reported = losing
    .filter((one) => !others.includes(one))
    .map(
      ({ name, requestsBefore, requestsAfter }) =>
        `  Falco rule "${name}" loses ${formatNumber(requestsBefore - requestsAfter)} of ${count(requestsBefore, 'request')}`,
    );
  const names = formatList(others.map(({ name }) => name));
  return others.length === 0
    ? reported
    : [...reported, `  Falco rules that lose no events in this log, but could in other traffic: ${names}`];
}
