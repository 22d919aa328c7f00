import { KubeClient } from '../../../../src/framework/kube/client.ts';
import { HttpTransport } from '../../../../src/framework/kube/http-transport.ts';
import { withImpersonation } from '../../../../src/framework/kube/connection.ts';
import { listAll } from '../../../../src/framework/kube/list-all.ts';
import {
  sendJson,
  sendStatus,
  startServer,
  type Received,
  type TestServer,
} from '../../../support/http-server.ts';
import { CONFIG_MAPS } from '../../../../src/api/kinds.ts';
import { TestConnection, createSleeplessClock } from '../../../support/test-connection.ts';
import type { ServerResponse } from 'node:http';

let server: TestServer;
let answer: (request: Received, response: ServerResponse) => void;
let transport: HttpTransport | undefined;

beforeAll(async () => {
  server = await startServer((request, response) => answer(request, response));
});
afterEach(() => transport?.close());
afterAll(() => server.close());

function client(as?: { user: string; groups: string[] }): KubeClient {
  const connection = new TestConnection(server.url);
  transport = new HttpTransport({
    connection: as === undefined ? connection : withImpersonation(connection, as),
    clock: createSleeplessClock(),
    random: () => 0,
    userAgent: 'test',
  });
  return new KubeClient({ transport, fieldManager: 'test' });
}

const page = (items: number[], token = '') => ({
  metadata: { resourceVersion: '1', continue: token },
  items,
});
const query = (request: Received, name: string) => new URL(request.url, server.url).searchParams.get(name);

test('a paginated list uses the same scope for every page, and transforms each item', async () => {
  answer = (request, response) =>
    sendJson(response, 200, query(request, 'continue') === 'more' ? page([3]) : page([1, 2], 'more'));
  const scope = { namespace: 'n', labelSelector: 'a=b' };
  expect(await listAll(client(), CONFIG_MAPS, scope, (raw) => Number(raw) * 10)).toEqual([10, 20, 30]);
  const last = server.received.slice(-2);
  expect(last.map(({ url }) => url.split('?')[0])).toEqual(Array(2).fill('/api/v1/namespaces/n/configmaps'));
  expect(last.map((request) => [query(request, 'limit'), query(request, 'labelSelector')])).toEqual([
    ['500', 'a=b'],
    ['500', 'a=b'],
  ]);
});

test('an expired continue token restarts the list, but only once', async () => {
  let refusals = 1;
  answer = (request, response) => {
    const isMore = query(request, 'continue') === 'more';
    if (isMore && refusals > 0) {
      refusals -= 1;
      sendStatus(response, 410, 'Expired');
    } else sendJson(response, 200, isMore ? page([2]) : page([1], 'more'));
  };
  expect(await listAll(client(), CONFIG_MAPS, {}, Number)).toEqual([1, 2]);
  refusals = 2;
  await expect(listAll(client(), CONFIG_MAPS, {}, Number)).rejects.toMatchObject({ code: 'Gone' });
});

test('a list response without items is treated as an empty list, and invalid items are rejected', async () => {
  answer = (_, response) => sendJson(response, 200, { metadata: { resourceVersion: '1' } });
  expect(await listAll(client(), CONFIG_MAPS, {}, Number)).toEqual([]);
  answer = (_, response) => sendJson(response, 200, { items: 'many' });
  await expect(listAll(client(), CONFIG_MAPS, {}, Number)).rejects.toMatchObject({
    code: 'InvalidResponse',
  });
});

test('impersonation sends one header for the user and one header for each group', async () => {
  answer = (_, response) => sendJson(response, 200, page([]));
  await listAll(client({ user: 'jane', groups: ['a', 'b,c'] }), CONFIG_MAPS, {}, Number);
  const { headers } = server.received.at(-1)!;
  expect(headers['impersonate-user']).toBe('jane');
  // Node.js joins the values of repeated headers.
  expect(headers['impersonate-group']).toBe('a, b,c');
  await listAll(client({ user: 'jane', groups: [] }), CONFIG_MAPS, {}, Number);
  expect(server.received.at(-1)!.headers).not.toHaveProperty('impersonate-group');
});

test('retries an oversized page with a smaller limit', async () => {
  const filled = 'x'.repeat(2 ** 20);
  const total = 20;
  answer = (request, response) => {
    const from = Number(query(request, 'continue') ?? 0);
    const to = Math.min(total, from + Number(query(request, 'limit')));
    const items = Array.from({ length: to - from }, () => filled);
    sendJson(response, 200, {
      metadata: { resourceVersion: '1', continue: to < total ? String(to) : '' },
      items,
    });
  };
  const first = server.received.length;
  const lengths = await listAll(client(), CONFIG_MAPS, {}, (raw) => String(raw).length);
  expect(lengths).toEqual(Array(total).fill(filled.length));
  const limits = server.received.slice(first).map((request) => query(request, 'limit'));
  expect(limits).toEqual(['500', '63', '8', '8', '8']);
});

test('listing with a limit of 1 does not reduce the page size of later lists', async () => {
  answer = (_, response) => sendJson(response, 200, page([]));
  const listWatcher = client().listWatcher(CONFIG_MAPS);
  const { signal } = new AbortController();
  for (const limit of [1, 500]) await listWatcher.list({ limit, continueToken: undefined, signal });
  expect(server.received.slice(-2).map((request) => query(request, 'limit'))).toEqual(['1', '500']);
});
