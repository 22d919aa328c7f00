import type { KubeClient } from '../../../src/framework/kube/client.ts';
import type { KubeError } from '../../../src/framework/kube/errors.ts';
import { HttpTransport } from '../../../src/framework/kube/http-transport.ts';
import { CONFIG_MAPS, EVENTS, HELM_RELEASES, type Resource } from '../../../src/api/kinds.ts';
import { systemClock } from '../../../src/framework/runtime/clock.ts';
import { readIdentity } from '../../../src/framework/runtime/object-identity.ts';
import { EventRecorder } from '../../../src/framework/runtime/recorder.ts';
import { type Api, sharedApi, sharedKubeconfig } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import { configMaps, coreEvents, helmReleases } from '../../support/kinds.ts';
import {
  createTestClient,
  withPageSize,
  startReflector,
  stopReflectors,
  withoutWatchList,
  type TestClient,
} from '../../support/kube-client.ts';
import { createNamespace, createServiceAccount, createKubeconfig } from '../../support/namespace.ts';

let api: Api;
let test1: TestClient;
let client: KubeClient;
beforeAll(async () => {
  api = await sharedApi();
  test1 = createTestClient(sharedKubeconfig());
  ({ client } = test1);
});
afterAll(() => {
  test1.close();
  api.close();
});

afterEach(stopReflectors);

function configMap(name: string, value = 'x'): object {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { value } };
}

async function catchError(promise: Promise<unknown>): Promise<KubeError> {
  return (await promise.catch((error: unknown) => error)) as KubeError;
}

describe('a reflector on a real API server', () => {
  const count = 1000;
  let namespace: string;
  beforeAll(async () => {
    namespace = await createNamespace(api, 'reflector');
    const names = Array.from({ length: count }, (_, index) => `cm-${index}`);
    await Promise.all(names.map((name) => client.create(CONFIG_MAPS, { namespace, name }, configMap(name))));
  });

  test.each([
    ['one WatchList stream', true, 'watchList'],
    ['pages of 100', false, 'list'],
  ])(
    'case %#: the reflector reads 1,000 objects using %s, then watches for changes',
    async (_, isWatchList, by) => {
      const before = test1.exchanges.length;
      const whole = client.listWatcher(CONFIG_MAPS, { namespace });
      const { changes, reflector, store, synced, failures } = startReflector({
        listWatcher: isWatchList ? whole : withoutWatchList(withPageSize(100, whole)),
      });
      await reflector.ready;
      expect(store.size).toBe(count);
      expect(synced).toMatchObject([{ items: count, by }]);
      const lists = test1.exchanges.slice(before).filter(({ isStream }) => !isStream);
      expect(lists.length).toBe(isWatchList ? 0 : 10);

      changes.length = 0;
      const key = `${namespace}/by-${by.toLowerCase()}`;
      const name = { namespace, name: `by-${by.toLowerCase()}` };
      const { object } = await client.create(CONFIG_MAPS, name, configMap(name.name));
      await client.mergePatch(CONFIG_MAPS, name, { data: { value: 'y' } });
      await client.delete(CONFIG_MAPS, name);
      await eventually(() => expect(changes.length).toBe(3));
      expect(changes[0]).toBe(`${key}:->${readIdentity(object).resourceVersion}`);
      expect(changes[2]).toMatch(/>-$/);
      expect([store.size, failures.length]).toEqual([count, isWatchList ? 0 : 1]);
    },
  );

  test("the reflector does not treat a watch event caused by the operator's own write as a change", async () => {
    const { changes, reflector, store } = startReflector({
      listWatcher: client.listWatcher(CONFIG_MAPS, { namespace, fieldSelector: 'metadata.name=cm-7' }),
    });
    await reflector.ready;
    changes.length = 0;
    const name = { namespace, name: 'cm-7' };
    const written = await client.apply(CONFIG_MAPS, name, configMap('cm-7', 'mine'), { force: true });
    const { resourceVersion } = readIdentity(written.object);
    store.upsert(readIdentity(written.object));
    expect(changes.length).toBe(1);
    // The test waits for a later write by another writer. By then the watch has also delivered the first write.
    await api.mergePatch(configMaps(namespace, 'cm-7'), { data: { value: 'theirs' } });
    await eventually(() => expect(changes.length).toBe(2));
    expect(changes[1]).toMatch(new RegExp(`^${namespace}/cm-7:${resourceVersion}>`));
    // An apply that changes nothing returns the same version, and the store reports no change.
    await client.apply(CONFIG_MAPS, name, configMap('cm-7', 'mine'), { force: true });
    await eventually(() => expect(changes.length).toBe(3));
    const again = await client.apply(CONFIG_MAPS, name, configMap('cm-7', 'mine'), { force: true });
    expect(store.upsert(readIdentity(again.object))).toBe(false);
  });

  test('the reflector reports a kind that is not served, and a kind that it is forbidden to read', async () => {
    const unknown: Resource = { ...HELM_RELEASES, group: 'nobody.example.com' };
    const missing = startReflector({ listWatcher: client.listWatcher(unknown) });
    await missing.reflector.ready;
    expect(missing.reflector.state).toBe('notServed');

    await createServiceAccount(api, namespace, 'stranger');
    const stranger = createTestClient(await createKubeconfig(api, namespace, 'stranger'));
    const forbidden = startReflector({ listWatcher: stranger.client.listWatcher(CONFIG_MAPS) });
    await eventually(() => expect(forbidden.failures.length).toBeGreaterThan(0));
    expect(forbidden.failures[0]?.error).toMatchObject({ code: 'Forbidden', errorClass: 'permission' });
    expect(forbidden.reflector.state).toBe('starting');
    stranger.close();
  });
});

