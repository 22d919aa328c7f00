import { copyString } from '../../../text/escape.ts';
import { REQUEST, REQUEST_RESPONSE } from '../model/outcome.ts';
import type { Sums } from '../model/recorded-event.ts';
import type { Row } from '../model/row.ts';

/** Sizes of bodies of one kind of request. They are the basis for estimating bodies that were not recorded. */
export interface Moments {
  count: number;
  sum: number;
  sumOfSquares: number;
}

interface BodySample {
  request: Moments;
  response: Moments;
  /** The same bodies without managed fields. */
  requestWithoutManagedFields: Moments;
  responseWithoutManagedFields: Moments;
}

export type Samples = Map<string, BodySample>;

/** A cluster has a few hundred kinds of requests. */
const MAX_KINDS = 5000;

export function createMoments(): Moments {
  return { count: 0, sum: 0, sumOfSquares: 0 };
}

export function addMoment(moments: Moments, value: number): void {
  moments.count++;
  moments.sum += value;
  moments.sumOfSquares += value * value;
}

/** @returns undefined if there are too many kinds */
export function ensureSample(samples: Samples, kind: string): BodySample | undefined {
  let sample = samples.get(kind);
  if (sample === undefined && samples.size < MAX_KINDS) {
    sample = {
      request: createMoments(),
      response: createMoments(),
      requestWithoutManagedFields: createMoments(),
      responseWithoutManagedFields: createMoments(),
    };
    samples.set(copyString(kind), sample);
  }
  return sample;
}

/** Adds the bodies of one event of a row. */
export function addBodies(samples: Samples, { kind, isEnd, level, isTruncated }: Row, sizes: Sums): void {
  const sample = isEnd && level >= REQUEST && !isTruncated ? ensureSample(samples, kind) : undefined;
  if (sample === undefined) return;
  addMoment(sample.request, sizes.requestBody);
  addMoment(sample.requestWithoutManagedFields, sizes.requestBody - sizes.managedInRequest);
  if (level < REQUEST_RESPONSE) return;
  addMoment(sample.response, sizes.responseBody);
  addMoment(sample.responseWithoutManagedFields, sizes.responseBody - sizes.managedInResponse);
}

export function mergeSamples(into: Samples, from: Samples): void {
  for (const [kind, sample] of from) {
    const known = ensureSample(into, kind);
    if (known === undefined) continue;
    for (const part of [
      'request',
      'response',
      'requestWithoutManagedFields',
      'responseWithoutManagedFields',
    ] as const)
      mergeMoments(known[part], sample[part]);
  }
}

function mergeMoments(into: Moments, from: Moments): void {
  into.count += from.count;
  into.sum += from.sum;
  into.sumOfSquares += from.sumOfSquares;
}

/** @returns undefined if there is no sample */
export function computeMean({ count, sum }: Moments): number | undefined {
  return count === 0 ? undefined : sum / count;
}

/** The estimated sum of many values, and its variance. */
interface Projection {
  sum: number;
  variance: number;
}

/** Fewer samples do not show how much the sizes vary. */
const MIN_SAMPLES = 5;

/** @returns undefined if there are too few samples */
export function projectSum({ count, sum, sumOfSquares }: Moments, missing: number): Projection | undefined {
  if (count < MIN_SAMPLES) return undefined;
  const mean = sum / count;
  const variance = Math.max(0, (sumOfSquares - count * mean * mean) / (count - 1));
  // The variance of the values plus that of their mean, widened because few samples give a poor variance.
  const uncertainty = missing * variance + (missing * missing * variance) / count;
  return { sum: missing * mean, variance: uncertainty * computeVarianceFactor(count) };
}

/** Approximates the square of Student's t at 95 %, relative to many samples: 2.0 for five samples, 1.3 for ten. */
function computeVarianceFactor(count: number): number {
  return (1 + 1.68 / (count - 1)) ** 2;
}

/** Returns half the width of the 95 % interval of a sum with many parts. */
export function computeMargin(variance: number): number {
  return 1.96 * Math.sqrt(variance);
}
