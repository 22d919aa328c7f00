import { compilePolicy } from '../../../policy/evaluate.ts';
import type { AuditPolicy, Level } from '../../../policy/types.ts';
import { activitiesOf, cellsOf, topOf } from './activities.ts';
import { comparisonOf, type Side } from './comparison.ts';
import { explainDead, markAppliedRules } from './dead-rules.ts';
import {
  estimateBodies,
  estimateRule,
  missingStages,
  sumEstimates,
  type LacksStage,
  type RuleEstimate,
} from './estimate.ts';
import type { RecordedLog } from '../count/log-reader.ts';
import { dailyOutput, type DailyOptions, disagreeingRows, summaryOf, timelineOf } from './log-summary.ts';
import { evaluateRows, type EvaluatedRow, seenOf, sizesAt, sumOf, writtenOf } from '../model/outcome.ts';
import {
  agreeOnUnrecorded,
  RecordingPolicy,
  unknownBodies,
  UNKNOWN_RECORDING_POLICY,
} from './recording-policy.ts';
import { totalBytes } from './reliability.ts';
import type { PolicyResult, RuleResult, Saving, Simulation, Unknown, Volume } from '../model/result.ts';
import type { Period } from '../model/row.ts';
import { type Servers, serversOf } from '../count/servers.ts';
import { seriesOf, type TimeAxis, timeAxisOf } from '../model/time-series.ts';

/** A question about a log. */
export interface ResultContext extends DailyOptions {
  policies: readonly AuditPolicy[];
  /** One for each policy. */
  titles: readonly string[];
  /** The line of each rule in each policy, if known. */
  ruleLines: readonly (readonly (number | undefined)[])[];
  /** The policy that recorded the log, if known. */
  recordedWith?: AuditPolicy;
  recordedWithTitle?: string;
  /** The policies filter the log, as in a log collector. They add no level and no stage that it lacks. */
  isCollector?: boolean;
  /** Logs that only showed how large bodies are. */
  bodiesFrom?: readonly string[];
  /** Number of API servers that wrote the log. Default: as the files tell. */
  servers?: number | undefined;
}

/** The values that the results of all policies share. */
interface Basis {
  log: RecordedLog;
  context: ResultContext;
  servers: Servers;
  axis: TimeAxis;
  lacks: LacksStage;
  /** The recording policy is known, and no event contradicts it. */
  isRecorderKnown: boolean;
}

/** Computes what policies would write of a log. It does not change the log, so it can be asked again. */
export function resultOf(log: RecordedLog, context: ResultContext): Simulation {
  const { rows, periodMs } = log.table;
  const recorder = context.recordedWith && compilePolicy(context.recordedWith);
  const disagreeing = recorder ? disagreeingRows(rows, recorder) : [];
  const servers = serversOf(log.files, context.servers);
  const ruleCount = context.policies.reduce((sum, { rules = [] }) => sum + rules.length, 0);
  const axis = timeAxisOf(servers.fromMs, servers.toMs, periodMs, ruleCount);
  const isRecorderKnown = recorder !== undefined && disagreeing.length === 0;
  const lacks: LacksStage = context.isCollector ? () => false : missingStages(rows, recorder);
  const basis = { log, context, servers, axis, lacks, isRecorderKnown };
  const sides = context.policies.map((policy, index) => {
    const side = { policy, evaluated: evaluateRows(rows, policy, context.isCollector) };
    return { ...side, result: policyResult(side, index, basis) };
  });
  const [first, ...others] = sides;
  const { recordedWithTitle: title, bodiesFrom = [] } = context;
  const example = disagreeing[0]?.row.place;
  return {
    log: {
      ...summaryOf(log, servers, axis, context),
      bodiesFrom,
      ...(title !== undefined && {
        recordedWith: { title, disagreeing: seenOf(disagreeing).events, ...(example && { example }) },
      }),
    },
    policies: sides.map(({ result }) => result),
    comparisons:
      first === undefined
        ? []
        : others.map((other, index) => ({
            ...comparisonOf(first, other, index + 1, context.isCollector),
            saving: savingOf(first, other, basis),
          })),
  };
}

type Answered = Side & { result: PolicyResult };

/** Whatever the log lacks and both policies write does not change the difference. */
function savingOf(first: Answered, second: Answered, { log, context, isRecorderKnown }: Basis): Saving {
  const [from, to] = [first.result, second.result];
  const before = estimateBodies(first.evaluated, log.samples, second.evaluated);
  const after = estimateBodies(second.evaluated, log.samples, first.evaluated);
  const bytes = totalBytes(from) - totalBytes(to);
  const isEstimated = from.estimated.events !== to.estimated.events || before.bytes + after.bytes > 0;
  const isComplete =
    isRecorderKnown && agreeOnUnrecorded(first.policy, second.policy, context.recordedWith ?? {});
  return {
    bytes,
    share: totalBytes(from) === 0 ? 0 : bytes / totalBytes(from),
    ...(from.perDay && to.perDay && { perDayBytes: from.perDay.bytes - to.perDay.bytes }),
    lowBytes: Math.round(bytes - before.bytes / 2 - after.bytes),
    highBytes: Math.round(bytes + before.bytes + after.bytes / 2),
    isExact: !isEstimated && before.cut + after.cut === 0 && isComplete,
    isEstimated,
    isComplete,
    unknownBodies: { from: before.cut, to: after.cut },
    usualBodies: { from: before.usual, to: after.usual },
  };
}

