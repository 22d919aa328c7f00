import type { Evaluator } from '../../../policy/evaluate.ts';
import { LEVELS } from '../../../policy/types.ts';
import { type EvaluatedRow, sumVolumes } from '../model/outcome.ts';
import type { Estimate, Volume } from '../model/result.ts';
import { computeMargin, computeMean, projectSum, type Moments, type Samples } from '../count/body-samples.ts';
import { compareCodeUnits } from '../model/strings.ts';
import type { Row } from '../model/row.ts';
import { getTypicalSize } from './usual-sizes.ts';

/** The estimated size of bodies. */
interface BodiesEstimate {
  bytes: number;
  /** The part of `bytes` for which there are too few samples. */
  usualBytes: number;
  /** Variance of the other part. */
  variance: number;
  /** The number of bodies in `usualBytes`. */
  usual: number;
  /** The number of bodies that were cut out of the log. They are not counted. */
  cut: number;
  /** Kinds of requests with such bodies, such as `create pods`. The most frequent come first. */
  usualKinds: readonly string[];
  cutKinds: readonly string[];
}

/** The estimated additions of a rule, and the bodies whose size the log does not tell. */
export interface RuleEstimate extends Pick<BodiesEstimate, 'usual' | 'cut' | 'usualKinds' | 'cutKinds'> {
  estimate: Estimate;
}

/** Returns whether the log lacks the event of a request at an earlier stage. */
export type StageCheck = (row: Row, stage: 'RequestReceived' | 'ResponseStarted') => boolean;

/** Without the recording policy, only a stage missing from the log completely counts as omitted. */
export function detectOmittedStages(rows: readonly Row[], recorder: Evaluator | undefined): StageCheck {
  if (recorder !== undefined) return ({ request }, stage) => recorder(request).omitStages.includes(stage);
  const isMissing = {
    RequestReceived: !rows.some(({ stage }) => stage === 'RequestReceived'),
    ResponseStarted: !rows.some((row) => row.isLongRunning && !row.isEnd && row.stage === 'ResponseStarted'),
  };
  return (_, stage) => isMissing[stage];
}

/** Returns the earlier events of requests that a policy writes and the log lacks. The final events tell their size. */
function estimateEarlierEvents(
  { row, decision: { level, omitStages } }: EvaluatedRow,
  isOmitted: StageCheck,
): Volume[] {
  // A failed login has no other event.
  if (!row.isEnd || level === 'None' || row.stage === 'ResponseStarted') return [];
  const { events, bytes, requestBody, responseBody } = row.sums;
  const levelNameBytes = events * (level.length - (LEVELS[row.level] ?? '').length);
  const isNeeded: StageCheck = (_, stage) => !omitStages.includes(stage) && isOmitted(row, stage);
  const hasStart = row.isLongRunning && row.stage === 'ResponseComplete' && isNeeded(row, 'ResponseStarted');
  return [
    ...(isNeeded(row, 'RequestReceived') ? [{ events, bytes: row.receivedBytes + levelNameBytes }] : []),
    // The name of that stage is one letter shorter.
    ...(hasStart ? [{ events, bytes: bytes - requestBody - responseBody + levelNameBytes - events }] : []),
  ];
}

/** The bodies of one kind of request that a policy writes and the log lacks. */
interface MissingBodies {
  requests: number;
  responses: number;
  /** Bodies that were cut out because of their size. Those that are left do not tell how large they are. */
  cut: number;
  /** The policy omits managed fields. */
  withoutManagedFields: boolean;
}

/** @param others the same rows under another policy: the bodies that it lacks as well are not counted */
function countMissingBodies(
  evaluated: readonly EvaluatedRow[],
  others: readonly EvaluatedRow[],
): Map<string, MissingBodies> {
  const bodies = new Map<string, MissingBodies>();
  for (const [index, { row, decision, outcome }] of evaluated.entries()) {
    const withoutManagedFields = decision.omitManagedFields;
    const other = others[index];
    const shared = other?.decision.omitManagedFields === withoutManagedFields ? other.outcome : undefined;
    const countMissing = (body: 'missingRequestBody' | 'missingResponseBody'): number =>
      outcome?.[body] === true && shared?.[body] !== true ? row.sums.events : 0;
    const [requests, responses] = [countMissing('missingRequestBody'), countMissing('missingResponseBody')];
    if (requests + responses === 0) continue;
    const missing = bodies.get(row.kind) ?? { requests: 0, responses: 0, cut: 0, withoutManagedFields };
    bodies.set(row.kind, missing);
    if (row.isTruncated) missing.cut += requests + responses;
    else {
      missing.requests += requests;
      missing.responses += responses;
    }
  }
  return bodies;
}

