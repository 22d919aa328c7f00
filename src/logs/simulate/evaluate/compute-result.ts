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
  agreeOnOmissions,
  RecordingPolicy,
  describeUnknownBodies,
  UNKNOWN_RECORDING_POLICY,
} from './recording-policy.ts';
import { totalBytes } from './reliability.ts';
import type { PolicyResult, RuleResult, Saving, Simulation, Caveat, Volume } from '../model/result.ts';
import type { Period } from '../model/row.ts';
import { type ServerSet, identifyServers } from '../count/servers.ts';
import { buildSeries, type TimeAxis, buildTimeAxis } from '../model/time-series.ts';

export interface ResultContext extends DailyOptions {
  policies: readonly AuditPolicy[];
  titles: readonly string[];
  /** The line number of each rule in each policy, if known. */
  ruleLines: readonly (readonly (number | undefined)[])[];
  /** The policy that recorded the log, if known. */
  recordedWith?: AuditPolicy;
  recordedWithTitle?: string;
  /** True if the policies filter the log as a collector does, so they cannot raise a level or add a stage. */
  isCollector?: boolean;
  /** The names of the logs that were used only to sample body sizes. */
  bodiesFrom?: readonly string[];
  /** The number of API servers that wrote the log. By default, it is inferred from the files. */
  servers?: number | undefined;
}

interface SimulationInputs {
  log: RecordedLog;
  context: ResultContext;
  servers: ServerSet;
  axis: TimeAxis;
  isOmitted: StageCheck;
  /** True if the recording policy is known and no event contradicts it. */
  isRecorderKnown: boolean;
}

/** Computes what each policy would write for a log. The log is not modified, so it can be reused for other policies. */
export function computeSimulation(log: RecordedLog, context: ResultContext): Simulation {
  const { rows, periodMs } = log.table;
  const recorder = context.recordedWith && compilePolicy(context.recordedWith);
  const mismatched = recorder ? findMismatchedRows(rows, recorder) : [];
  const servers = identifyServers(log.files, context.servers);
  const ruleCount = context.policies.reduce((sum, { rules = [] }) => sum + rules.length, 0);
  const axis = buildTimeAxis(servers.fromMs, servers.toMs, periodMs, ruleCount);
  const isRecorderKnown = recorder !== undefined && mismatched.length === 0;
  const isOmitted: StageCheck = context.isCollector ? () => false : detectOmittedStages(rows, recorder);
  const inputs = { log, context, servers, axis, isOmitted, isRecorderKnown };
  const sides = context.policies.map((policy, index) => {
    const side = { policy, evaluated: evaluateRows(rows, policy, context.isCollector) };
    return { ...side, result: evaluatePolicy(side, index, inputs) };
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
            saving: computeSaving(first, other, inputs),
          })),
  };
}

type SimulatedOutput = EvaluatedPolicy & { result: PolicyResult };