function policyResult({ policy, evaluated }: Side, index: number, basis: Basis): PolicyResult {
  const { context, servers, axis } = basis;
  const recordingPolicy = new RecordingPolicy(policy, context.recordedWith);
  const byRule = Map.groupBy(evaluated, ({ decision }) => decision.rule);
  const rules = [...(policy.rules ?? []).keys(), -1].map((rule) => {
    const level = (policy.rules?.[rule]?.level ?? 'None') as Level;
    const line = context.ruleLines[index]?.[rule];
    const head = { rule, level, ...(line !== undefined && { line }) };
    return ruleResult(head, byRule.get(rule) ?? [], recordingPolicy, basis);
  });
  const activities = activitiesOf(evaluated, servers);
  const findApplied = (dead: readonly number[]): readonly number[] => {
    if (context.recordedWith) return recordingPolicy.findUnrecorded(dead);
    return seemsRecordedWith(policy, basis.log) ? dead : [];
  };
  return {
    title: context.titles[index] ?? '',
    written: writtenOf(evaluated),
    estimated: sumEstimates(rules.map((rule) => rule.estimated)),
    ...dailyOutput(evaluated, (some) => totalOf(some, basis), servers, context),
    unknownBodies: rules.reduce((sum, { unknownBodies }) => sum + unknownBodies, 0),
    usualBodies: rules.reduce((sum, { usualBodies }) => sum + usualBodies, 0),
    rules: explainDead(markAppliedRules(rules, findApplied), policy, activities),
    cells: cellsOf(evaluated),
    activities,
    timeline: timelineOf(evaluated, axis, writtenBytes),
  };
}

/**
 * Whether a policy would have written every event as the log has it. That says little about a policy with one level and one
 * None rule, which is more likely a first attempt to drop something.
 */
function seemsRecordedWith(policy: AuditPolicy, { table: { rows } }: RecordedLog): boolean {
  const isDistinctive =
    (policy.rules ?? []).filter(({ level }) => level === 'None').length > 1 ||
    new Set(rows.map(({ level }) => level)).size > 1;
  return isDistinctive && disagreeingRows(rows, compilePolicy(policy)).length === 0;
}

/** Returns what a policy writes of rows, with estimates. */
function totalOf(evaluated: readonly EvaluatedRow[], { log, lacks }: Basis): Volume {
  const byRule = [...Map.groupBy(evaluated, ({ decision }) => decision.rule).values()];
  return sumOf([
    writtenOf(evaluated),
    ...byRule.map((some) => estimateRule(some, log.samples, lacks).estimate),
  ]);
}

function writtenBytes(period: Period, { row, decision, outcome }: EvaluatedRow): number {
  return outcome ? sizesAt(period, row.level, outcome.depth, decision.omitManagedFields).bytes : 0;
}

function ruleResult(
  head: Pick<RuleResult, 'rule' | 'level' | 'line'>,
  evaluated: readonly EvaluatedRow[],
  recordingPolicy: RecordingPolicy,
  basis: Basis,
): RuleResult {
  const { estimate, usual, cut, ...kinds } = estimateRule(evaluated, basis.log.samples, basis.lacks);
  const { perDay } = dailyOutput(evaluated, (some) => totalOf(some, basis), basis.servers, {});
  const isDead = evaluated.length === 0;
  return {
    ...head,
    requests: seenOf(evaluated.filter(({ row }) => row.isEnd)).events,
    seen: seenOf(evaluated),
    written: writtenOf(evaluated),
    estimated: estimate,
    ...(perDay && { perDay, perSecond: perDay.events / 86_400 }),
    topUsers: topOf(evaluated, head.level, ({ who }) => who),
    topResources: topOf(evaluated, head.level, ({ resource }) => resource),
    isDead,
    unknownBodies: cut,
    usualBodies: usual,
    unknown: unknownsOf({ ...head, isDead }, recordingPolicy, basis, kinds),
    series: seriesOf(evaluated, basis.axis, writtenBytes),
  };
}

function unknownsOf(
  { rule, isDead }: Pick<RuleResult, 'rule' | 'isDead'>,
  recordingPolicy: RecordingPolicy,
  { isRecorderKnown }: Basis,
  { usualKinds, cutKinds }: Pick<RuleEstimate, 'usualKinds' | 'cutKinds'>,
): Unknown[] {
  const unreachable = isDead ? recordingPolicy.unreachable(rule) : undefined;
  if (unreachable) return [unreachable];
  return [
    ...(isRecorderKnown ? recordingPolicy.unknownsOf(rule) : [UNKNOWN_RECORDING_POLICY]),
    ...(usualKinds.length > 0 ? [unknownBodies(usualKinds, true)] : []),
    ...(cutKinds.length > 0 ? [unknownBodies(cutKinds, false)] : []),
  ];
}
