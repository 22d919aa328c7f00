import { connect } from 'node:net';
import { HttpEndpoints } from '../../../../src/framework/observability/http-endpoints.ts';
import { Readiness } from '../../../../src/framework/observability/readiness.ts';
import { eventually } from '../../../support/eventually.ts';

let stop: AbortController;
let errors: unknown[];
let base: string;
let running: Promise<void>;
let readyBefore: boolean;
let endpoints: HttpEndpoints;

beforeEach(async () => {
  stop = new AbortController();
  errors = [];
  base = '';
  const listening = Promise.withResolvers<undefined>();
  endpoints = new HttpEndpoints({
    name: 'test',
    address: { host: '127.0.0.1', port: 0 },
    routes: {
      '/fine': () => ({ body: 'fine\n' }),
      '/later': () => Promise.resolve({ status: 503, body: 'not yet\n' }),
      '/broken': () => {
        throw new Error('secret words');
      },
    },
    onError: (error) => errors.push(error),
    onListening: ({ host, port }) => {
      base = `http://${host}:${port}`;
      listening.resolve(undefined);
    },
  });
  readyBefore = endpoints.isReady();
  running = endpoints.run(stop.signal);
  await listening.promise;
});

afterEach(async () => {
  stop.abort(new Error('over'));
  await running;
});

test('the server is ready only once it is listening', async () => {
  expect(readyBefore).toBe(false);
  await eventually(() => expect(endpoints.isReady()).toBe(true));
});

async function request(path: string, init: RequestInit = {}) {
  const response = await fetch(base + path, init);
  return { status: response.status, body: await response.text(), allow: response.headers.get('allow') };
}

test.each([
  ['/fine', {}, { status: 200, body: 'fine\n' }],
  ['/fine?verbose', {}, { status: 200, body: 'fine\n' }],
  ['/later', {}, { status: 503, body: 'not yet\n' }],
  ['/', {}, { status: 404, body: 'not found\n' }],
  ['/__proto__', {}, { status: 404 }],
  ['/constructor', {}, { status: 404 }],
  ['/fine', { method: 'POST', body: 'x'.repeat(100_000) }, { status: 405, allow: 'GET' }],
  ['/fine', { method: 'DELETE' }, { status: 405, body: 'method not allowed\n' }],
] as const)('%s %j', async (path, init, answer) => {
  expect(await request(path, init)).toMatchObject(answer);
});

test('a handler error is logged but not exposed to the client', async () => {
  expect(await request('/broken')).toMatchObject({ status: 500, body: 'internal error\n' });
  expect(errors).toEqual([new Error('secret words')]);
});

test('the server rejects malformed requests and oversized headers, and keeps running', async () => {
  for (const text of ['nonsense\r\n\r\n', `GET /fine HTTP/1.1\r\nx: ${'y'.repeat(20_000)}\r\n\r\n`]) {
    const answer = await new Promise<string>((resolve) => {
      let heard = '';
      const socket = connect(Number(new URL(base).port), '127.0.0.1', () => socket.write(text));
      socket.on('data', (chunk: Buffer) => (heard += chunk.toString()));
      socket.on('error', () => undefined);
      socket.on('close', () => resolve(heard));
    });
    expect(answer).toMatch(/^HTTP\/1\.1 4(00|31) /);
  }
  expect(await request('/fine')).toMatchObject({ status: 200 });
});

test('the server shuts down even if a client keeps its connection open', async () => {
  await request('/fine');
  stop.abort(new Error('over'));
  await running;
  await expect(request('/fine')).rejects.toThrow('fetch failed');
});

test('the server fails to start if the port is in use', async () => {
  const again = new HttpEndpoints({
    name: 'again',
    address: { host: '127.0.0.1', port: Number(new URL(base).port) },
    routes: {},
    onError: () => undefined,
  });
  await expect(again.run(stop.signal)).rejects.toMatchObject({ code: 'EADDRINUSE', syscall: 'listen' });
});

test('the readiness endpoint lists the failing checks, or "start" if no check is registered', () => {
  const readiness = new Readiness();
  expect(readiness.failingChecks()).toEqual(['start']);
  let isSynced = false;
  readiness.add('cache', () => isSynced);
  readiness.add('webhook', () => true);
  expect(readiness.failingChecks()).toEqual(['cache']);
  isSynced = true;
  expect(readiness.failingChecks()).toEqual([]);
});
