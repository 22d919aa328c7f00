import { compilePolicy } from '../../../policy/evaluate.ts';
import type { AuditPolicy, Level } from '../../../policy/types.ts';
import { listActivities, buildCells, listTopNames } from './activities.ts';
import { comparePolicyOutput, type EvaluatedPolicy } from './comparison.ts';
import { explainDeadRules, markAppliedRules } from './dead-rules.ts';
import {
  estimateBodies,
  estimateRule,
  detectOmittedStages,
  sumEstimates,
  type StageCheck,
  type RuleEstimate,
} from './estimate.ts';
import type { RecordedLog } from '../count/log-reader.ts';
import {
  computeDailyOutput,
  type DailyOptions,
  findMismatchedRows,
  summarizeLog,
  buildTimeline,
} from './log-summary.ts';
import {
  evaluateRows,
  type EvaluatedRow,
  sumRecorded,
  computeSizes,
  sumVolumes,
  sumWritten,
} from '../model/outcome.ts';
import {
  agreeOnUnrecorded,
  RecordingPolicy,
  describeUnknownBodies,
  UNKNOWN_RECORDING_POLICY,
} from './recording-policy.ts';
import { totalBytes } from './reliability.ts';
import type { PolicyResult, RuleResult, Saving, Simulation, Unknown, Volume } from '../model/result.ts';
import type { Period } from '../model/row.ts';
import { type Servers, identifyServers } from '../count/servers.ts';
import { buildSeries, type TimeAxis, buildTimeAxis } from '../model/time-series.ts';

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
interface SharedInputs {
  log: RecordedLog;
  context: ResultContext;
  servers: Servers;
  axis: TimeAxis;
  isOmitted: StageCheck;
  /** The recording policy is known, and no event contradicts it. */
  isRecorderKnown: boolean;
}

/** Computes what policies would write of a log. It does not change the log, so it can be asked again. */
export function computeSimulation(log: RecordedLog, context: ResultContext): Simulation {
  const { rows, periodMs } = log.table;
  const recorder = context.recordedWith && compilePolicy(context.recordedWith);
  const mismatched = recorder ? findMismatchedRows(rows, recorder) : [];
  const servers = identifyServers(log.files, context.servers);
  const ruleCount = context.policies.reduce((sum, { rules = [] }) => sum + rules.length, 0);
  const axis = buildTimeAxis(servers.fromMs, servers.toMs, periodMs, ruleCount);
  const isRecorderKnown = recorder !== undefined && mismatched.length === 0;
  const isOmitted: StageCheck = context.isCollector ? () => false : detectOmittedStages(rows, recorder);
  const shared = { log, context, servers, axis, isOmitted, isRecorderKnown };
  const sides = context.policies.map((policy, index) => {
    const side = { policy, evaluated: evaluateRows(rows, policy, context.isCollector) };
    return { ...side, result: computePolicyResult(side, index, shared) };
  });
  const [first, ...others] = sides;
  const { recordedWithTitle: title, bodiesFrom = [] } = context;
  const example = mismatched[0]?.row.place;
  return {
    log: {
      ...summarizeLog(log, servers, axis, context),
      bodiesFrom,
      ...(title !== undefined && {
        recordedWith: { title, disagreeing: sumRecorded(mismatched).events, ...(example && { example }) },
      }),
    },
    policies: sides.map(({ result }) => result),
    comparisons:
      first === undefined
        ? []
        : others.map((other, index) => ({
            ...comparePolicyOutput(first, other, index + 1, context.isCollector),
            saving: computeSaving(first, other, shared),
          })),
  };
}

type SimulatedPolicy = EvaluatedPolicy & { result: PolicyResult };

