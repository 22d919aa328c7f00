import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { inspectApiServers, type Inspection } from '../../../src/cli/commands/verify/api-servers.ts';
import { createAuthority } from '../../support/certificates.ts';
import { sendJson, sendStatus, startServer, type TestServer } from '../../support/http-server.ts';
import { TestConnection } from '../../support/test-connection.ts';

/**
 * Paths that the test server answers. It plays clusters that a real kube-apiserver cannot play. For the other clusters, see
 * test/integration/cli-verify.test.ts.
 */
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases';
const PODS = '/api/v1/namespaces/kube-system/pods';
const NOW = Date.parse('2026-12-17T17:00:00Z');
const authority = createAuthority('cluster');

/** The answer for each path: JSON, or a function that answers. */
let responses: Record<string, unknown>;
let server: TestServer;

beforeAll(async () => {
  server = await startServer(
    ({ url, socket }, response) => {
      const answer = responses[url.split('?')[0] ?? ''];
      if (typeof answer === 'function')
        (answer as (to: ServerResponse, from: Socket) => void)(response, socket);
      else if (answer === undefined) sendStatus(response, 404, 'NotFound');
      else sendJson(response, 200, answer, { date: new Date(NOW).toUTCString() });
    },
    authority.issue('server', ['127.0.0.1']),
  );
});
beforeEach(() => {
  responses = {
    [LEASES]: { items: [lease(10), lease(59), lease(61)] },
    [PODS]: { items: [] },
    '/statusz': status('2026-12-17T16:59:00Z'),
    '/flagz': flagz('/policy.yaml'),
  };
});
afterAll(() => server.close());

function lease(ageSeconds: number): object {
  return { spec: { renewTime: new Date(NOW - ageSeconds * 1000).toISOString() } };
}

function inspect(ca = authority.ca, signal = new AbortController().signal): Promise<Inspection> {
  const connection = new TestConnection(server.url);
  connection.current = { headers: {}, tls: { ca }, proxyAgent: undefined };
  return inspectApiServers(connection, 'test', () => NOW, signal);
}

const status = (startTime: string, uptimeSeconds: unknown = 60) => ({ startTime, uptimeSeconds });
const flagz = (file: string) => ({ flags: { 'audit-policy-file': file, 'audit-log-path': '-' } });

test('connects anew until each live API server has answered for its status and flags', async () => {
  const numbers = new Map<Socket, number>();
  // Acts as a load balancer that sends the first three connections to the same API server.
  const assignBackend = (socket: Socket): number => {
    if (!numbers.has(socket)) numbers.set(socket, numbers.size < 3 ? 1 : 2);
    return numbers.get(socket) ?? 0;
  };
  responses['/statusz'] = (response: ServerResponse, socket: Socket) =>
    sendJson(response, 200, status(`2026-12-17T16:59:0${assignBackend(socket)}Z`, assignBackend(socket)));
  responses['/flagz'] = (response: ServerResponse, socket: Socket) =>
    sendJson(response, 200, flagz(`/policy-${assignBackend(socket)}.yaml`));
  expect(await inspect()).toEqual({
    method: 'flagz',
    live: 2,
    apiServers: [1, 2].map((number) => ({
      startTime: `2026-12-17T16:59:0${number}.000Z`,
      startedMs: NOW - number * 1000,
      auditPolicyFile: `/policy-${number}.yaml`,
      auditLogPath: '-',
      auditWebhookConfigFile: '',
    })),
  });
});

test('a load balancer that always leads to one API server: the other API servers stay unknown', async () => {
  expect(await inspect()).toMatchObject({ live: 2, apiServers: [{ auditPolicyFile: '/policy.yaml' }] });
});

test('without /flagz: the flags are read from the pods of kubeadm and RKE2', async () => {
  const startedAt = new Date(NOW - 5000).toISOString();
  const pod = (words: object, state: object) => ({
    spec: { containers: [{ name: 'sidecar' }, { name: 'kube-apiserver', ...words }] },
    status: { containerStatuses: [{ name: 'kube-apiserver', state }] },
  });
  const flags = ['--audit-policy-file=/a=b/policy.yaml', '--audit-webhook-config-file=/falco.yaml'];
  delete responses['/flagz'];
  responses[PODS] = {
    items: [
      pod({ command: ['kube-apiserver', ...flags] }, { running: { startedAt } }),
      pod({ command: ['kube-apiserver'], args: flags }, { running: { startedAt } }),
      pod({ command: ['kube-apiserver'], args: flags }, { waiting: {} }),
    ],
  };
  const expected = {
    startTime: startedAt,
    startedMs: NOW - 5000,
    auditPolicyFile: '/a=b/policy.yaml',
    auditLogPath: '',
    auditWebhookConfigFile: '/falco.yaml',
  };
  expect(await inspect()).toEqual({ method: 'pods', live: 2, apiServers: [expected, expected] });
});

test.each([
  ['has no container status', { phase: 'Pending' }],
  ['has a waiting container', { containerStatuses: [{ name: 'kube-apiserver', state: { waiting: {} } }] }],
])('after a restart, the advice is to try again while the only pod %s', async (_, status) => {
  delete responses['/flagz'];
  responses[PODS] = { items: [{ spec: { containers: [{ name: 'kube-apiserver' }] }, status }] };
  await expect(inspect()).rejects.toThrow(
    'the pod of kube-apiserver does not report a running container yet, which is normal after a restart. Try again in a minute',
  );
});

const LONG = 'x'.repeat(2 ** 20);
const closing = (response: ServerResponse) =>
  sendJson(response, 200, status('2026-12-17T16:59:00Z'), { connection: 'close' });
const redirect = (response: ServerResponse) => response.writeHead(302, { location: '/trap' }).end();

test.each<[string, Record<string, unknown>, string]>([
  [
    'neither flags nor pods',
    { '/flagz': undefined },
    'cannot read the flags of kube-apiserver. This needs Kubernetes 1.36',
  ],
  ['no Lease', { [LEASES]: { items: [lease(61)] } }, 'no running kube-apiserver found'],
  ['Leases of a wrong type', { [LEASES]: { items: 'x' } }, 'no running kube-apiserver found'],
  ['a list of nothing', { [LEASES]: [null] }, 'no running kube-apiserver found'],
  ['a huge answer', { [LEASES]: { items: [], LONG } }, 'the answer exceeds 1048576 bytes'],
  ['a redirect', { [LEASES]: redirect }, 'answered with status 302'],
  [
    'an uptime of a wrong type',
    { '/statusz': status('2026-12-17T16:59:00Z', '60') },
    'cannot understand the answer',
  ],
  ['a start that is no time', { '/statusz': status('yesterday') }, 'cannot understand the answer'],
  [
    'flags of a wrong type',
    { '/flagz': { flags: { 'audit-policy-file': ['x'] } } },
    'cannot understand the answer',
  ],
  ['a proxy without kept connections', { '/statusz': closing }, 'a proxy closes each connection'],
])('%s', async (_, more, message) => {
  Object.assign(responses, more);
  await expect(inspect()).rejects.toThrow(message);
  expect(server.received.filter(({ url }) => url === '/trap')).toEqual([]);
});

test('a server with a certificate of another authority gets no request', async () => {
  const before = server.received.length;
  await expect(inspect(createAuthority('other').ca)).rejects.toThrow('not reachable');
  expect(server.received).toHaveLength(before);
});

test('an API server that does not answer: the abort signal ends the check', async () => {
  const time = new AbortController();
  responses[LEASES] = () => time.abort();
  await expect(inspect(authority.ca, time.signal)).rejects.toMatchObject({ code: 'Aborted' });
});
