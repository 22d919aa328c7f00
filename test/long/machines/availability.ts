import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { probe, readCredentials } from '../node/probe.ts';
import type { Site } from './site.ts';

const INTERVAL_MS = 500;

/** Reads an object through the control-plane endpoint at fixed intervals during `action`, and records how many reads failed. */
export async function measureOutage<T>(site: Site, action: () => Promise<T>): Promise<T> {
  const kubeconfig = readFileSync(join(site.dir, 'edge-1.kubeconfig'), 'utf8');
  const request = { ...readCredentials(kubeconfig), path: '/api/v1/namespaces/default' };
  const reads: Promise<boolean>[] = [];
  const timer = setInterval(() => reads.push(probe(request)), INTERVAL_MS);
  const result = await action().finally(() => clearInterval(timer));
  const failed = (await Promise.all(reads)).filter((isOk) => !isOk).length;
  site.record(
    `  the API was unavailable for ${(failed * INTERVAL_MS) / 1000} s: ${failed} of ${reads.length} reads failed`,
  );
  return result;
}