/** Estimates what a rule writes of its rows besides the part that the log has. */
export function estimateRule(
  evaluated: readonly EvaluatedRow[],
  samples: Samples,
  isOmitted: StageCheck,
): RuleEstimate {
  const stages = sumVolumes(evaluated.flatMap((one) => estimateEarlierEvents(one, isOmitted)));
  const { bytes: bodies, usualBytes, variance, ...unknown } = estimateBodies(evaluated, samples);
  const bytes = stages.bytes + bodies;
  const half = computeMargin(variance);
  return {
    estimate: {
      events: stages.events,
      bytes: Math.round(bytes),
      lowBytes: Math.round(Math.max(0, bytes - usualBytes - half)),
      highBytes: Math.round(bytes + usualBytes + half),
    },
    ...unknown,
  };
}

/** @param others see `missingBodies` */
export function estimateBodies(
  evaluated: readonly EvaluatedRow[],
  samples: Samples,
  others: readonly EvaluatedRow[] = [],
): BodiesEstimate {
  let [bytes, usualBytes, variance, usual, cut] = [0, 0, 0, 0, 0];
  const [usualKinds, cutKinds]: [string[], string[]] = [[], []];
  for (const [kind, missing] of sortByFrequency(countMissingBodies(evaluated, others))) {
    const sample = samples.get(kind);
    const usualSize = getTypicalSize(kind);
    const requestSample = missing.withoutManagedFields
      ? sample?.requestWithoutManagedFields
      : sample?.request;
    const responseSample = missing.withoutManagedFields
      ? sample?.responseWithoutManagedFields
      : sample?.response;
    const parts = [
      projectBodies(requestSample, missing.requests, usualSize.request),
      projectBodies(responseSample, missing.responses, usualSize.response),
    ];
    for (const part of parts) {
      bytes += part.sum;
      variance += part.variance;
      usual += part.usual;
      if (part.usual > 0) usualBytes += part.sum;
    }
    cut += missing.cut;
    if (parts.some((part) => part.usual > 0)) usualKinds.push(kind);
    if (missing.cut > 0) cutKinds.push(kind);
  }
  return { bytes, usualBytes, variance, usual, cut, usualKinds, cutKinds };
}

/** A fixed order makes floating-point sums reproducible. */
function sortByFrequency(bodies: ReadonlyMap<string, MissingBodies>): [string, MissingBodies][] {
  const missing = ({ requests, responses, cut }: MissingBodies): number => requests + responses + cut;
  return [...bodies].sort(
    ([kindA, a], [kindB, b]) => missing(b) - missing(a) || compareCodeUnits(kindA, kindB),
  );
}

/** Few samples do not show how much the sizes vary, but still say more than the usual size. */
function projectBodies(sample: Moments | undefined, missing: number, usualSize: number) {
  if (missing === 0) return { sum: 0, variance: 0, usual: 0 };
  const projection = sample && projectSum(sample, missing);
  if (projection) return { ...projection, usual: 0 };
  return { sum: missing * ((sample && computeMean(sample)) ?? usualSize), variance: 0, usual: missing };
}

/** Adds up estimates. The intervals add up too: all rules use the same samples, so their errors do not cancel out. */
export function sumEstimates(estimates: readonly Estimate[]): Estimate {
  const sum = { events: 0, bytes: 0, lowBytes: 0, highBytes: 0 };
  for (const { events, bytes, lowBytes, highBytes } of estimates) {
    sum.events += events;
    sum.bytes += bytes;
    sum.lowBytes += lowBytes;
    sum.highBytes += highBytes;
  }
  return sum;
}