/** Computes the savings between two policies. Events missing from the log cancel out if both policies would write them. */
function computeSaving(
  first: SimulatedOutput,
  second: SimulatedOutput,
  { log, context, isRecorderKnown }: SimulationInputs,
): Saving {
  const [from, to] = [first.result, second.result];
  const before = estimateBodies(first.evaluated, log.samples, second.evaluated);
  const after = estimateBodies(second.evaluated, log.samples, first.evaluated);
  const bytes = totalBytes(from) - totalBytes(to);
  const isEstimated = from.estimated.events !== to.estimated.events || before.bytes + after.bytes > 0;
  const isComplete =
    isRecorderKnown && agreeOnOmissions(first.policy, second.policy, context.recordedWith ?? {});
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

function evaluatePolicy(
  { policy, evaluated }: EvaluatedPolicy,
  index: number,
  inputs: SimulationInputs,
): PolicyResult {
  const { context, servers, axis } = inputs;
  const recordingPolicy = new RecordingPolicy(policy, context.recordedWith);
  const byRule = Map.groupBy(evaluated, ({ decision }) => decision.rule);
  const rules = [...(policy.rules ?? []).keys(), -1].map((rule) => {
    const level = (policy.rules?.[rule]?.level ?? 'None') as Level;
    const line = context.ruleLines[index]?.[rule];
    const head = { rule, level, ...(line !== undefined && { line }) };
    return evaluateRule(head, byRule.get(rule) ?? [], recordingPolicy, inputs);
  });
  const activities = listActivities(evaluated, servers);
  const findApplied = (dead: readonly number[]): readonly number[] => {
    if (context.recordedWith) return recordingPolicy.findUnrecorded(dead);
    return matchesRecording(policy, inputs.log) ? dead : [];
  };
  return {
    title: context.titles[index] ?? '',
    written: sumWritten(evaluated),
    estimated: sumEstimates(rules.map((rule) => rule.estimated)),
    ...computeDailyOutput(evaluated, (rows) => sumTotal(rows, inputs), servers, context),
    unknownBodies: rules.reduce((sum, { unknownBodies }) => sum + unknownBodies, 0),
    usualBodies: rules.reduce((sum, { usualBodies }) => sum + usualBodies, 0),
    rules: explainDeadRules(markAppliedRules(rules, findApplied), policy, activities),
    cells: buildCells(evaluated),
    activities,
    timeline: buildTimeline(evaluated, axis, measureWritten),
  };
}

/**
 * Whether a policy would have written every event exactly as it appears in the log. Returns false if all events have the same level and the
 * policy has at most one None rule. Such a policy is more likely to be a first attempt at dropping events than the log's original policy.
 */
function matchesRecording(policy: AuditPolicy, { table: { rows } }: RecordedLog): boolean {
  const isDistinctive =
    (policy.rules ?? []).filter(({ level }) => level === 'None').length > 1 ||
    new Set(rows.map(({ level }) => level)).size > 1;
  return isDistinctive && findMismatchedRows(rows, compilePolicy(policy)).length === 0;
}

function sumTotal(evaluated: readonly EvaluatedRow[], { log, isOmitted }: SimulationInputs): Volume {
  const byRule = [...Map.groupBy(evaluated, ({ decision }) => decision.rule).values()];
  return sumVolumes([
    sumWritten(evaluated),
    ...byRule.map((rows) => estimateRule(rows, log.samples, isOmitted).estimate),
  ]);
}

function measureWritten(period: Period, { row, decision, outcome }: EvaluatedRow): number {
  return outcome ? computeSizes(period, row.level, outcome.depth, decision.omitManagedFields).bytes : 0;
}

function evaluateRule(
  head: Pick<RuleResult, 'rule' | 'level' | 'line'>,
  evaluated: readonly EvaluatedRow[],
  recordingPolicy: RecordingPolicy,
  inputs: SimulationInputs,
): RuleResult {
  const { estimate, usual, cut, ...kinds } = estimateRule(evaluated, inputs.log.samples, inputs.isOmitted);
  const { perDay } = computeDailyOutput(evaluated, (part) => sumTotal(part, inputs), inputs.servers, {});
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
    unknown: listUnknowns({ ...head, isDead }, recordingPolicy, inputs, kinds),
    series: buildSeries(evaluated, inputs.axis, measureWritten),
  };
}

function listUnknowns(
  { rule, isDead }: Pick<RuleResult, 'rule' | 'isDead'>,
  recordingPolicy: RecordingPolicy,
  { isRecorderKnown }: SimulationInputs,
  { usualKinds, cutKinds }: Pick<RuleEstimate, 'usualKinds' | 'cutKinds'>,
): Caveat[] {
  const unreachable = isDead ? recordingPolicy.explainUnreachable(rule) : undefined;
  if (unreachable) return [unreachable];
  return [
    ...(isRecorderKnown ? recordingPolicy.listUnknowns(rule) : [UNKNOWN_RECORDING_POLICY]),
    ...(usualKinds.length > 0 ? [describeUnknownBodies(usualKinds, true)] : []),
    ...(cutKinds.length > 0 ? [describeUnknownBodies(cutKinds, false)] : []),
  ];
}
