// Checks the claims of docs/audit-log.md, and those about kube-apiserver's webhook and errors, on a real API server.
// The last tests change its files and flags.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chmodSync, existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer, request } from 'node:https';
import type { Socket } from 'node:net';
import type { AddressInfo } from 'node:net';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api, type RawOptions } from '../../support/api.ts';
import { createAuthority } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import * as kinds from '../../support/kinds.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const JANE = { name: 'jane', token: 'jane-token', groups: ['system:masters'] };
const NOBODY = { name: 'nobody', token: 'nobody-token', groups: [] };
const RULES = [
  // The first five rules look as if they dropped requests of these tests.
  { level: 'None', users: ['j*', 'impersonated'] },
  { level: 'None', namespaces: ['def*'] },
  { level: 'None', verbs: ['create'], resources: [{ resources: ['configmaps'], resourceNames: ['named'] }] },
  { level: 'None', nonResourceURLs: ['/version'], responseCodes: [404] },
  { level: 'None', userGroups: ['system:unauthenticated'] },
  { level: 'Metadata', resources: [{ resources: ['secrets'] }] },
  { level: 'Request', namespaces: ['plain'], resources: [{ resources: ['pods'] }] },
  { level: 'Request', namespaces: ['wildcards'], resources: [{ resources: ['pods/*', '*/status'] }] },
  { level: 'RequestResponse', users: [JANE.name] },
  { level: 'Metadata' },
];

const files = new TestFolder();
const writePolicy = (rules: unknown[]) =>
  files.write('policy.yaml', JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules }));
const [secrets, configMaps] = [kinds.secrets('default'), kinds.configMaps('default')];
let server: ControlPlane;
let admin: Api;
let jane: Api;

const posted: string[] = [];
const authority = createAuthority('peer');

function addData(review: string): string {
  const { request, ...type } = JSON.parse(review) as { request: { uid: string } };
  const patch = btoa(JSON.stringify([{ op: 'add', path: '/data', value: { added: 'yes' } }]));
  return JSON.stringify({
    ...type,
    response: { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch },
  });
}

/** Stands in for a kubelet that echoes a session, a mutating webhook, and an audit webhook that rejects events with the word "unwanted". */
const peer = createServer(authority.issue('peer', ['127.0.0.1']), (incoming, response) => {
  void incoming.toArray().then((chunks) => {
    const body = chunks.join('');
    posted.push(body);
    response.writeHead(body.includes('unwanted') ? 400 : 200, { 'Content-Type': 'application/json' });
    response.end(incoming.url?.startsWith('/mutate') ? addData(body) : '');
  });
}).on('upgrade', (_, socket) => {
  socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\n');
  socket.on('error', () => socket.destroy()).pipe(socket);
});
const getPeerPort = () => (peer.address() as AddressInfo).port;

beforeAll(async () => {
  await once(peer.listen(0, '127.0.0.1'), 'listening');
  server = await startControlPlane({ auditPolicyFile: writePolicy(RULES), users: [JANE, NOBODY] });
  admin = await apiFromKubeconfig(server.kubeconfig);
  jane = admin.as(JANE.token);
  await eventually(() => admin.get(kinds.namespaces('default')));
});
afterAll(async () => {
  admin.close();
  await server.stop();
  peer.close();
  files.remove();
});

const readLines = () => readFileSync(server.logs.audit, 'utf8').split('\n').slice(0, -1);
const readEvents = (text: string) =>
  readLines().flatMap((line) => (line.includes(text) ? [JSON.parse(line) as Record<string, unknown>] : []));
const waitForEvents = (text: string, lastStage = 'ResponseComplete') =>
  eventually(() => {
    expect(readEvents(text).at(-1)).toHaveProperty('stage', lastStage);
    return readEvents(text);
  });

