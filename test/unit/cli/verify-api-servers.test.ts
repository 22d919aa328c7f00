import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { inspectApiServers, type ApiServerReport } from '../../../src/cli/commands/verify/api-servers.ts';
import { createAuthority } from '../../support/certificates.ts';
import { sendJson, sendStatus, startServer, type TestServer } from '../../support/http-server.ts';
import { TestConnection } from '../../support/test-connection.ts';

/**
 * Paths served by the test server, which simulates situations that are impractical to set up with a real kube-apiserver. See
 * test/integration/cli/verify.test.ts for the other cases.
 */
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases';
const PODS = '/api/v1/namespaces/kube-system/pods';
const NOW = Date.parse('2026-12-17T17:00:00Z');
const authority = createAuthority('cluster');

/** The response for each path: a JSON body or a handler function. */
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

function inspect(ca = authority.ca, signal = new AbortController().signal): Promise<ApiServerReport> {
  const connection = new TestConnection(server.url);
  connection.current = { headers: {}, tls: { ca }, proxyUrl: undefined };
  return inspectApiServers(connection, 'test', () => NOW, signal);
}

const status = (startTime: string, uptimeSeconds: unknown = 60) => ({ startTime, uptimeSeconds });
const flagz = (file: string) => ({ flags: { 'audit-policy-file': file, 'audit-log-path': '-' } });

test('verify reconnects until every live API server has returned its status and flags', async () => {
  const numbers = new Map<Socket, number>();
  // Simulates a load balancer that routes the first three connections to the same API server.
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

test('verify reports the other API servers as unknown if the load balancer always picks the same server', async () => {
  expect(await inspect()).toMatchObject({ live: 2, apiServers: [{ auditPolicyFile: '/policy.yaml' }] });
});

test.each([
  ['ignores the API server of a replaced node', 40, 1],
  ['still counts an API server that outlives its mirror pod', 5, 2],
])('verify %s', async (_, leaseAgeSeconds, live) => {
  const name = 'kube-apiserver';
  const pod = (nodeName: string, metadata = {}) => ({
    metadata,
    spec: { nodeName, containers: [{ name, args: [`--audit-policy-file=/${nodeName}.yaml`] }] },
    status: { containerStatuses: [{ name, state: { running: { startedAt: '2026-12-17T16:00:00Z' } } }] },
  });
  const deleted = { deletionTimestamp: '2026-12-17T17:00:10Z', deletionGracePeriodSeconds: 30 };
  const metadata = { labels: { 'kubernetes.io/hostname': 'old' } };
  responses = {
    [LEASES]: { items: [lease(5), { ...lease(leaseAgeSeconds), metadata }] },
    [PODS]: { items: [pod('new'), pod('old', deleted)] },
  };
  expect(await inspect()).toMatchObject({ live, apiServers: [{ auditPolicyFile: '/new.yaml' }] });
});

test('verify falls back to the kubeadm and RKE2 static Pods if /flagz is not served', async () => {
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
])('verify advises retrying after a restart if the only Pod %s', async (_, status) => {
  delete responses['/flagz'];
  responses[PODS] = { items: [{ spec: { containers: [{ name: 'kube-apiserver' }] }, status }] };
  await expect(inspect()).rejects.toThrow(
    'the pod of kube-apiserver does not report a running container yet, which is normal after a restart. Try again in a minute',
  );
});

const fail = (code: number) => (response: ServerResponse) => response.writeHead(code).end();

test.each([403, 404])('verify reads the flags if a proxy answers /readyz with %i', async (code) => {
  responses['/readyz'] = fail(code);
  expect(await inspect()).toMatchObject({ method: 'flagz' });
});

const LONG = 'x'.repeat(2 ** 20);
const closing = (response: ServerResponse) =>
  sendJson(response, 200, status('2026-12-17T16:59:00Z'), { connection: 'close' });
const redirect = (response: ServerResponse) => response.writeHead(302, { location: '/trap' }).end();

test.each<[string, Record<string, unknown>, string]>([
  [
    'a cluster without /flagz or static Pods',
    { '/flagz': undefined },
    'cannot read the flags of kube-apiserver. This needs Kubernetes 1.36',
  ],
  ['a failed readiness check other than etcd', { '/readyz': fail(500) }, 'kube-apiserver is not ready'],
  ['a proxy without a backend', { '/readyz': fail(503) }, 'answered with status 503'],
  ['an expired Lease', { [LEASES]: { items: [lease(61)] } }, 'no running kube-apiserver found'],
  ['a malformed Lease list', { [LEASES]: { items: 'x' } }, 'no running kube-apiserver found'],
  ['a response that is not an object', { [LEASES]: [null] }, 'no running kube-apiserver found'],
  ['an oversized response', { [LEASES]: { items: [], LONG } }, 'the response exceeds 1048576 bytes'],
  ['a redirect', { [LEASES]: redirect }, 'answered with status 302'],
  ['a non-numeric uptime', { '/statusz': status('2026-12-17T16:59:00Z', '60') }, 'cannot parse the response'],
  ['an invalid start time', { '/statusz': status('yesterday') }, 'cannot parse the response'],
  ['non-string flags', { '/flagz': { flags: { 'audit-policy-file': ['x'] } } }, 'cannot parse the response'],
  ['a proxy without keep-alive', { '/statusz': closing }, 'a proxy closes each connection'],
])('inspecting API servers fails on %s', async (_, more, message) => {
  Object.assign(responses, more);
  await expect(inspect()).rejects.toThrow(message);
  expect(server.received.filter(({ url }) => url === '/trap')).toEqual([]);
});

test('verify does not send a request to a server whose certificate is signed by another CA', async () => {
  const before = server.received.length;
  await expect(inspect(createAuthority('other').ca)).rejects.toThrow('not reachable');
  expect(server.received).toHaveLength(before);
});

test('the abort signal cancels the check if an API server does not respond', async () => {
  const time = new AbortController();
  responses[LEASES] = () => time.abort();
  await expect(inspect(authority.ca, time.signal)).rejects.toMatchObject({ code: 'Aborted' });
});