describe('the client on a real API server', () => {
  let namespace: string;
  beforeAll(async () => {
    namespace = await createNamespace(api, 'client');
  });

  test('an apply with a UID does not create a missing object', async () => {
    const body = {
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata: { name: 'gone', uid: '11111111-1111-4111-8111-111111111111' },
      spec: { values: { audit: { policyRef: { name: 'x' } } } },
    };
    const error = await catchError(client.apply(HELM_RELEASES, { namespace, name: 'gone' }, body));
    expect(error).toMatchObject({ code: 'Conflict', status: 409, conflicts: [], retry: 'backoff' });
    expect(await api.find(helmReleases(namespace, 'gone'))).toBeUndefined();
  });

  test("an unforced apply leaves another manager's fields unchanged, and reports that manager", async () => {
    const name = { namespace, name: 'shared' };
    await api.apply(configMaps(namespace, 'shared'), configMap('shared', 'theirs'), {
      fieldManager: 'rival "x"',
    });
    const error = await catchError(client.apply(CONFIG_MAPS, name, configMap('shared', 'mine')));
    expect(error).toMatchObject({ code: 'Conflict', retry: 'after' });
    expect(error.conflicts).toMatchObject([{ field: '.data.value' }]);
    expect(error.conflicts[0]?.manager).toContain('rival');
    const forced = await client.apply(CONFIG_MAPS, name, configMap('shared', 'mine'), { force: true });
    expect(dig(forced.object, 'data', 'value')).toBe('mine');
    expect((await api.get(configMaps(namespace, 'shared'))).metadata.managedFields).toContainEqual(
      expect.objectContaining({ manager: 'kube-test', operation: 'Apply' }),
    );
  });

  test('each API server rejection maps to its own error code', async () => {
    const name = { namespace, name: 'twice' };
    await client.create(CONFIG_MAPS, name, configMap('twice'));
    const uid = '22222222-2222-4222-8222-222222222222';
    const failing = [{ op: 'test', path: '/data/value', value: 'other' }];
    const cases: [Promise<unknown>, object][] = [
      [client.get(CONFIG_MAPS, { namespace, name: 'missing' }), { code: 'NotFound', errorClass: 'wait' }],
      [client.create(CONFIG_MAPS, name, configMap('twice')), { code: 'AlreadyExists' }],
      [client.delete(CONFIG_MAPS, name, { uid }), { code: 'Conflict' }],
      [client.mergePatch(CONFIG_MAPS, name, { metadata: { resourceVersion: '1' } }), { code: 'Conflict' }],
      [client.mergePatch(CONFIG_MAPS, name, { data: { value: 5 } }), { errorClass: 'terminal' }],
      [client.jsonPatch(CONFIG_MAPS, name, failing), { code: 'Invalid', errorClass: 'terminal' }],
      [
        client.create(CONFIG_MAPS, { namespace, name: 'Bad_Name' }, configMap('Bad_Name')),
        { code: 'Invalid' },
      ],
      [
        client.create(CONFIG_MAPS, { namespace, name: 'huge' }, configMap('huge', 'x'.repeat(4e6))),
        { code: 'TooLarge' },
      ],
    ];
    for (const [promise, expected] of cases) expect(await catchError(promise)).toMatchObject(expected);
    const invalid = await catchError(client.create(CONFIG_MAPS, { namespace, name: 'B' }, configMap('B')));
    expect(invalid.causes).toMatchObject([{ field: 'metadata.name', reason: 'FieldValueInvalid' }]);
    expect(await client.find(CONFIG_MAPS, { namespace, name: 'missing' })).toBeUndefined();
    await expect(client.delete(CONFIG_MAPS, name)).resolves.toMatchObject({ sent: true });
  });

  test('an unknown token results in the error code Unauthorized', async () => {
    const connection = {
      server: new URL(api.server),
      namespace: undefined,
      credentials: () =>
        Promise.resolve({
          headers: { authorization: 'Bearer nobody' },
          tls: { ca: api.ca },
          proxyUrl: undefined,
        }),
    };
    const transport = new HttpTransport({
      connection,
      clock: systemClock,
      random: Math.random,
      userAgent: 'test',
    });
    const error = await catchError(transport.request({ method: 'GET', path: '/api/v1/namespaces' }));
    expect(error).toMatchObject({ code: 'Unauthorized', status: 401 });
    transport.close();
  });
});

