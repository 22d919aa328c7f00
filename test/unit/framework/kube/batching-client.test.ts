import { CONFIG_MAPS } from '../../../../src/api/kinds.ts';
import { BatchingClient } from '../../../../src/framework/kube/batching-client.ts';
import { KubeClient } from '../../../../src/framework/kube/client.ts';
import { errorFromStatus } from '../../../../src/framework/kube/errors.ts';
import type { KubeRequest, Transport } from '../../../../src/framework/kube/transport.ts';

const build = (namespace: string, name: string, owner = name) => ({
  metadata: { name, namespace, labels: { owner } },
});
const ITEMS = [build('a', 'x'), build('b', 'x'), build('a', 'y'), build('a', 'z', 'y')];

/** Returns a client that lists for two or more reads. The server ignores selectors, and answers a get with its path. */
function connect(listStatus = 200) {
  const requests: KubeRequest[] = [];
  const request = (sent: KubeRequest) => {
    requests.push(sent);
    if (!sent.path.endsWith('/configmaps')) return Promise.resolve({ body: sent.path });
    if (listStatus !== 200) return Promise.reject(errorFromStatus(listStatus, ''));
    return Promise.resolve({ body: { items: ITEMS, metadata: { resourceVersion: '1' } } });
  };
  const plain = new KubeClient({ transport: { request } as unknown as Transport, fieldManager: 'test' });
  const client = new BatchingClient(plain, (reads) => reads >= 2);
  const find = (...keys: string[]) =>
    Promise.all(
      keys.map((key) => client.find(CONFIG_MAPS, { namespace: key.charAt(0), name: key.slice(2) })),
    );
  return { client, find, requests };
}

test.each([
  [
    'one name',
    ['a/x', 'b/x', 'c/x'],
    [ITEMS[0], ITEMS[1], undefined],
    '/api/v1/configmaps',
    'metadata.name=x',
  ],
  ['one namespace', ['a/y', 'a/x'], [ITEMS[2], ITEMS[0]], '/api/v1/namespaces/a/configmaps', undefined],
])('reads of %s share the smallest list', async (_, keys, expected, path, fieldSelector) => {
  const { find, requests } = connect();
  expect(await find(...keys)).toEqual(expected);
  expect(requests).toMatchObject([{ path, query: { fieldSelector } }]);
});

test('each query by label gets the objects of its own namespace and value', async () => {
  const { client, requests } = connect();
  const list = (namespace: string, owner: string) =>
    client.listByLabels(CONFIG_MAPS, namespace, { owner, role: undefined });
  expect(await Promise.all([list('a', 'y'), list('b', 'x'), list('b', 'y')])).toEqual([
    ITEMS.slice(2),
    [ITEMS[1]],
    [],
  ]);
  expect(requests).toMatchObject([{ query: { labelSelector: 'owner,role' } }]);
});

test('equal reads share one get, and a later read is sent again', async () => {
  const { find, requests } = connect();
  await find('a/x', 'a/x');
  await find('a/x');
  expect(requests.map(({ path }) => path)).toEqual(Array(2).fill('/api/v1/namespaces/a/configmaps/x'));
});

test.each([403, 500])('each read is sent on its own if the list fails with %d', async (status) => {
  expect(await connect(status).find('a/x', 'b/x')).toEqual([
    '/api/v1/namespaces/a/configmaps/x',
    '/api/v1/namespaces/b/configmaps/x',
  ]);
});

test('a missing object has a reason, unlike a kind that is not served', async () => {
  const getMissing = ({ client }: ReturnType<typeof connect>) =>
    Promise.all(['c', 'd'].map((namespace) => client.get(CONFIG_MAPS, { namespace, name: 'x' })));
  await expect(getMissing(connect())).rejects.toMatchObject({ code: 'NotFound', reason: 'NotFound' });
  await expect(getMissing(connect(404))).rejects.toMatchObject({ code: 'NotFound', reason: undefined });
});
