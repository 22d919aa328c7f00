import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { dig } from '../../support/json.ts';
import { probe } from './load-balancer.ts';
import type { Site } from './site.ts';

const INTERVAL_MS = 500;

/** Reads an object through the control-plane endpoint at fixed intervals during `action`, and records how many reads failed. */
export async function measureOutage<T>(site: Site, action: () => Promise<T>): Promise<T> {
  const kubeconfig: unknown = parse(readFileSync(join(site.dir, 'edge-1.kubeconfig'), 'utf8'));
  const read = (list: string, key: string): string => String(dig(kubeconfig, `${list}s`, 0, list, key));
  const { hostname, port } = new URL(read('cluster', 'server'));
  const request = {
    hostname,
    port,
    path: '/api/v1/namespaces/default',
    ca: atob(read('cluster', 'certificate-authority-data')),
    cert: atob(read('user', 'client-certificate-data')),
    key: atob(read('user', 'client-key-data')),
  };
  const reads: Promise<boolean>[] = [];
  const timer = setInterval(() => reads.push(probe(request)), INTERVAL_MS);
  const result = await action().finally(() => clearInterval(timer));
  const failed = (await Promise.all(reads)).filter((isOk) => !isOk).length;
  site.record(`  the API was unavailable for ${(failed * INTERVAL_MS) / 1000} s: ${failed} of ${reads.length} reads failed`);
  return result;
}