describe('the event recorder on a real API server', () => {
  test('three identical events are aggregated into one Event with count 3', async () => {
    const namespace = await createNamespace(api, 'recorder');
    const object = await api.create(configMaps(namespace), configMap('subject'));
    const errors: unknown[] = [];
    const recorder = new EventRecorder({
      writer: {
        create: async (space, event, signal) => {
          await client.create(EVENTS, { namespace: space, name: event.metadata.name }, event, { signal });
        },
        update: async (space, name, patch, signal) => {
          await client.mergePatch(EVENTS, { namespace: space, name }, patch, { signal });
        },
      },
      clock: systemClock,
      random: Math.random,
      component: 'kube-test',
      instance: 'test-1',
      onError: (error) => errors.push(error),
    });
    const stop = new AbortController();
    const running = recorder.run(stop.signal);
    const regarding = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      namespace,
      name: 'subject',
      uid: object.metadata.uid,
    };
    recorder.event(regarding, 'Warning', 'Tampered', 'put back');
    await eventually(async () => expect((await api.list(coreEvents(namespace))).length).toBe(1));
    recorder.event(regarding, 'Warning', 'Tampered', 'put back');
    recorder.event(regarding, 'Warning', 'Tampered', 'put back');
    stop.abort();
    await running;
    const events = await api.list(coreEvents(namespace), {
      fieldSelector: `involvedObject.uid=${object.metadata.uid}`,
    });
    expect(events).toMatchObject([
      {
        count: 3,
        type: 'Warning',
        reason: 'Tampered',
        message: 'put back',
        source: { component: 'kube-test' },
      },
    ]);
    expect(errors).toEqual([]);
  });
});