let requests = 0;
/** Sends a request with a chosen audit ID, and returns its last event. */
async function record(method: string, path: string, options: RawOptions = {}, api = jane) {
  const id = `request-${++requests}-id`;
  await api.raw(method, path, { ...options, headers: { ...options.headers, 'Audit-ID': id } });
  return (await waitForEvents(id)).at(-1)!;
}
const named = (name: string) => ({ body: { metadata: { name } } });

describe('the fields of an event', () => {
  test('the page shows a real event, whose address, agent and ID the client has chosen', async () => {
    const [, json = ''] = /```json\n(.*?)```/s.exec(readFileSync('docs/audit-log.md', 'utf8')) ?? [];
    const shown = JSON.parse(json) as { auditID: string; userAgent: string; requestURI: string };
    await admin.create(secrets, { metadata: { name: 'db' } });
    const headers = {
      'Audit-ID': shown.auditID,
      'User-Agent': shown.userAgent,
      'X-Forwarded-For': '203.0.113.7',
    };
    await jane.raw('GET', shown.requestURI, { headers });
    const events = await waitForEvents(shown.auditID);
    expect(events.map(({ stage }) => stage)).toEqual(['RequestReceived', 'ResponseComplete']);
    const time = expect.stringMatching(/\.\d{6}Z$/) as unknown;
    expect(events[1]).toEqual({ ...shown, requestReceivedTimestamp: time, stageTimestamp: time });
  });

  test('a failed login has no user and no ResponseComplete, and no rule for a group drops it', async () => {
    await admin.as('wrong').raw('GET', `${secrets}/login`);
    const [event, other] = await waitForEvents('secrets/login', 'ResponseStarted');
    expect([event?.user, dig(event, 'responseStatus', 'code'), other]).toEqual([{}, 401, undefined]);
  });

  test('rules see the user who impersonates', async () => {
    expect(await record('GET', secrets, { headers: { 'Impersonate-User': 'impersonated' } })).toMatchObject({
      user: { username: 'jane' },
      impersonatedUser: { username: 'impersonated' },
    });
    expect(readEvents(`request-${requests}-id`)[0]).not.toHaveProperty('impersonatedUser');
  });

  test('a server-side apply creates with the verb patch, and one that changes nothing succeeds', async () => {
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'applied' } };
    const options = { body, contentType: 'application/apply-patch+yaml', query: { fieldManager: 'jane' } };
    for (const code of [201, 200])
      expect(await record('PATCH', `${configMaps}/applied`, options)).toMatchObject({
        verb: 'patch',
        responseStatus: { code },
      });
  });

  test('lists, bulk deletions, generated names and forbidden creations have no name', async () => {
    for (const event of [
      await record('POST', secrets, { body: { metadata: { generateName: 'made-' } } }),
      await record('POST', secrets, named('denied'), admin.as(NOBODY.token)),
      await record('GET', secrets),
      await record('DELETE', secrets),
    ])
      expect(event.objectRef).toEqual({ resource: 'secrets', namespace: 'default', apiVersion: 'v1' });
  });

  test('the decision is allow for a request that fails later', async () => {
    expect(await record('DELETE', kinds.namespaces('default'))).toMatchObject({
      responseStatus: { code: 403 },
      annotations: { 'authorization.k8s.io/decision': 'allow' },
    });
  });

  test('at level Metadata, a rehearsed deletion looks real', async () => {
    await admin.create(secrets, { metadata: { name: 'kept' } });
    const event = await record('DELETE', `${secrets}/kept`, { body: { dryRun: ['All'] } });
    expect(event).toMatchObject({ responseStatus: { code: 200 } });
    expect(JSON.stringify(event)).not.toMatch(/dry/i);
    expect(await admin.find(`${secrets}/kept`)).toBeDefined();
  });

  test('with bodies, a deletion has its options', async () => {
    await admin.create(configMaps, { metadata: { name: 'kept' } });
    const body = { dryRun: ['All'] };
    expect(await record('DELETE', `${configMaps}/kept`, { body })).toMatchObject({ requestObject: body });
  });

  test('the bodies have the patch and the result, but not the old value', async () => {
    await admin.create(configMaps, { metadata: { name: 'edited' }, data: { a: 'earlier', b: 'same' } });
    const body = { data: { a: 'later' } };
    const event = await record('PATCH', `${configMaps}/edited`, {
      body,
      contentType: 'application/merge-patch+json',
    });
    expect(event.requestObject).toEqual(body);
    expect(event.responseObject).toMatchObject({ data: { a: 'later', b: 'same' } });
    expect(JSON.stringify(event)).not.toContain('earlier');
  });
});

