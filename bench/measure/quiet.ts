import { setTimeout as sleep } from 'node:timers/promises';
import { isWrite, type RequestCount, sumRequests } from './api-metrics.ts';
import type { Window } from './meter.ts';

/** Kinds that the operator reads or writes. Leases are left out, because the API server renews one of its own. */
const KINDS = new Set([
  'clusterdeployments',
  'clusterauditpolicies',
  'helmreleases',
  'configmaps',
  'controllerrevisions',
  'events',
  'clusters',
  'customresourcedefinitions',
  'secrets',
  'namespaces',
]);

/**
 * Returns the requests that only the operator or a floor can have sent. They concern its kinds, and are not those of
 * the bench itself: changed references, and the status of HelmReleases that the bench writes instead of Flux.
 */
export function filterOperatorRequests(counts: readonly RequestCount[]): RequestCount[] {
  return counts.filter(
    ({ resource, subresource, verb }) =>
      KINDS.has(resource) &&
      !(resource === 'helmreleases' && subresource === 'status') &&
      !(resource === 'clusterdeployments' && subresource === '' && verb === 'PATCH'),
  );
}

/** Returns the writes among the operator's requests. */
export function filterOperatorWrites(counts: readonly RequestCount[]): RequestCount[] {
  return filterOperatorRequests(counts).filter(isWrite);
}

const QUIET_READINGS = 3;
const READING_MS = 1000;
const TIMEOUT_MS = 300_000;

/**
 * Resolves when there was no write for three seconds.
 * @returns the time of the last write, on the clock of performance.now(); up to a second late
 */
export async function waitForLastWrite(window: Window, signal: AbortSignal): Promise<number> {
  const start = performance.now();
  let written = -1;
  let lastWrite = start;
  for (let quiet = 0; quiet < QUIET_READINGS;) {
    const now = sumRequests(filterOperatorWrites(await window.requests()));
    quiet = now === written ? quiet + 1 : 0;
    if (now !== written) lastWrite = performance.now();
    written = now;
    if (performance.now() - start > TIMEOUT_MS) throw new Error('writes have not ended after 5 minutes');
    await sleep(READING_MS, undefined, { signal });
  }
  return lastWrite;
}
