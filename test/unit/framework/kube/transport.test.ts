import type { ServerResponse } from 'node:http';

import { KubeClient } from '../../../../src/framework/kube/client.ts';
import {
  type ExchangeInfo,
  HttpTransport,
  type HttpTransportOptions,
} from '../../../../src/framework/kube/http-transport.ts';
import type { KubeRequest } from '../../../../src/framework/kube/transport.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import {
  type Handler,
  type Received,
  sendJson,
  sendStatus,
  startServer,
  type TestServer,
} from '../../../support/http-server.ts';
import { createSleeplessClock, TestConnection } from '../../../support/test-connection.ts';

const get: KubeRequest = { method: 'GET', path: '/api/v1/things' };
const post: KubeRequest = { method: 'POST', path: '/api/v1/things', body: { a: 1 } };
const apply: KubeRequest = {
  method: 'PATCH',
  path: '/api/v1/things/t',
  contentType: 'application/apply-patch+yaml',
  body: { a: 1 },
};
const jsonPatch: KubeRequest = { ...apply, contentType: 'application/json-patch+json', body: [] };

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function start(handler: Handler, options: Partial<HttpTransportOptions> = {}, path = '') {
  const server = await startServer(handler);
  const clock = createSleeplessClock();
  const connection = new TestConnection(new URL(path, server.url));
  const infos: ExchangeInfo[] = [];
  const transport = new HttpTransport({
    connection,
    clock,
    random: () => 0,
    userAgent: 'test/1',
    onExchange: (info) => infos.push(info),
    ...options,
  });
  cleanups.push(
    () => server.close(),
    () => transport.close(),
  );
  return { server, clock, connection, infos, transport };
}

const ok: Handler = (_, response) => sendJson(response, 200, { ok: true });

/** Returns a handler that uses the given handlers in order, and then repeats the last one. */
function inSequence(...answers: readonly Handler[]): Handler {
  let turn = 0;
  return (request, response) => {
    const answer = answers[Math.min(turn, answers.length - 1)]!;
    turn += 1;
    answer(request, response);
  };
}

describe('a request', () => {
  test('a request is sent with the method, URL, headers and body that the API expects', async () => {
    const { connection, infos, server, transport } = await start(ok, {}, '/k8s/clusters/c1/');
    connection.current = { ...connection.current, headers: { authorization: 'Bearer t' } };
    const response = await transport.request({
      ...apply,
      query: { fieldManager: 'me & you', force: true, limit: 5, gone: undefined },
      body: { text: 'é🛡' },
    });
    expect([response.status, response.body]).toEqual([200, { ok: true }]);
    const [request] = server.received;
    expect(request).toMatchObject({
      method: 'PATCH',
      url: '/k8s/clusters/c1/api/v1/things/t?fieldManager=me+%26+you&force=true&limit=5',
      body: '{"text":"é🛡"}',
    });
    expect(request?.headers).toMatchObject({
      accept: 'application/json',
      authorization: 'Bearer t',
      'content-type': 'application/apply-patch+yaml',
      'content-length': '17',
      'user-agent': 'test/1',
    });
    expect(request?.headers).not.toHaveProperty('accept-encoding');
    expect(infos).toMatchObject([
      { method: 'PATCH', path: '/api/v1/things/t', status: 200, error: undefined, isStream: false },
    ]);
  });

  test('the transport handles chunked, empty and non-JSON responses', async () => {
    const { transport } = await start(
      inSequence(
        (_, response) => {
          const bytes = Buffer.from(JSON.stringify({ text: 'é🛡' }));
          response.writeHead(200, { 'content-type': 'application/json' });
          for (const byte of bytes) response.write(Buffer.from([byte]));
          response.end();
        },
        (_, response) => response.writeHead(204).end(),
        (_, response) => response.writeHead(200, { 'content-type': 'text/plain' }).end('ok'),
        (_, response) => response.writeHead(200, { 'content-type': 'application/json' }).end('{"half'),
      ),
    );
    expect((await transport.request(get)).body).toEqual({ text: 'é🛡' });
    expect((await transport.request(get)).body).toBeUndefined();
    expect((await transport.request(get)).body).toBe('ok');
    await expect(transport.request(get)).rejects.toMatchObject({ code: 'InvalidResponse' });
  });

  test('the transport reuses one connection for sequential requests, and caps the connections for parallel requests', async () => {
    const { server, transport } = await start(
      (_, response) => setTimeout(() => sendJson(response, 200, {}), 2),
      {
        maxInFlight: 8,
      },
    );
    for (let count = 0; count < 30; count += 1) await transport.request(get);
    expect(server.connections).toBe(1);
    await Promise.all(Array.from({ length: 200 }, () => transport.request(post)));
    expect(server.connections).toBe(8);
    expect(server.received.length).toBe(230);
  });

  test('requests are queued at the concurrency limit, with low-priority requests last', async () => {
    const { server, transport } = await start(
      (_, response) => setTimeout(() => sendJson(response, 200, {}), 5),
      {
        maxInFlight: 1,
      },
    );
    const send = (name: string, lowPriority = false) =>
      transport.request({ ...get, path: `/${name}`, lowPriority });
    await Promise.all([send('1'), send('low', true), send('2'), send('3')]);
    expect(server.received.map(({ url }) => url)).toEqual(['/1', '/2', '/3', '/low']);
  });
});

