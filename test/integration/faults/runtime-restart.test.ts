import { setTimeout as sleep } from 'node:timers/promises';

import type { ListWatcher } from '../../../src/framework/runtime/list-watcher.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { eventually } from '../../support/eventually.ts';
import { CONFIG_MAPS } from '../../../src/api/kinds.ts';
import {
  createTestClient,
  withPageSize,
  startReflector,
  stopReflectors,
  type TestClient,
} from '../../support/kube-client.ts';
import { createScaledClock } from '../../support/scaled-clock.ts';

const compactionMs = 1000;
const extraArgs = [`--etcd-compaction-interval=${compactionMs / 1000}s`];

/** Uses a separate API server, because the tests stop and start it. */
describe('a reflector whose API server goes away', () => {
  let controlPlane: ControlPlane;
  let one: TestClient;
  beforeAll(async () => {
    controlPlane = await startControlPlane({ extraArgs });
    one = createTestClient(controlPlane.kubeconfig);
  });
  afterEach(stopReflectors);
  afterAll(async () => {
    one.close();
    await controlPlane.stop();
  });

  const namespace = 'default';
  const create = (name: string): Promise<unknown> =>
    one.client.create(CONFIG_MAPS, { namespace, name }, { metadata: { name } });

  test('the reflector resumes after an API server restart, and picks up changes that etcd has already compacted', async () => {
    for (const name of ['stays', 'goes']) await create(name);
    const real = one.client.listWatcher(CONFIG_MAPS, { namespace });
    let isCutOff = false;
    const cutOff = new AbortController();
    const listWatcher: ListWatcher = {
      list: (request) => real.list(request),
      watch: (request) => {
        if (isCutOff) return Promise.reject(new Error('cut off'));
        const signal = cutOff.signal.aborted
          ? request.signal
          : AbortSignal.any([request.signal, cutOff.signal]);
        return real.watch({ ...request, signal });
      },
    };
    const { changes, failures, reflector, store, synced } = startReflector({
      listWatcher,
      // The back-off after the crash takes a tenth of its usual time.
      clock: createScaledClock(10),
    });
    await reflector.ready;
    const names = (): string[] =>
      store
        .keys()
        .map((key) => key.split('/')[1]!)
        .sort();
    expect(names()).toEqual(expect.arrayContaining(['goes', 'stays']));

    // During a crash, connections break, and new ones are refused until the API server is back.
    await controlPlane.stopApiserver('SIGKILL');
    await eventually(() => expect(failures.length).toBeGreaterThan(1));
    expect(failures.every(({ error }) => (error as { code?: string }).code === 'Network')).toBe(true);
    await controlPlane.restartApiserver();
    await create('after-the-crash');
    await eventually(() => expect(names()).toContain('after-the-crash'));

    // The reflector misses these changes. By the time it reconnects, the API server has compacted them.
    isCutOff = true;
    cutOff.abort();
    changes.length = 0;
    failures.length = 0;
    synced.length = 0;
    await one.client.delete(CONFIG_MAPS, { namespace, name: 'goes' });
    for (let count = 0; count < 5; count += 1) {
      await create(`meanwhile-${count}`);
      await sleep(compactionMs);
    }
    await controlPlane.stopApiserver('SIGKILL');
    await controlPlane.restartApiserver();
    isCutOff = false;
    await eventually(() => expect(synced.length).toBe(1));
    expect(failures.at(-1)).toMatchObject({ error: { code: 'Gone', status: 410 }, phase: 'watch' });
    expect(names()).not.toContain('goes');
    expect(names()).toContain('meanwhile-4');
    expect(changes.filter((change) => change.startsWith(`${namespace}/goes:`))).toHaveLength(1);
    expect(changes.filter((change) => change.startsWith(`${namespace}/stays:`))).toHaveLength(0);
  });

  test('the reflector falls back to lists when WatchList is disabled', async () => {
    // Kubernetes 1.38 locks this feature gate.
    const extraArgs = ['--emulated-version=1.37', '--feature-gates=WatchList=false'];
    await controlPlane.restartApiserver({ extraArgs });
    const { failures, reflector, store, synced } = startReflector({
      listWatcher: withPageSize(3, one.client.listWatcher(CONFIG_MAPS, { namespace })),
    });
    await reflector.ready;
    expect(synced).toMatchObject([{ by: 'list' }]);
    expect(failures).toMatchObject([{ phase: 'watchList', retryInMs: 0 }]);
    const size = store.size;
    await create('one-more');
    await eventually(() => expect(store.size).toBe(size + 1));
  });
});
