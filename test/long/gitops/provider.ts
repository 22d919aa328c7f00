import { setTimeout as sleep } from 'node:timers/promises';
import { sha256Hex } from '../../../src/policy/hash.ts';
import { type Api, ApiError } from '../../support/api.ts';
import { ControlPlanes, installControlPlaneCrds } from '../../support/control-planes.ts';
import { capiClusters, configMaps, hostedClusters } from '../../support/kinds.ts';
import { isUpToDate } from '../../support/provider/model.ts';

/** A pod does not start if its policy mentions this user. */
export const DEADLY_USER = 'deadly';

/** Simulates k0smotron for the Clusters that Helm creates in `fleet`. Returns a function that stops it. */
export async function startProvider(api: Api): Promise<() => Promise<void>> {
  await installControlPlaneCrds(api);
  const planes = new ControlPlanes(api, 'fleet');
  const badHashes = new Set<string | undefined>();
  const abort = new AbortController();

  async function reconcile(name: string): Promise<void> {
    if ((await api.find(hostedClusters('fleet', name))) === undefined) await planes.createHosted(name);
    const policy = String((await api.find(configMaps('fleet', `${name}-audit-policy`)))?.data?.policy);
    if (policy.includes(DEADLY_USER)) badHashes.add(sha256Hex(policy).slice(0, 8));
    const { plane } = await planes.step(name, { steps: 5, isBad: (hash) => badHashes.has(hash) });
    // After a revert, the user deletes the broken pod.
    for (const node of plane.nodes)
      if (node.state === 'dead' && !isUpToDate(plane, node)) await planes.deleteNode(name, node.name);
  }

  async function run(): Promise<void> {
    while (!abort.signal.aborted) {
      for (const { metadata } of await api.list(capiClusters('fleet')))
        await reconcile(metadata.name).catch((error: unknown) => {
          // Helm creates and deletes a cluster's objects one by one.
          if (!(error instanceof ApiError) || error.status !== 404) throw error;
        });
      await sleep(1_000);
    }
  }

  const done = run();
  return () => {
    abort.abort();
    return done;
  };
}