/** Whatever the log lacks and both policies write does not change the difference. */
function computeSaving(
  first: SimulatedPolicy,
  second: SimulatedPolicy,
  { log, context, isRecorderKnown }: SharedInputs,
): Saving {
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

function computePolicyResult(
  { policy, evaluated }: EvaluatedPolicy,
  index: number,
  shared: SharedInputs,
): PolicyResult {
  const { context, servers, axis } = shared;
  const recordingPolicy = new RecordingPolicy(policy, context.recordedWith);
  const byRule = Map.groupBy(evaluated, ({ decision }) => decision.rule);
  const rules = [...(policy.rules ?? []).keys(), -1].map((rule) => {
    const level = (policy.rules?.[rule]?.level ?? 'None') as Level;
    const line = context.ruleLines[index]?.[rule];
    const head = { rule, level, ...(line !== undefined && { line }) };
    return computeRuleResult(head, byRule.get(rule) ?? [], recordingPolicy, shared);
  });
  const activities = listActivities(evaluated, servers);
  const findApplied = (dead: readonly number[]): readonly number[] => {
    if (context.recordedWith) return recordingPolicy.findUnrecorded(dead);
    return matchesRecording(policy, shared.log) ? dead : [];
  };
  return {
    title: context.titles[index] ?? '',
    written: sumWritten(evaluated),
    estimated: sumEstimates(rules.map((rule) => rule.estimated)),
    ...computeDailyOutput(evaluated, (some) => sumWithEstimates(some, shared), servers, context),
    unknownBodies: rules.reduce((sum, { unknownBodies }) => sum + unknownBodies, 0),
    usualBodies: rules.reduce((sum, { usualBodies }) => sum + usualBodies, 0),
    rules: explainDeadRules(markAppliedRules(rules, findApplied), policy, activities),
    cells: buildCells(evaluated),
    activities,
    timeline: buildTimeline(evaluated, axis, measureWritten),
  };
}

/**
 * Whether a policy would have written every event as the log has it. That says little about a policy with one level and one
 * None rule, which is more likely a first attempt to drop something.
 */
function matchesRecording(policy: AuditPolicy, { table: { rows } }: RecordedLog): boolean {
  const isDistinctive =
    (policy.rules ?? []).filter(({ level }) => level === 'None').length > 1 ||
    new Set(rows.map(({ level }) => level)).size > 1;
  return isDistinctive && findMismatchedRows(rows, compilePolicy(policy)).length === 0;
}

/** Returns what a policy writes of rows, with estimates. */
function sumWithEstimates(evaluated: readonly EvaluatedRow[], { log, isOmitted }: SharedInputs): Volume {
  const byRule = [...Map.groupBy(evaluated, ({ decision }) => decision.rule).values()];
  return sumVolumes([
    sumWritten(evaluated),
    ...byRule.map((some) => estimateRule(some, log.samples, isOmitted).estimate),
  ]);
}

function measureWritten(period: Period, { row, decision, outcome }: EvaluatedRow): number {
  return outcome ? computeSizes(period, row.level, outcome.depth, decision.omitManagedFields).bytes : 0;
}

function computeRuleResult(
  head: Pick<RuleResult, 'rule' | 'level' | 'line'>,
  evaluated: readonly EvaluatedRow[],
  recordingPolicy: RecordingPolicy,
  shared: SharedInputs,
): RuleResult {
  const { estimate, usual, cut, ...kinds } = estimateRule(evaluated, shared.log.samples, shared.isOmitted);
  const { perDay } = computeDailyOutput(
    evaluated,
    (some) => sumWithEstimates(some, shared),
    shared.servers,
    {},
  );
  const isDead = evaluated.length === 0;
  return {
    ...head,
    requests: sumRecorded(evaluated.filter(({ row }) => row.isEnd)).events,
    seen: sumRecorded(evaluated),
    written: sumWritten(evaluated),
    estimated: estimate,
    ...(perDay && { perDay, perSecond: perDay.events / 86_400 }),
    topUsers: listTopNames(evaluated, head.level, ({ who }) => who),
    topResources: listTopNames(evaluated, head.level, ({ resource }) => resource),
    isDead,
    unknownBodies: cut,
    usualBodies: usual,
    unknown: listUnknowns({ ...head, isDead }, recordingPolicy, shared, kinds),
    series: buildSeries(evaluated, shared.axis, measureWritten),
  };
}

function listUnknowns(
  { rule, isDead }: Pick<RuleResult, 'rule' | 'isDead'>,
  recordingPolicy: RecordingPolicy,
  { isRecorderKnown }: SharedInputs,
  { usualKinds, cutKinds }: Pick<RuleEstimate, 'usualKinds' | 'cutKinds'>,
): Unknown[] {
  const unreachable = isDead ? recordingPolicy.explainUnreachable(rule) : undefined;
  if (unreachable) return [unreachable];
  return [
    ...(isRecorderKnown ? recordingPolicy.listUnknowns(rule) : [UNKNOWN_RECORDING_POLICY]),
    ...(usualKinds.length > 0 ? [describeUnknownBodies(usualKinds, true)] : []),
    ...(cutKinds.length > 0 ? [describeUnknownBodies(cutKinds, false)] : []),
  ];
}