describe('the annotations of an event', () => {
  test('name a violation of Pod Security', async () => {
    const labels = { 'pod-security.kubernetes.io/audit': 'restricted' };
    await admin.create(kinds.namespaces(), { metadata: { name: 'strict', labels } });
    const body = { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'web' }] } };
    expect((await record('POST', kinds.pods('strict'), { body }, admin)).annotations).toMatchObject({
      'pod-security.kubernetes.io/audit-violations': expect.stringContaining('runAsNonRoot') as unknown,
    });
  });

  test('name a deprecated API', async () => {
    const { annotations } = await record('GET', '/api/v1/namespaces/default/endpoints', {}, admin);
    expect(annotations).toMatchObject({ 'k8s.io/deprecated': 'true' });
  });

  test('name the webhook that has changed an object', async () => {
    const labels = { mutate: 'yes' };
    const webhook = {
      name: 'adds.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      clientConfig: { url: `https://127.0.0.1:${getPeerPort()}/mutate`, caBundle: btoa(authority.ca) },
      objectSelector: { matchLabels: labels },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
    };
    await admin.create(kinds.mutatingWebhookConfigurations(), {
      metadata: { name: 'adds' },
      webhooks: [webhook],
    });
    const body = { metadata: { generateName: 'mutated-', labels } };
    await eventually(async () => {
      const event = await record('POST', configMaps, { body }, admin);
      expect(dig(event, 'annotations', 'mutation.webhook.admission.k8s.io/round_0_index_0')).toMatch(
        /"adds.example.com","mutated":true/,
      );
    });
  });
});

describe('what a policy cannot select', () => {
  test('wildcards match no user or namespace, and a name matches no creation', async () => {
    expect(await record('POST', configMaps, named('named'))).toHaveProperty('level', 'RequestResponse');
  });

  test.each([
    ['plain/pods/a', true],
    ['plain/pods/a/log', false],
    ['wildcards/pods/a', true],
    ['wildcards/pods/a/log', true],
    ['wildcards/services/a/status', true],
    ['wildcards/services/a', false],
  ])('whether the rule for resources matches %s is %s', async (path, isMatch) => {
    const { level } = await record('GET', `/api/v1/namespaces/${path}`);
    expect(level).toBe(isMatch ? 'Request' : 'RequestResponse');
  });

  test('a wildcard for a subresource stays within its API group', async () => {
    const event = await record('GET', '/apis/apps/v1/namespaces/wildcards/deployments/a/status');
    expect(event).toHaveProperty('level', 'RequestResponse');
  });

  test('an unknown condition is ignored, so its rule drops more', async () => {
    expect((await jane.raw('GET', '/version')).status).toBe(200);
    await record('GET', secrets);
    expect(readEvents('"/version"')).toEqual([]);
    for (const file of ['docs/runbooks/troubleshooting.md', server.logs.apiserver])
      expect(readFileSync(file, 'utf8')).toContain('falling back to lenient decoding');
  });
});

