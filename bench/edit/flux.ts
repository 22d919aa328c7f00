import type { Api, KubeObject } from '../../test/support/api.ts';
import { computeNextStatus, type Outcome } from '../../test/support/flux-status.ts';
import { dig } from '../../test/support/json.ts';
import { helmReleases } from '../../test/support/kinds.ts';
import { asObject } from '../../test/support/kube-object.ts';
import type { Connection } from '../floor/bare-client.ts';
import { type Watch, watchCollection } from '../measure/watch.ts';

/**
 * Simulates helm-controller for each new generation of a HelmRelease, without delay. The tests' stand-in lists all HelmReleases on every
 * poll, which is too slow for a large fleet.
 * @param onRelease is called for every state of every HelmRelease, in the API server's order
 */
export async function startFlux(
  api: Api,
  connection: Connection,
  namespace: string,
  onRelease: (release: KubeObject) => void,
): Promise<Watch> {
  const generations = new Map<string, number | undefined>();
  let fail: (error: unknown) => void = () => undefined;
  const writeFailed = new Promise<never>((_, reject) => (fail = reject));
  const watch = await watchCollection(connection, helmReleases(namespace), ({ object }) => {
    const release = asObject(object);
    const { name, generation } = release.metadata;
    onRelease(release);
    if (generations.get(name) === generation) return;
    generations.set(name, generation);
    reconcile(api, release).catch(fail);
  });
  const failed = Promise.race([watch.failed, writeFailed]);
  // Callers await this promise only while they wait for the fleet.
  failed.catch(() => undefined);
  return { failed, close: () => watch.close() };
}

/** Reports the start and the success of an upgrade. Installs are not measured, so only their success is reported. */
async function reconcile(api: Api, release: KubeObject): Promise<void> {
  const { namespace = '', name } = release.metadata;
  const report = (current: KubeObject, outcome: Outcome): Promise<KubeObject> =>
    api.patchStatus(helmReleases(namespace, name), computeNextStatus(current, outcome, new Date()), {
      fieldManager: 'helm-controller',
    });
  const isInstalled = dig(release, 'status', 'history') !== undefined;
  await report(isInstalled ? await report(release, 'progressing') : release, 'succeeded');
}
