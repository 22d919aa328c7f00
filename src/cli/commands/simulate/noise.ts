import { formatActor } from '../../../logs/simulate/model/actors.ts';
import { describeAppliedRule, describeCaveat } from '../../../logs/simulate/evaluate/dead-rules.ts';
import {
  describeActivities,
  type ActivityGroup,
  toActivityGroup,
  groupActivities,
  describeMajority,
  type ActivityLabels,
  createActivityLabels,
  listDecidingRules,
} from '../../../logs/simulate/evaluate/groups.ts';
import { sortByRelevance, rankActivity, ROUTINE_RANK } from '../../../logs/simulate/evaluate/limits.ts';
import {
  getEventsPrecision,
  getRulePrecision,
  totalBytes,
  totalEvents,
} from '../../../logs/simulate/evaluate/reliability.ts';
import type {
  Activity,
  LogSummary,
  PolicyResult,
  RuleResult,
  Volume,
} from '../../../logs/simulate/model/result.ts';
import {
  describeRow,
  describeRules,
  describeTotal,
  selectTopActivities,
  type TopRow,
} from '../../../logs/simulate/evaluate/spread.ts';
import {
  formatBytes,
  formatCount,
  formatList,
  formatNumber,
  formatRate,
  formatRule,
  formatShare,
} from '../../../text/format.ts';
import { Table } from '../../output/table.ts';
import { printableLine } from '../../output/terminal.ts';

/** Keep the column gap narrow so that long names fit in a terminal. */
const GAP = 2;

/** Shows which accounts and rules produce the most log volume, either as recorded or as simulated with `policy`. */
export function formatVolumeTables(log: LogSummary, top: number, policy?: PolicyResult): string {
  const names = createActivityLabels(log);
  const { activities } = policy ?? log;
  const whole = policy?.written ?? log.recorded;
  const noise = formatNoiseTable(activities, { whole, top, names, hasRules: policy !== undefined });
  if (policy === undefined) return `${noise}\n`;
  const explained = [...describeAppliedRules(policy.rules), ...listRuleNotes(policy.rules)];
  return [
    formatRulesTable(policy, names),
    '',
    noise,
    ...(explained.length > 0 ? ['', ...explained] : []),
    '',
  ].join('\n');
}

interface NoiseOptions {
  whole: Volume;
  top: number;
  names: ActivityLabels;
  hasRules: boolean;
}

/** Lists the largest activity groups, then other security-relevant groups, then a total for the rest. The rows add up to 100%. */
function formatNoiseTable(all: readonly Activity[], { whole, top, names, hasRules }: NoiseOptions): string {
  const row = ({ activities, written }: ActivityGroup, name: string, hasRule = true): string[] => {
    const perDay = activities.reduce((sum, one) => sum + (one.perDay?.events ?? 0), 0);
    const rules = hasRule ? listDecidingRules(activities).map((rule) => (rule < 0 ? '-' : rule + 1)) : [];
    return [
      formatNumber(written.events),
      formatBytes(written.bytes),
      formatShare(written.bytes, whole.bytes),
      perDay > 0 ? formatRate(perDay / 86_400).replace(' events', '') : '',
      ...(hasRules ? [rules.join(', ')] : []),
      name,
    ];
  };
  const groupRow = (group: ActivityGroup) =>
    row(group, describeActivities(names, group.activities) + describeMajority(group));
  const topRow = (one: TopRow<Activity>): string[] => {
    if (one.account === undefined) return groupRow(toActivityGroup(one.items));
    // A merged row must not hide security-relevant activity that the sections below would otherwise show.
    const notable = sortByRelevance(one.items).filter((activity) => rankActivity(activity) < ROUTINE_RANK);
    const actions = formatActions(notable.slice(0, Math.ceil(top / 2)), top, names);
    const name =
      describeRow(names, one) + describeMajority(toActivityGroup(one.items)) + describeTotal(one, whole);
    return row(toActivityGroup(one.items), notable.length > 0 ? `${name}, including ${actions}` : name);
  };
  const largest = selectTopActivities(all, top);
  const others = largest.hidden.map(toActivityGroup);
  const ranked = sortByRelevance(others.flatMap(({ activities }) => activities));
  const people = [
    ...Map.groupBy(
      ranked.filter(({ requester }) => requester === 'person'),
      formatActor,
    ).values(),
  ].slice(0, top);
  const groupBy = new Map(others.flatMap((group) => group.activities.map((one) => [one, group] as const)));
  const relevant = ranked.filter((one) => one.requester !== 'person' && rankActivity(one) < ROUTINE_RANK);
  const machines = [...new Set(relevant.flatMap((one) => groupBy.get(one) ?? []))].slice(
    0,
    Math.ceil(top / 2),
  );
  const shown = new Set([...machines, ...people.flat().map((one) => groupBy.get(one))]);
  const header = ['EVENTS', 'BYTES', 'SHARE', 'RATE', ...(hasRules ? ['RULE'] : []), 'WHO DOES WHAT'];
  const section = (title: string, rows: string[][]): string[][] =>
    rows.length === 0 ? [] : [[...header.slice(1).map(() => ''), title], ...rows];
  const table = new Table(header, GAP).indented([
    ...largest.shown.map(topRow),
    ...section(
      'other activity by people:',
      people.map((some) =>
        row(toActivityGroup(some), `${names.who(some)} ${formatActions(some, top, names)}`, false),
      ),
    ),
    ...section('other security-relevant activity:', machines.map(groupRow)),
  ]);
  const rest = others.filter((group) => !shown.has(group));
  if (rest.length === 0) return table;
  const events = rest.reduce((sum, group) => sum + group.written.events, 0);
  const rows = groupActivities(all).filter(({ written }) => written.events > 0).length;
  return `${table}\n  and ${formatCount(rest.length, 'more row')}, ${formatCount(events, 'event')} (--top ${rows} shows them)`;
}

