import { ANNOTATION_CONTENT, ANNOTATION_INJECTED } from '../../src/api/names.ts';
import type { Api, KubeObject } from '../../test/support/api.ts';
import { computeNextStatus, type Outcome } from '../../test/support/flux-status.ts';
import { dig } from '../../test/support/json.ts';
import { helmReleases } from '../../test/support/kinds.ts';
import { asObject } from '../../test/support/kube-object.ts';
import type { BenchPolicy } from '../fleet/policies.ts';
import { IN_FLIGHT } from '../in-flight.ts';
import { type Watch, watchCollection } from '../measure/watch.ts';
import type { Bench } from '../phases/context.ts';
import type { Provider } from './provider.ts';
import type { RolloutTrace } from './rollout-trace.ts';

/**
 * Simulates Flux and Cluster API for each new policy of a cluster, without delay. The tests' stand-ins list all
 * objects on every poll, which is too slow for a large fleet.
 */
export async function startControllers(
  { api, connection }: Bench,
  targets: string,
  provider: Provider,
  rollouts: readonly { policy: BenchPolicy; trace: RolloutTrace }[],
): Promise<Watch> {
  const applied = new Map<string, BenchPolicy>();
  const { promise: writeFailed, reject } = Promise.withResolvers<never>();
  // A first delivery reaches all clusters together. Real controllers have a fixed number of workers too.
  const workers = Array.from({ length: IN_FLIGHT }, () => Promise.resolve());
  const watch = await watchCollection(connection, targets, ({ object }) => {
    const target = asObject(object);
    const { annotations, name } = target.metadata;
    const hash = dig(target, 'spec', 'values', 'audit', 'policyRef', 'hash');
    const found = rollouts.find(
      ({ policy }) =>
        policy.hash === hash ||
        policy.yaml === annotations?.[ANNOTATION_CONTENT] ||
        annotations?.[ANNOTATION_INJECTED]?.startsWith(policy.hash),
    );
    if (found === undefined || applied.get(name) === found.policy) return;
    const { policy, trace } = found;
    applied.set(name, policy);
    trace.start(name);
    const rollOut = () => provider.rollOut(target, policy, () => trace.finish(name));
    workers.push(
      workers
        .shift()!
        .then(() => (hash ? upgradeRelease(api, target, rollOut) : rollOut()))
        .catch(reject),
    );
  });
  const failed = Promise.race([watch.failed, writeFailed]);
  // Callers await this promise only while they wait for the fleet.
  failed.catch(() => undefined);
  return { failed, close: () => watch.close() };
}

/** Reports the start and the success of an upgrade. Installs are not measured, so only their success is reported. */
async function upgradeRelease(api: Api, release: KubeObject, rollOut: () => Promise<void>): Promise<void> {
  const { namespace = '', name } = release.metadata;
  const report = (current: KubeObject, outcome: Outcome): Promise<KubeObject> =>
    api.patchStatus(helmReleases(namespace, name), computeNextStatus(current, outcome, new Date()), {
      fieldManager: 'helm-controller',
    });
  const isInstalled = dig(release, 'status', 'history') !== undefined;
  const started = isInstalled ? await report(release, 'progressing') : release;
  await rollOut();
  await report(started, 'succeeded');
}
