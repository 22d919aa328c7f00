import { KubeClient, type WriteRequest } from '../../../../src/framework/kube/client.ts';
import { errorFromStatus } from '../../../../src/framework/kube/errors.ts';
import type { Resource } from '../../../../src/api/kinds.ts';
import type { KubeRequest, KubeStreamRequest, Transport } from '../../../../src/framework/kube/transport.ts';

const widgets: Resource = {
  group: 'example.com',
  version: 'v1',
  plural: 'widgets',
  kind: 'Widget',
  namespaced: true,
};
const name = { namespace: 'n', name: 'w' };
const path = '/apis/example.com/v1/namespaces/n/widgets/w';

/** Records each request and responds with `answer`. */
class RecordingTransport implements Transport {
  readonly requests: KubeRequest[] = [];
  readonly streams: KubeStreamRequest[] = [];
  answer: () => unknown = () => ({ answered: true });
  lines: string[] = [];

  async request(request: KubeRequest) {
    this.requests.push(request);
    await Promise.resolve();
    return { status: 200, headers: {}, body: this.answer() };
  }

  async stream(request: KubeStreamRequest): Promise<void> {
    this.streams.push(request);
    await Promise.resolve();
    request.onOpen?.();
    for (const line of this.lines) {
      request.onBytes?.(line.length);
      request.onLine(line);
    }
  }

  close(): void {
    // There are no connections to close.
  }
}

function setup(dryRun?: 'client') {
  const transport = new RecordingTransport();
  const writes: WriteRequest[] = [];
  const client = new KubeClient({
    transport,
    fieldManager: 'tester',
    dryRun,
    onWrite: (write) => writes.push(write),
  });
  return { client, transport, writes };
}

describe('KubeClient', () => {
  test('each client verb sends the expected method, path, query, content type and body', async () => {
    const { client, transport } = setup();
    await client.get(widgets, name);
    await client.create(widgets, name, { spec: 1 });
    await client.mergePatch(widgets, name, { spec: 2 });
    await client.jsonPatch(widgets, name, [{ op: 'test' }]);
    await client.apply(widgets, name, { spec: 3 });
    await client.apply(widgets, name, { spec: 4 }, { force: true });
    await client.applyStatus(widgets, name, { status: 5 });
    await client.patchStatus(widgets, name, { status: 6 });
    await client.delete(widgets, name, { uid: 'u' });
    const summary = transport.requests.map(({ method, path: target, query, contentType, body }) => [
      method,
      target,
      query,
      contentType,
      body,
    ]);
    const manager = { fieldManager: 'tester' };
    expect(JSON.parse(JSON.stringify(summary))).toEqual([
      ['GET', path, null, null, null],
      ['POST', path.slice(0, -2), manager, null, { spec: 1 }],
      ['PATCH', path, manager, 'application/merge-patch+json', { spec: 2 }],
      ['PATCH', path, manager, 'application/json-patch+json', [{ op: 'test' }]],
      ['PATCH', path, manager, 'application/apply-patch+yaml', { spec: 3 }],
      ['PATCH', path, { ...manager, force: true }, 'application/apply-patch+yaml', { spec: 4 }],
      ['PATCH', `${path}/status`, manager, 'application/apply-patch+yaml', { status: 5 }],
      ['PATCH', `${path}/status`, manager, 'application/merge-patch+json', { status: 6 }],
      ['DELETE', path, {}, null, { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid: 'u' } }],
    ]);
  });

  test('a write returns the object from the response', async () => {
    const { client } = setup();
    expect(await client.apply(widgets, name, {})).toEqual({ sent: true, object: { answered: true } });
  });

  test('in a client-side dry run, reads are sent to the server and writes are only reported', async () => {
    const { client, transport, writes } = setup('client');
    await client.get(widgets, name);
    expect(await client.apply(widgets, name, { spec: 1 }, { subresource: 'status' })).toEqual({
      sent: false,
      object: undefined,
    });
    await client.delete(widgets, name);
    expect(transport.requests.map(({ method }) => method)).toEqual(['GET']);
    expect(writes.map(({ body, verb, subresource }) => [verb, subresource, body])).toEqual([
      ['apply', 'status', { spec: 1 }],
      ['delete', undefined, { apiVersion: 'v1', kind: 'DeleteOptions' }],
    ]);
  });

  test('find returns undefined for a missing object, and rethrows any other error', async () => {
    const { client, transport } = setup();
    const rejectWith = (status: number) => () => {
      throw errorFromStatus(status, undefined);
    };
    transport.answer = rejectWith(404);
    expect(await client.find(widgets, name)).toBeUndefined();
    transport.answer = rejectWith(403);
    await expect(client.find(widgets, name)).rejects.toMatchObject({ code: 'Forbidden' });
  });

  test('the client passes the signal, timeout and priority to the transport', async () => {
    const { client, transport } = setup();
    const { signal } = new AbortController();
    await client.create(widgets, name, {}, { signal, timeoutMs: 5, lowPriority: true });
    expect(transport.requests[0]).toMatchObject({ signal, timeoutMs: 5, lowPriority: true });
  });
});