describe('a failed request', () => {
  test("a rejected request throws an error with the server's message", async () => {
    const { infos, transport } = await start((_, response) => sendStatus(response, 422, 'Invalid'));
    await expect(transport.request(post)).rejects.toMatchObject({
      code: 'Invalid',
      status: 422,
      reason: 'Invalid',
      message: 'this is Invalid',
    });
    expect(infos).toMatchObject([{ status: 422, error: { code: 'Invalid' } }]);
  });

  test("a proxy's HTML error page is not included in the message", async () => {
    const { transport } = await start((_, response) =>
      response.writeHead(502).end('<html>'.repeat(1_000_000)),
    );
    await expect(transport.request(post)).rejects.toMatchObject({
      code: 'ServerError',
      message: 'API server: answered with status 502',
    });
  });

  test('a request times out if the response never arrives or never finishes', async () => {
    const clock = new FakeClock();
    const advanceClock = () => void clock.advance(60);
    const { server, transport } = await start(
      inSequence(advanceClock, (_, response) =>
        response.writeHead(200, { 'content-type': 'application/json' }).write('{', advanceClock),
      ),
      { clock },
    );
    for (let count = 0; count < 2; count += 1) {
      await expect(transport.request({ ...get, timeoutMs: 60 })).rejects.toMatchObject({
        code: 'Timeout',
        message: expect.stringMatching(/^API server 127\.0\.0\.1:\d+: no answer within 60 ms$/) as string,
        retry: 'backoff',
      });
    }
    expect(server.received.length).toBe(2);
  });

  test('a request can be aborted before it is sent, while it is queued, or while it is in flight', async () => {
    const { server, transport } = await start(() => undefined, { maxInFlight: 1 });
    await expect(transport.request({ ...get, signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: 'Aborted',
    });
    const abort = new AbortController();
    const underWay = transport.request({ ...get, signal: abort.signal });
    const waiting = transport.request({ ...get, signal: abort.signal });
    while (server.received.length === 0) await new Promise((resolve) => setImmediate(resolve));
    abort.abort(new Error('enough'));
    for (const request of [underWay, waiting]) {
      await expect(request).rejects.toMatchObject({
        code: 'Aborted',
        message: 'aborted: enough',
        errorClass: 'aborted',
      });
    }
    expect(server.received.length).toBe(1);
  });

  test('a connection error names the server that could not be reached', async () => {
    const { server, transport } = await start(ok);
    await server.close();
    const { port } = server.url;
    await expect(transport.request(post)).rejects.toMatchObject({
      code: 'Network',
      message: expect.stringContaining(`API server 127.0.0.1:${port}: not reachable`) as string,
    });
  });

  test('closing the transport fails in-flight requests', async () => {
    const { transport, server } = await start(() => undefined);
    const underWay = transport.request(post);
    while (server.received.length === 0) await new Promise((resolve) => setImmediate(resolve));
    transport.close();
    await expect(underWay).rejects.toMatchObject({ code: 'Network' });
  });
});

describe('retries', () => {
  const rejectWith =
    (code: number, headers: Record<string, string> = {}): Handler =>
    (_, response) =>
      sendStatus(response, code, code === 429 ? 'TooManyRequests' : 'ServiceUnavailable', headers);

  test.each([
    ['GET', get],
    ['POST', post],
    ['JSON patch', jsonPatch],
  ])('a %s that receives a 429 is retried after a delay', async (_, request) => {
    const { clock, server, transport } = await start(
      inSequence(rejectWith(429, { 'retry-after': '3' }), rejectWith(429), ok),
    );
    await transport.request(request);
    expect([server.received.length, clock.slept]).toEqual([3, [3000, 2000]]);
  });

  test('the Retry-After header can be a date', async () => {
    const date = new Date(createSleeplessClock().now() + 5000).toUTCString();
    const { clock, transport } = await start(inSequence(rejectWith(429, { 'retry-after': date }), ok));
    await transport.request(get);
    expect(clock.slept).toEqual([5000]);
  });

  test('the transport gives up after the fourth 429, or if Retry-After is too long', async () => {
    const { server, transport } = await start(rejectWith(429, { 'retry-after': '2' }));
    await expect(transport.request(get)).rejects.toMatchObject({
      code: 'TooManyRequests',
      retryAfterMs: 2000,
    });
    expect(server.received.length).toBe(4);
    const long = await start(rejectWith(429, { 'retry-after': '60' }));
    await expect(long.transport.request(get)).rejects.toMatchObject({
      retryAfterMs: 60_000,
      retry: 'backoff',
    });
    expect([long.server.received.length, long.clock.slept]).toEqual([1, []]);
  });

  test('a request that is waiting to retry after a 429 does not block other requests', async () => {
    let refused = 0;
    const { transport } = await start(
      ({ url }, response) => {
        if (url === '/busy' && (refused += 1) === 1) rejectWith(429)({} as Received, response);
        else sendJson(response, 200, url);
      },
      { maxInFlight: 1 },
    );
    const ended: string[] = [];
    const send = async (path: string): Promise<void> => {
      await transport.request({ ...get, path });
      ended.push(path);
    };
    await Promise.all([send('/busy'), send('/other')]);
    expect(ended).toEqual(['/other', '/busy']);
  });

  test.each([
    ['GET', get, 2],
    ['apply', apply, 2],
    ['POST', post, 1],
    ['JSON patch', jsonPatch, 1],
  ])(
    'a 503 with Retry-After is retried for a GET or apply, not for a POST or JSON patch: %s',
    async (_, request, times) => {
      const { server, transport } = await start(inSequence(rejectWith(503, { 'retry-after': '1' }), ok));
      const answer = await transport.request(request).catch((error: unknown) => error);
      expect(answer).toMatchObject(times === 2 ? { status: 200 } : { status: 503, retryAfterMs: 1000 });
      expect(server.received.length).toBe(times);
    },
  );

  test('the transport does not retry a 500, or a 503 without Retry-After', async () => {
    for (const code of [500, 503]) {
      const { server, transport } = await start(rejectWith(code));
      await expect(transport.request(get)).rejects.toMatchObject({ status: code });
      expect(server.received.length).toBe(1);
    }
  });

  const hangUp: Handler = ({ socket }) => socket.destroy();

  test.each([
    ['GET', get, 2],
    ['apply', apply, 1],
    ['POST', post, 1],
  ])('only a GET is retried when a new connection breaks: %s', async (_, request, times) => {
    const { server, transport } = await start(hangUp);
    await expect(transport.request(request)).rejects.toMatchObject({ code: 'Network' });
    expect(server.received.length).toBe(times);
  });

  test.each([
    ['GET', get, 3],
    ['apply', apply, 3],
    ['POST', post, 2],
    ['JSON patch', jsonPatch, 2],
  ])('only a GET or apply is retried on a stale keep-alive connection: %s', async (_, request, times) => {
    const { server, transport } = await start(inSequence(ok, hangUp, ok));
    await transport.request(get);
    const second = await transport.request(request).catch((error: unknown) => error);
    expect(second).toMatchObject(times === 3 ? { status: 200 } : { code: 'Network' });
    expect([server.received.length, server.connections]).toEqual([times, times - 1]);
  });

  test('a request is not retried if a new connection breaks during the response', async () => {
    const sendPartialBody = (_: Received, response: ServerResponse): void => {
      response.writeHead(200, { 'content-type': 'application/json', 'content-length': '100' });
      response.write('{');
      setTimeout(() => response.destroy(), 10);
    };
    const { server, transport } = await start(sendPartialBody);
    await expect(transport.request(apply)).rejects.toMatchObject({
      code: 'Network',
      message: expect.stringContaining('connection lost') as string,
    });
    expect(server.received.length).toBe(1);
  });

  test('a request is not retried if a keep-alive connection breaks during the response', async () => {
    const sendPartialBody: Handler = (_, response) => {
      response.writeHead(200, { 'content-type': 'application/json', 'content-length': '100' });
      response.write('{');
      setTimeout(() => response.destroy(), 10);
    };
    const { server, transport } = await start(inSequence(ok, sendPartialBody, ok));
    await transport.request(get);
    await expect(transport.request(apply)).rejects.toMatchObject({ code: 'Network' });
    expect(server.received.length).toBe(2);
  });

  test('a request is not retried if the caller has disabled retries', async () => {
    const { server, transport } = await start(rejectWith(429));
    await expect(transport.request({ ...get, isRetried: false })).rejects.toMatchObject({ status: 429 });
    expect(server.received.length).toBe(1);
  });
});

describe('credentials', () => {
  const token = (connection: TestConnection, value: string): void => {
    connection.current = { ...connection.current, headers: { authorization: `Bearer ${value}` } };
  };
  const accept =
    (good: string): Handler =>
    ({ headers }, response) => {
      if (headers.authorization === `Bearer ${good}`) sendJson(response, 200, {});
      else sendStatus(response, 401, 'Unauthorized');
    };

  test('credentials are reloaded after ten seconds, not on every request', async () => {
    const { clock, connection, server, transport } = await start(ok);
    token(connection, 'one');
    await Promise.all(Array.from({ length: 20 }, () => transport.request(get)));
    token(connection, 'two');
    await transport.request(get);
    expect(connection.asked).toEqual([false]);
    clock.skewMs = 10_001;
    await transport.request(get);
    expect(connection.asked).toEqual([false, false]);
    expect(server.received.map(({ headers }) => headers.authorization).slice(-2)).toEqual([
      'Bearer one',
      'Bearer two',
    ]);
    expect(server.connections).toBeLessThanOrEqual(20);
  });

  test('rejected credentials are refreshed only once, and every affected request is retried', async () => {
    const { connection, server, transport } = await start(accept('new'));
    token(connection, 'old');
    connection.onRefused = () => token(connection, 'new');
    await Promise.all(Array.from({ length: 5 }, () => transport.request(post)));
    expect(connection.asked).toEqual([false, true]);
    expect(server.received.length).toBe(10);
  });

  test('a request fails instead of looping if the refreshed credentials are also rejected', async () => {
    const { server, transport } = await start(accept('never'));
    await expect(transport.request(get)).rejects.toMatchObject({
      code: 'Unauthorized',
      errorClass: 'permission',
    });
    expect(server.received.length).toBe(2);
  });

  test('credentials are also refreshed for streams', async () => {
    const { connection, transport } = await start(accept('new'));
    token(connection, 'old');
    connection.onRefused = () => token(connection, 'new');
    const lines: string[] = [];
    await transport.stream({
      path: '/w',
      signal: new AbortController().signal,
      onLine: (line) => lines.push(line),
    });
    expect(lines).toEqual(['{}']);
  });

  test('a request fails if the credentials cannot be reloaded, unless the server still accepts the old ones', async () => {
    const { clock, connection, transport } = await start(ok);
    connection.failure = new Error('the plugin is missing');
    await expect(transport.request(post)).rejects.toMatchObject({
      code: 'Network',
      message: 'API server: no credentials (the plugin is missing)',
    });
    connection.failure = undefined;
    await transport.request(post);
    connection.failure = new Error('just being replaced');
    clock.skewMs = 60_000;
    await expect(transport.request(post)).resolves.toMatchObject({ status: 200 });
  });
});

describe('a stream', () => {
  const open = (handler: Handler, server?: TestServer) => ({ handler, server });

  test('a stream delivers lines as they arrive, and uses its own connection outside the concurrency limit', async () => {
    let answer: ServerResponse | undefined;
    const { infos, server, transport } = await start(
      ({ url }, response) => {
        if (url !== '/watch?watch=true') {
          sendJson(response, 200, {});
          return;
        }
        answer = response;
        response.writeHead(200).write('{"n":1}\n{"n"');
      },
      { maxInFlight: 1 },
    );
    const lines: string[] = [];
    let bytes = 0;
    let opened = 0;
    const streaming = transport.stream({
      path: '/watch',
      query: { watch: true },
      signal: new AbortController().signal,
      onOpen: () => (opened += 1),
      onBytes: (count) => (bytes += count),
      onLine: (line) => lines.push(line),
    });
    while (lines.length < 1) await new Promise((resolve) => setImmediate(resolve));
    await transport.request(get);
    await transport.request(get);
    expect([opened, lines, server.connections]).toEqual([1, ['{"n":1}'], 2]);
    answer?.end(':2}\n');
    await streaming;
    expect([lines, bytes]).toEqual([['{"n":1}', '{"n":2}'], 16]);
    expect(infos.at(-1)).toMatchObject({ isStream: true, status: 200, path: '/watch', error: undefined });
  });

  test('a stream fails on an error response, a broken connection, an abort or a handler error', async () => {
    const broken = open((_, response) => {
      response.writeHead(200).write('{"n":1}\n{"half');
      setTimeout(() => response.destroy(), 10);
    });
    const cases: [Handler, object][] = [
      [(_, response) => sendStatus(response, 410, 'Expired'), { code: 'Gone', status: 410 }],
      [broken.handler, { code: 'Network' }],
    ];
    for (const [handler, expected] of cases) {
      const { transport } = await start(handler);
      const lines: string[] = [];
      const stream = {
        path: '/w',
        signal: new AbortController().signal,
        onLine: (line: string) => lines.push(line),
      };
      await expect(transport.stream(stream)).rejects.toMatchObject(expected);
      expect(lines).not.toContain('{"half');
    }

    const streamForever: Handler = (_, response) => response.writeHead(200).write('{"n":1}\n');
    const abort = new AbortController();
    const { transport } = await start(streamForever);
    const aborted = transport.stream({
      path: '/w',
      signal: abort.signal,
      onLine: () => abort.abort(new Error('seen it')),
    });
    await expect(aborted).rejects.toMatchObject({ code: 'Aborted', message: 'aborted: seen it' });
    const disliked = transport.stream({
      path: '/w',
      signal: new AbortController().signal,
      onLine: () => {
        throw new Error('not this');
      },
    });
    await expect(disliked).rejects.toThrow('not this');
  });
});

describe('the guard callback', () => {
  const rejectWith = (): void => {
    throw new Error('not now');
  };

  test('the guard callback runs before each request, and the request is not sent if the guard throws', async () => {
    const { server, transport } = await start(ok);
    await expect(transport.request({ ...post, guard: rejectWith })).rejects.toThrow('not now');
    // The guard also runs on a keep-alive connection.
    await transport.request({ ...post, guard: () => undefined });
    await expect(transport.request({ ...post, guard: rejectWith })).rejects.toThrow('not now');
    expect(server.received).toHaveLength(1);
  });

  test('the guard callback runs again for each retry', async () => {
    const { server, transport } = await start((_, response) => sendStatus(response, 429, 'TooManyRequests'));
    let calls = 0;
    const once = (): void => {
      calls += 1;
      if (calls > 1) rejectWith();
    };
    await expect(transport.request({ ...post, guard: once })).rejects.toThrow('not now');
    expect(server.received).toHaveLength(1);
  });

  test('the guard callback runs after the request leaves the queue, not before', async () => {
    const held = Promise.withResolvers<undefined>();
    const { server, transport } = await start(
      inSequence((_, response) => void held.promise.then(() => sendJson(response, 200, {})), ok),
      { maxInFlight: 1 },
    );
    let isAllowed = true;
    const first = transport.request(get);
    const second = transport.request({
      ...post,
      guard: () => {
        if (!isAllowed) rejectWith();
      },
    });
    isAllowed = false;
    held.resolve(undefined);
    await first;
    await expect(second).rejects.toThrow('not now');
    expect(server.received).toHaveLength(1);
  });

  test("a client's guard callback runs only before write requests", async () => {
    const { server, transport } = await start(ok);
    const things = { group: '', version: 'v1', plural: 'things', kind: 'Thing', namespaced: true };
    const name = { namespace: 'a', name: 'b' };
    const client = new KubeClient({ transport, fieldManager: 'me' }).guarded(rejectWith);
    await client.get(things, name);
    const writes = [
      client.create(things, name, {}),
      client.mergePatch(things, name, {}),
      client.jsonPatch(things, name, []),
      client.apply(things, name, {}),
      client.applyStatus(things, name, {}),
      client.patchStatus(things, name, {}),
      client.delete(things, name),
    ];
    for (const write of writes) await expect(write).rejects.toThrow('not now');
    expect(server.received.map(({ method }) => method)).toEqual(['GET']);
  });
});