/** Lists a user's rarest actions first, so that a single Secret read is not buried under thousands of pod list requests. */
function formatActions(activities: readonly Activity[], top: number, { what }: ActivityLabels): string {
  const actions = activities
    .toSorted((a, b) => a.written.events - b.written.events)
    .map((one) => what([one]));
  const shown = actions.slice(0, Math.ceil(top / 2));
  return [...shown, ...(actions.length > shown.length ? [`${actions.length - shown.length} more`] : [])].join(
    ', ',
  );
}

/** Lists only the rules that matched events. The other rules are explained in the notes. */
function formatRulesTable(policy: PolicyResult, names: ActivityLabels): string {
  const describeRule = describeRules(names, policy.activities);
  const whole = totalBytes(policy);
  const rows = policy.rules
    .filter(({ isDead }) => !isDead)
    .map((rule) => {
      const { level, seen, perDay } = rule;
      const mark = getRulePrecision(rule);
      return [
        rule.rule < 0 ? 'no rule' : formatRule(rule.rule, rule.line).replace('rule ', ''),
        level,
        ...(level === 'None'
          ? [formatNumber(seen.events), formatBytes(seen.bytes), 'dropped', '']
          : [
              getEventsPrecision(rule) + formatNumber(totalEvents(rule)),
              mark + formatBytes(totalBytes(rule)),
              formatShare(totalBytes(rule), whole),
              perDay === undefined ? '' : mark + formatBytes(perDay.bytes),
            ]),
        describeRule(rule.rule),
      ];
    });
  return new Table(['RULE', 'LEVEL', 'EVENTS', 'BYTES', 'SHARE', 'PER DAY', 'MAIN ACTIVITY'], GAP).indented(
    rows,
  );
}

/** Lists the None rules that do not match any events because those requests were already excluded when the log was recorded. */
function describeAppliedRules(rules: readonly RuleResult[]): string[] {
  const applied = rules.filter(({ isAlreadyApplied }) => isAlreadyApplied);
  const [first] = applied;
  if (first === undefined) return [];
  const numbers = formatList(applied.map(({ rule }) => String(rule + 1)));
  const name = applied.length > 1 ? `rules ${numbers}` : formatRule(first.rule, first.line);
  return [`  ${name}: ${describeAppliedRule(first)}`];
}

/** Explains why some rules did not match any events, and why the figures for other rules may be incomplete. */
function listRuleNotes(rules: readonly RuleResult[]): string[] {
  return rules
    .filter(({ rule, isDead, isAlreadyApplied }) => (rule >= 0 || !isDead) && !isAlreadyApplied)
    .flatMap(({ rule, line, unknown, level, isDead, whyDead = 'no event in the log' }) => {
      const isUnreachable = unknown.some(({ reason }) => reason === 'unreachable');
      const messages = unknown
        .filter(({ reason }) => isUnreachable || (reason !== 'recorder' && level !== 'None'))
        .map(({ message }) => message);
      const why = `${whyDead}.${describeCaveat({ level, unknown })}`;
      return [...(isDead && !isUnreachable ? [why] : []), ...messages].map(
        (message) => `  ${rule < 0 ? 'no rule' : formatRule(rule, line)}: ${printableLine(message)}`,
      );
    });
}
