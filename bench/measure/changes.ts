import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from '../../test/support/api.ts';
import { clusterDeployments, helmReleases } from '../../test/support/kinds.ts';
import { dig } from '../../test/support/json.ts';
import { type BenchCluster, type Fleet, pickOtherPolicy } from '../fleet/fleet.ts';
import type { Connection } from '../floor/bare-client.ts';
import { watchCollection } from './watch.ts';

const TIMEOUT_MS = 30_000;
/** The pause between two changes, so that the condition and the Event of the first do not slow down the second. */
const PAUSE_MS = 100;

/**
 * Changes the clusters' references one at a time, waiting for a watch to show each new hash in the HelmRelease. Also updates the policies
 * in `fleet`.
 * @returns the milliseconds from sending the change to seeing the hash, one entry per cluster
 */
export async function timeChanges(
  api: Api,
  connection: Connection,
  fleet: Fleet,
  clusters: readonly BenchCluster[],
  signal: AbortSignal,
): Promise<number[]> {
  const { namespace } = fleet;
  let onHashChange: (name: unknown, hash: unknown) => void = () => undefined;
  const watch = await watchCollection(connection, helmReleases(namespace), ({ object }) => {
    onHashChange(
      dig(object, 'metadata', 'name'),
      dig(object, 'spec', 'values', 'audit', 'policyRef', 'hash'),
    );
  });
  const times: number[] = [];
  try {
    for (const cluster of clusters) {
      signal.throwIfAborted();
      const policy = pickOtherPolicy(fleet, cluster);
      const patched = new Promise<number>((resolve) => {
        onHashChange = (name, hash) => {
          if (name === cluster.name && hash === policy.hash) resolve(performance.now());
        };
      });
      const start = performance.now();
      const sent = api.mergePatch(clusterDeployments(namespace, cluster.name), {
        spec: { auditPolicy: policy.name },
      });
      const [end] = await Promise.all([
        Promise.race([patched, watch.failed, failAfterTimeout(cluster)]),
        sent,
      ]);
      times.push(end - start);
      cluster.policy = policy;
      await sleep(PAUSE_MS);
    }
  } finally {
    watch.close();
  }
  return times;
}

async function failAfterTimeout({ name }: BenchCluster): Promise<never> {
  await sleep(TIMEOUT_MS, undefined, { ref: false });
  throw new Error(`${name}: its HelmRelease has not got the new hash after ${TIMEOUT_MS / 1000} s`);
}