describe('what is never recorded', () => {
  test('a shell leaves its command, but nothing that is typed into it', async () => {
    const status = {
      addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
      daemonEndpoints: { kubeletEndpoint: { Port: getPeerPort() } },
    };
    await admin.create('/api/v1/nodes', { metadata: { name: 'node' }, status });
    const spec = { nodeName: 'node', containers: [{ name: 'web', image: 'web' }] };
    await admin.create(kinds.pods('default'), { metadata: { name: 'web' }, spec });
    const url = `${server.url}${kinds.pods('default', 'web')}/exec?command=sh&stdin=true&stdout=true`;
    const headers = { Authorization: `Bearer ${JANE.token}`, Connection: 'Upgrade', Upgrade: 'SPDY/3.1' };
    const [, socket] = (await once(request(url, { ca: admin.ca, headers }).end(), 'upgrade')) as [
      unknown,
      Socket,
    ];
    socket.write('typed-text');
    expect(String(await once(socket, 'data'))).toBe('typed-text');
    socket.end();
    const events = await waitForEvents('exec?command=sh');
    expect(events.map(({ stage, verb }) => [stage, verb])).toEqual(
      ['RequestReceived', 'ResponseStarted', 'ResponseComplete'].map((stage) => [stage, 'get']),
    );
    expect(readEvents('typed-text')).toEqual([]);
  });

  test('a watch does not show what it has delivered', async () => {
    await admin.create(configMaps, { metadata: { name: 'watched' } });
    const event = await record('GET', configMaps, { query: { watch: 'true', timeoutSeconds: '1' } });
    expect(event).toMatchObject({ level: 'RequestResponse', verb: 'watch' });
    expect(JSON.stringify(event)).not.toContain('watched');
  });

  test('an object that is deleted in etcd leaves no event', async () => {
    await admin.create(configMaps, { metadata: { name: 'behind-the-back' } });
    const key = Buffer.from('/registry/configmaps/default/behind-the-back').toString('base64');
    await fetch(`${server.etcdUrl}/v3/kv/deleterange`, { method: 'POST', body: JSON.stringify({ key }) });
    expect(await record('GET', `${configMaps}/behind-the-back`)).toHaveProperty('responseStatus.code', 404);
    expect(new Set(readEvents('behind-the-back').map(({ verb }) => verb))).toEqual(
      new Set(['create', 'get']),
    );
  });

  test('the objects that go with their CRD leave no event', async () => {
    const versions = [
      { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } },
    ];
    const spec = {
      group: 'example.com',
      scope: 'Cluster',
      names: { kind: 'Thing', plural: 'things' },
      versions,
    };
    await admin.create(kinds.crds(), { metadata: { name: 'things.example.com' }, spec });
    const thing = { apiVersion: 'example.com/v1', kind: 'Thing', metadata: { name: 'only-thing' } };
    await eventually(() => admin.create('/apis/example.com/v1/things', thing));
    await admin.delete(kinds.crds('things.example.com'));
    await eventually(async () => expect(await admin.find(kinds.crds('things.example.com'))).toBeUndefined());
    const verbs = readEvents('"resource":"things"').map(({ verb }) => verb);
    expect(verbs).toContain('create');
    expect(verbs.filter((verb) => String(verb).startsWith('delete'))).toEqual([]);
  });
});

