import type { Evaluator } from '../../../policy/evaluate.ts';
import { LEVELS } from '../../../policy/types.ts';
import { type EvaluatedRow, sumVolumes } from '../model/outcome.ts';
import type { Estimate, Volume } from '../model/result.ts';
import {
  computeMargin,
  computeMean,
  projectSum,
  type SizeStats,
  type BodySamples,
} from '../count/body-samples.ts';
import { compareStrings } from '../model/strings.ts';
import type { Row } from '../model/row.ts';
import { getTypicalSize } from './usual-sizes.ts';

interface BodiesEstimate {
  bytes: number;
  /** The part of `bytes` that is based on typical sizes, because there are too few samples. */
  usualBytes: number;
  /** The variance of the part that is based on samples. */
  variance: number;
  /** The number of bodies that are estimated from typical sizes. */
  usual: number;
  /** The number of bodies that were truncated from the log. They are not included in `bytes`. */
  cut: number;
  /** The kinds of requests counted in `usual` and `cut`, such as `create pods`, most frequent first. */
  usualKinds: readonly string[];
  cutKinds: readonly string[];
}

/** An estimate of a rule's additional output, with counts of the bodies whose size cannot be derived from the log. */
export interface RuleEstimate extends Pick<BodiesEstimate, 'usual' | 'cut' | 'usualKinds' | 'cutKinds'> {
  estimate: Estimate;
}

/** Returns whether the given stage was omitted when the requests in a row were logged. */
export type StageCheck = (row: Row, stage: 'RequestReceived' | 'ResponseStarted') => boolean;

/** Detects which stages the log omits. If the original policy is unknown, a stage counts as omitted only if no event has that stage. */
export function detectOmittedStages(rows: readonly Row[], recorder: Evaluator | undefined): StageCheck {
  if (recorder !== undefined) return ({ request }, stage) => recorder(request).omitStages.includes(stage);
  const isMissing = {
    RequestReceived: !rows.some(({ stage }) => stage === 'RequestReceived'),
    ResponseStarted: !rows.some((row) => row.isLongRunning && !row.isEnd && row.stage === 'ResponseStarted'),
  };
  return (_, stage) => isMissing[stage];
}

/** Uses each request's final event to estimate the earlier events that a policy would write but that are missing from the log. */
function estimateStages(
  { row, decision: { level, omitStages } }: EvaluatedRow,
  isOmitted: StageCheck,
): Volume[] {
  // A request that fails authentication has no earlier events.
  if (!row.isEnd || level === 'None' || row.stage === 'ResponseStarted') return [];
  const { events, bytes, requestBody, responseBody } = row.sums;
  const levelNameBytes = events * (level.length - (LEVELS[row.level] ?? '').length);
  const isNeeded: StageCheck = (_, stage) => !omitStages.includes(stage) && isOmitted(row, stage);
  const hasStart = row.isLongRunning && row.stage === 'ResponseComplete' && isNeeded(row, 'ResponseStarted');
  return [
    ...(isNeeded(row, 'RequestReceived') ? [{ events, bytes: row.receivedBytes + levelNameBytes }] : []),
    // "ResponseStarted" is one character shorter than "ResponseComplete".
    ...(hasStart ? [{ events, bytes: bytes - requestBody - responseBody + levelNameBytes - events }] : []),
  ];
}

/** For one kind of request, the number of bodies that a policy would write but the log does not contain. */
interface MissingBodies {
  requests: number;
  responses: number;
  /** The number of bodies that were truncated for being too large. Their size cannot be estimated from the smaller bodies. */
  cut: number;
  withoutManagedFields: boolean;
}

/** @param others the same rows evaluated with another policy; bodies that are missing under both policies are not counted */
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

/** Estimates the output that a rule would write in addition to what the log contains. */
export function estimateRule(
  evaluated: readonly EvaluatedRow[],
  samples: BodySamples,
  isOmitted: StageCheck,
): RuleEstimate {
  const stages = sumVolumes(evaluated.flatMap((row) => estimateStages(row, isOmitted)));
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

export function estimateBodies(
  evaluated: readonly EvaluatedRow[],
  samples: BodySamples,
  others: readonly EvaluatedRow[] = [],
): BodiesEstimate {
  let [bytes, usualBytes, variance, usual, cut] = [0, 0, 0, 0, 0];
  const [usualKinds, cutKinds]: [string[], string[]] = [[], []];
  for (const [kind, missing] of sortByFrequency(countMissingBodies(evaluated, others))) {
    const sample = samples.get(kind);
    const usualSize = getTypicalSize(kind);
    const [requestSample, responseSample] = missing.withoutManagedFields
      ? [sample?.requestWithoutManagedFields, sample?.responseWithoutManagedFields]
      : [sample?.request, sample?.response];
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

/** Sorts the entries deterministically, so that floating-point sums are reproducible. */
function sortByFrequency(bodies: ReadonlyMap<string, MissingBodies>): [string, MissingBodies][] {
  const missing = ({ requests, responses, cut }: MissingBodies): number => requests + responses + cut;
  return [...bodies].sort(
    ([kindA, a], [kindB, b]) => missing(b) - missing(a) || compareStrings(kindA, kindB),
  );
}

/** If there are too few samples to compute a variance, the sample mean is still a better estimate than the typical size. */
function projectBodies(sample: SizeStats | undefined, missing: number, usualSize: number) {
  if (missing === 0) return { sum: 0, variance: 0, usual: 0 };
  const projection = sample && projectSum(sample, missing);
  if (projection) return { ...projection, usual: 0 };
  return { sum: missing * ((sample && computeMean(sample)) ?? usualSize), variance: 0, usual: missing };
}

/** Adds up estimates and their confidence intervals. The errors do not cancel out, because all rules use the same samples. */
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
