import { copyString } from '../../../text/escape.ts';
import { REQUEST, REQUEST_RESPONSE } from '../model/outcome.ts';
import type { SizeTotals } from '../model/recorded-event.ts';
import type { Row } from '../model/row.ts';

/** Statistics on the body sizes of one kind of request, used to estimate bodies that were not recorded. */
export interface SizeStats {
  count: number;
  sum: number;
  sumOfSquares: number;
}

interface BodySample {
  request: SizeStats;
  response: SizeStats;
  requestWithoutManagedFields: SizeStats;
  responseWithoutManagedFields: SizeStats;
}

export type BodySamples = Map<string, BodySample>;

/** A typical cluster has only a few hundred kinds of requests. */
const MAX_KINDS = 5000;

export function createSizeStats(): SizeStats {
  return { count: 0, sum: 0, sumOfSquares: 0 };
}

export function addSize(moments: SizeStats, value: number): void {
  moments.count++;
  moments.sum += value;
  moments.sumOfSquares += value * value;
}

/** Gets or creates the body size sample for a kind of request. Returns undefined if too many kinds are already tracked. */
export function ensureSample(samples: BodySamples, kind: string): BodySample | undefined {
  let sample = samples.get(kind);
  if (sample === undefined && samples.size < MAX_KINDS) {
    sample = {
      request: createSizeStats(),
      response: createSizeStats(),
      requestWithoutManagedFields: createSizeStats(),
      responseWithoutManagedFields: createSizeStats(),
    };
    samples.set(copyString(kind), sample);
  }
  return sample;
}

export function addBodies(
  samples: BodySamples,
  { kind, isEnd, level, isTruncated }: Row,
  sizes: SizeTotals,
): void {
  const sample = isEnd && level >= REQUEST && !isTruncated ? ensureSample(samples, kind) : undefined;
  if (sample === undefined) return;
  addSize(sample.request, sizes.requestBody);
  addSize(sample.requestWithoutManagedFields, sizes.requestBody - sizes.managedInRequest);
  if (level < REQUEST_RESPONSE) return;
  addSize(sample.response, sizes.responseBody);
  addSize(sample.responseWithoutManagedFields, sizes.responseBody - sizes.managedInResponse);
}

export function mergeSamples(into: BodySamples, from: BodySamples): void {
  for (const [kind, sample] of from) {
    const known = ensureSample(into, kind);
    if (known === undefined) continue;
    for (const part of Object.keys(sample) as (keyof BodySample)[]) mergeSizeStats(known[part], sample[part]);
  }
}

function mergeSizeStats(into: SizeStats, from: SizeStats): void {
  into.count += from.count;
  into.sum += from.sum;
  into.sumOfSquares += from.sumOfSquares;
}

export function computeMean({ count, sum }: SizeStats): number | undefined {
  return count === 0 ? undefined : sum / count;
}

interface Projection {
  sum: number;
  variance: number;
}

/** With fewer samples than this, the variance cannot be estimated reliably. */
const MIN_SAMPLES = 5;

/** Estimates the total size of `missing` bodies. Returns undefined if there are too few samples. */
export function projectSum({ count, sum, sumOfSquares }: SizeStats, missing: number): Projection | undefined {
  if (count < MIN_SAMPLES) return undefined;
  const mean = sum / count;
  const variance = Math.max(0, (sumOfSquares - count * mean * mean) / (count - 1));
  // Add the variance of the values to the variance of their mean, then increase the result to account for the small sample size.
  const uncertainty = missing * variance + (missing * missing * variance) / count;
  return { sum: missing * mean, variance: uncertainty * computeVarianceFactor(count) };
}

/** Approximates the squared ratio of Student's t to the normal quantile at 95%: 2.0 for five samples, 1.3 for ten. */
function computeVarianceFactor(count: number): number {
  return (1 + 1.68 / (count - 1)) ** 2;
}

/** Returns the half-width of the 95% confidence interval for a sum of many values. */
export function computeMargin(variance: number): number {
  return 1.96 * Math.sqrt(variance);
}