describe("what a cluster's owner can do", () => {
  test('no API serves the policy, and an edit of its file counts only after a restart', async () => {
    expect((await jane.raw('GET', '/apis/audit.k8s.io')).status).toBe(404);
    writePolicy([{ level: 'None', users: [JANE.name] }, { level: 'Metadata' }]);
    expect(await record('GET', secrets)).toHaveProperty('level', 'Metadata');
    await server.restartApiserver();
    await jane.raw('GET', `${secrets}/hidden`);
    await record('GET', secrets, {}, admin);
    expect(readEvents('secrets/hidden')).toEqual([]);
  });

  test('a log keeps its mode across a restart and a rotation, and truncation drops bodies', async () => {
    chmodSync(server.logs.audit, 0o640);
    writePolicy([{ level: 'RequestResponse', users: [JANE.name] }]);
    const flags = ['maxsize=1', 'truncate-enabled', 'truncate-max-event-size=600000'];
    await server.restartApiserver({ extraArgs: flags.map((flag) => `--audit-log-${flag}`) });
    const { ino } = statSync(server.logs.audit);
    const create = (name: string, size: number) =>
      record('POST', configMaps, { body: { metadata: { name }, data: { a: 'a'.repeat(size) } } });
    for (const name of ['a', 'b', 'c']) expect(await create(name, 250_000)).toHaveProperty('requestObject');
    const truncated = await create('d', 700_000);
    expect(truncated).not.toHaveProperty('requestObject');
    expect(truncated.annotations).toMatchObject({ 'audit.k8s.io/truncated': 'true' });
    const rotated = statSync(server.logs.audit);
    expect([rotated.ino === ino, rotated.mode & 0o777]).toEqual([false, 0o640]);
  });

  test('a deleted log stays deleted, while requests succeed and no error is counted', async () => {
    rmSync(server.logs.audit);
    expect((await jane.raw('GET', secrets)).status).toBe(200);
    expect((await admin.raw('GET', '/metrics')).body).not.toMatch(/^apiserver_audit_error_total\S* [1-9]/m);
    expect(existsSync(server.logs.audit)).toBe(false);
  });

  test('truncation drops an event that is too large without its bodies', async () => {
    await server.restartApiserver({ extraArgs: ['--audit-log-truncate-enabled'] });
    const query = { padding: 'a'.repeat(110_000) };
    expect((await jane.raw('GET', `${secrets}/oversized`, { query })).status).toBe(404);
    await record('GET', secrets);
    expect(readEvents('secrets/oversized')).toEqual([]);
    expect((await admin.raw('GET', '/metrics')).body).toMatch(/^apiserver_audit_error_total\S* [1-9]/m);
  });

  test('blocking-strict fails a request that cannot be recorded, unless RequestReceived is omitted', async () => {
    const cluster = { server: `https://127.0.0.1:${getPeerPort()}`, 'insecure-skip-tls-verify': true };
    const contexts = [{ name: 'a', context: { cluster: 'a' } }];
    const config = files.write(
      'webhook.yaml',
      JSON.stringify({ clusters: [{ name: 'a', cluster }], contexts, 'current-context': 'a' }),
    );
    writePolicy([
      { level: 'Metadata', verbs: ['get'], resources: [{ resources: ['secrets'] }] },
      {
        level: 'Metadata',
        verbs: ['get'],
        resources: [{ resources: ['pods'] }],
        omitStages: ['RequestReceived'],
      },
    ]);
    await server.restartApiserver({
      extraArgs: [
        `--audit-webhook-config-file=${config}`,
        '--audit-webhook-mode=blocking-strict',
        '--audit-webhook-initial-backoff=1ms',
      ],
    });
    expect((await admin.raw('GET', `${secrets}/unwanted`)).status).toBe(500);
    expect((await admin.raw('GET', kinds.pods('default', 'unwanted'))).status).toBe(404);
  });
});

describe("kube-apiserver's webhook and errors", () => {
  const readPage = () => readFileSync('docs/runbooks/troubleshooting.md', 'utf8');

  test('the webhook posts the events of the log file as an EventList', async () => {
    const event = await record('GET', `${secrets}/wanted`, {}, admin);
    const body = await eventually(
      () =>
        posted.findLast((each) => each.includes('ResponseComplete') && each.includes('/wanted')) ??
        assert.fail(),
    );
    expect(JSON.parse(body)).toMatchObject({ kind: 'EventList', items: [{ auditID: event.auditID }] });
  });

  test('a lost event is reported with the text in the runbook', () => {
    expect(readPage()).toContain('`Error in audit plugin`');
    expect(readFileSync(server.logs.apiserver, 'utf8')).toMatch(/Error in audit plugin[^]*secrets\/unwanted/);
  });

  test.each([
    ['loading audit policy file', '--audit-policy-file=/dev/null/policy.yaml'],
    ['ensureLogFile', '--audit-log-path=/dev/null/audit.log'],
  ])('the server exits with "%s" for %s', async (text, flag) => {
    expect(readPage()).toContain(`\`${text}\``);
    await expect(server.restartApiserver({ extraArgs: [flag] })).rejects.toThrow(text);
  });
});