describe('listWatcher', () => {
  const scope = { namespace: 'n', labelSelector: 'a=b' };

  test('listWatcher requests pages with transport retries disabled', async () => {
    const { client, transport } = setup();
    transport.answer = () => ({ metadata: { resourceVersion: '7', continue: 'next' }, items: [1] });
    const { signal } = new AbortController();
    const page = await client.listWatcher(widgets, scope).list({ limit: 5, continueToken: 'c', signal });
    expect(page).toEqual({ items: [1], resourceVersion: '7', continueToken: 'next' });
    expect(transport.requests[0]).toMatchObject({
      path: path.slice(0, -2),
      query: { labelSelector: 'a=b', limit: 5, continue: 'c' },
      isRetried: false,
    });
    transport.answer = () => ({ metadata: { resourceVersion: '8', continue: '' }, items: null });
    expect(await client.listWatcher(widgets).list({ limit: 5, continueToken: undefined, signal })).toEqual({
      items: [],
      resourceVersion: '8',
      continueToken: undefined,
    });
  });

  test('listWatcher rejects a response that is not a list', async () => {
    const { client, transport } = setup();
    for (const body of [
      undefined,
      [],
      {},
      { metadata: {} },
      { metadata: { resourceVersion: '1' }, items: {} },
    ]) {
      transport.answer = () => body;
      const listing = client.listWatcher(widgets).list({
        limit: 5,
        continueToken: undefined,
        signal: new AbortController().signal,
      });
      await expect(listing).rejects.toMatchObject({ code: 'InvalidResponse' });
    }
  });

  function watch(lines: string[], sendInitialEvents: boolean) {
    const { client, transport } = setup();
    transport.lines = lines;
    const events: unknown[] = [];
    const done = client.listWatcher(widgets, scope).watch({
      resourceVersion: sendInitialEvents ? undefined : '7',
      sendInitialEvents,
      timeoutSeconds: 300,
      signal: new AbortController().signal,
      onOpen: () => events.push('open'),
      onBytes: () => undefined,
      onEvent: (type, object) => events.push([type, object]),
    });
    return { done, events, transport };
  }

  test('listWatcher starts a watch or WatchList, and forwards its events', async () => {
    const { done, events, transport } = watch(
      ['{"type":"ADDED","object":{"a":1}}', '{"type":"BOOKMARK","object":{}}'],
      false,
    );
    await done;
    expect(events).toEqual(['open', ['ADDED', { a: 1 }], ['BOOKMARK', {}]]);
    const common = { labelSelector: 'a=b', watch: true, allowWatchBookmarks: true, timeoutSeconds: 300 };
    expect(transport.streams[0]?.query).toMatchObject({ ...common, resourceVersion: '7' });
    expect(transport.streams[0]?.query).not.toHaveProperty('sendInitialEvents');
    const initial = watch([], true);
    await initial.done;
    expect(initial.transport.streams[0]?.query).toMatchObject({
      ...common,
      sendInitialEvents: true,
      resourceVersionMatch: 'NotOlderThan',
      resourceVersion: undefined,
    });
  });

  test.each([
    [
      '{"type":"ERROR","object":{"kind":"Status","code":410,"reason":"Expired","message":"too old"}}',
      { code: 'Gone', status: 410 },
    ],
    [
      '{"kind":"Status","code":500,"reason":"InternalError","message":"oh"}',
      { code: 'ServerError', status: 500 },
    ],
    ['{"type":"ERROR","object":{"kind":"Status","message":"no code"}}', { status: 500 }],
    ['{"type":5}', { code: 'InvalidResponse' }],
    ['null', { code: 'InvalidResponse' }],
    ['{"type":"ADDED"', { code: 'InvalidResponse' }],
  ])('listWatcher fails the watch on %s', async (line, expected) => {
    await expect(watch([line], false).done).rejects.toMatchObject(expected);
  });
});

test.each(['create', 'apply', 'mergePatch', 'jsonPatch'] as const)(
  '%s sends a server-side dry run, which is not a write',
  async (verb) => {
    const { client, transport, writes } = setup();
    await client[verb](widgets, name, [], { serverDryRun: true });
    expect([transport.requests[0]?.query?.dryRun, writes]).toEqual(['All', []]);
  },
);
