import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect, type SecureVersion } from 'node:tls';
import { findFreePorts } from '../../../control-plane/ports.ts';
import { createLogger } from '../../../../src/framework/observability/logger.ts';
import { systemClock } from '../../../../src/framework/runtime/clock.ts';
import { MAX_BODY_BYTES, WebhookServer } from '../../../../src/operator/webhook/server.ts';
import { localValidator } from '../../../../src/operator/webhook/validator.ts';
import { QueueFullError, ValidationAbortedError } from '../../../../src/operator/webhook/validator-thread.ts';
import type { Reviewer } from '../../../../src/operator/webhook/reviewers.ts';
import { allow } from '../../../../src/operator/webhook/review.ts';
import { createAuthority } from '../../../support/certificates.ts';
import { eventually } from '../../../support/eventually.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

const authority = createAuthority('test ca');
const certificate = authority.issue('webhook', ['127.0.0.1']);
const KIND = { group: 'g', version: 'v1', kind: 'K' };
const REVIEW = {
  apiVersion: 'admission.k8s.io/v1',
  kind: 'AdmissionReview',
  request: { uid: 'u1', operation: 'CREATE', kind: KIND, namespace: 'n', name: 'x', object: {} },
};

let port: number;
let server: WebhookServer;
let reviewer: Reviewer['review'];

const clock = new FakeClock();

const MAX_CONNECTIONS = 6;

async function start(requestTimeoutMs = 60_000): Promise<void> {
  [port = 0] = await findFreePorts(1);
  server = new WebhookServer({
    host: '127.0.0.1',
    port,
    clock,
    logger: createLogger('silent'),
    requestTimeoutMs,
    maxConnections: MAX_CONNECTIONS,
    validator: localValidator,
    reviewers: new Map([
      ['/validate', { kind: 'g/K', review: (each, body) => reviewer(each, body) }],
      ['/guard', { kind: 'g/K', review: (each, body) => reviewer(each, body), deniesWhenBusy: true }],
    ]),
  });
  await server.listen();
  server.setCertificate(certificate);
}

beforeEach(() => {
  reviewer = () => allow();
  return start();
});

afterEach(() => server.close());

interface Call {
  method?: string;
  path?: string;
  headers?: Record<string, string>;
  body?: string | Buffer;
  agent?: Agent;
}

async function call({ method = 'POST', path = '/validate', headers, body, agent }: Call = {}) {
  const outgoing = request({
    host: '127.0.0.1',
    port,
    ca: authority.ca,
    method,
    path,
    agent: agent ?? new Agent({ keepAlive: false }),
    headers: headers ?? { 'content-type': 'application/json' },
  });
  // The server does not read the rest of a rejected request, so the client may see a write error.
  outgoing.on('error', () => undefined);
  const answered = once(outgoing, 'response') as Promise<[IncomingMessage]>;
  outgoing.end(body ?? JSON.stringify(REVIEW));
  const [response] = await answered;
  let text = '';
  for await (const chunk of response) text += String(chunk);
  return { status: response.statusCode, text, headers: response.headers };
}

/** Checks that the server still answers a valid request. */
async function expectAlive(): Promise<void> {
  const { status, text } = await call();
  expect(status).toBe(200);
  expect(JSON.parse(text)).toEqual({
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    response: { uid: 'u1', allowed: true },
  });
}

test('responds to a valid AdmissionReview', () => expectAlive());

test.each<[string, Reviewer['review']]>([
  ['the queue is full', () => Promise.reject(new QueueFullError())],
  ['the thread fails', () => Promise.reject(new ValidationAbortedError())],
  ['the API server is about to give up', () => clock.advance(2_999).then(() => new Promise(() => undefined))],
])('a webhook that denies when busy asks for a retry if %s', async (_, review) => {
  reviewer = review;
  const { status, text } = await call({ path: '/guard?timeout=3s' });
  expect(status).toBe(200);
  expect(JSON.parse(text)).toMatchObject({
    response: { uid: 'u1', allowed: false, status: { code: 429, details: { retryAfterSeconds: 1 } } },
  });
});

describe('requests that do not come from the API server', () => {
  test.each<[string, Call, number]>([
    ['an unknown path', { path: '/' }, 404],
    ['a path that contains ".."', { path: '/validate/../x' }, 404],
    ['method GET', { method: 'GET', body: '' }, 405],
    ['method PUT', { method: 'PUT' }, 405],
    ['no content type', { headers: {} }, 415],
    ['a YAML content type', { headers: { 'content-type': 'application/yaml' } }, 415],
    ['no body', { body: '' }, 400],
    ['broken JSON', { body: '{"apiVersion":' }, 400],
    ['invalid UTF-8', { body: Buffer.from([0xff, 0xfe, 0x00, 0x80]) }, 400],
    ['a JSON array', { body: '[]' }, 400],
    ['extremely deep nesting', { body: '['.repeat(200_000) }, 400],
    [
      'the wrong object kind',
      { body: JSON.stringify({ ...REVIEW, request: { ...REVIEW.request, kind: {} } }) },
      400,
    ],
    ['a __proto__ key', { body: '{"__proto__":{"apiVersion":"admission.k8s.io/v1"}}' }, 400],
    ['a body over 3 MiB', { body: ' '.repeat(MAX_BODY_BYTES + 1) }, 413],
    [
      'a chunked body over 3 MiB',
      {
        headers: { 'content-type': 'application/json', 'transfer-encoding': 'chunked' },
        body: ' '.repeat(MAX_BODY_BYTES + 1),
      },
      413,
    ],
  ])('the webhook server rejects a request with %s', async (_, what, status) => {
    expect((await call(what)).status).toBe(status);
    await expectAlive();
  });

  test('the webhook server accepts a request body of exactly 3 MiB', async () => {
    const text = JSON.stringify(REVIEW);
    const { status } = await call({ body: text + ' '.repeat(MAX_BODY_BYTES - text.length) });
    expect(status).toBe(200);
  });

  test.each<[string, Partial<Record<'minVersion' | 'maxVersion', SecureVersion>>, string]>([
    ['1.1 is rejected', { minVersion: 'TLSv1.1', maxVersion: 'TLSv1.1' }, 'refused'],
    ['1.2 is accepted', { maxVersion: 'TLSv1.2' }, 'TLSv1.2'],
    ['1.3 is accepted', {}, 'TLSv1.3'],
  ])('TLS %s', async (_, versions, expected) => {
    const negotiated = await new Promise<string>((resolve) => {
      // OpenSSL offers TLS 1.1 only at security level 0.
      const ciphers = 'DEFAULT:@SECLEVEL=0';
      const socket = connect({ host: '127.0.0.1', port, ca: authority.ca, ciphers, ...versions }, () => {
        resolve(socket.getProtocol() ?? '');
        socket.destroy();
      });
      socket.on('error', () => resolve('refused'));
    });
    expect(negotiated).toBe(expected);
  });

  test.each([
    ['its headers', 'POST /validate HTTP/1.1\r\nhost: x\r\n'],
    [
      'its body',
      'POST /validate HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 9\r\n\r\n{',
    ],
  ])('a client that never finishes sending %s is disconnected', async (_, beginning) => {
    await server.close();
    await start(2_000);
    const socket = connect({ host: '127.0.0.1', port, ca: authority.ca });
    await once(socket, 'secureConnect');
    socket.on('error', () => undefined);
    let answer = '';
    socket.on('data', (chunk) => (answer += String(chunk)));
    socket.write(beginning);
    await once(socket, 'close');
    expect(answer).toMatch(/^HTTP\/1\.1 408 /);
  });

  test('an internal error returns 500, and the next request succeeds', async () => {
    reviewer = () => {
      throw new Error('a bug');
    };
    expect(await call()).toMatchObject({ status: 500, text: 'webhook: internal error. See its log.\n' });
    reviewer = () => allow();
    await expectAlive();
  });
});

describe('clients that occupy all connections', () => {
  const HEAD = 'POST /validate HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\n';
  const LENGTH = `content-length: ${JSON.stringify(REVIEW).length}\r\n\r\n`;

  async function occupy(beginning: string | undefined): Promise<Socket> {
    const options = { host: '127.0.0.1', port, ca: authority.ca };
    const socket = beginning === undefined ? connectTcp(options) : connect(options);
    socket.on('error', () => undefined).resume();
    await once(socket, beginning === undefined ? 'connect' : 'secureConnect');
    if (beginning !== undefined) socket.write(beginning);
    return socket;
  }

  test.each([
    ['in the handshake', undefined],
    ['before a request', ''],
    ['in the headers', HEAD],
    ['in the body', `${HEAD}${LENGTH}{`],
    ['after a response', `${HEAD}${LENGTH}${JSON.stringify(REVIEW)}`],
  ])(
    'clients that are idle %s do not block a new client, because the server closes the oldest idle connection',
    async (_, beginning) => {
      const first = await occupy(beginning);
      const closed = once(first, 'close');
      const others = [];
      for (let i = 1; i < MAX_CONNECTIONS; i++) others.push(await occupy(beginning));
      await expectAlive();
      await closed;
      for (const socket of others) socket.destroy();
    },
  );

  test('a connection is not evicted while its admission review is in progress', async () => {
    const called = Promise.withResolvers<undefined>();
    const release = Promise.withResolvers<undefined>();
    reviewer = async () => {
      called.resolve(undefined);
      await release.promise;
      return allow(['late']);
    };
    const inFlight = call();
    await called.promise;
    const others = [];
    for (let i = 0; i < 2 * MAX_CONNECTIONS; i++) others.push(await occupy(''));
    release.resolve(undefined);
    expect((await inFlight).text).toContain('late');
    for (const socket of others) socket.destroy();
  });

  test('the server keeps running if a client disconnects during an admission review', async () => {
    const called = Promise.withResolvers<undefined>();
    const release = Promise.withResolvers<undefined>();
    reviewer = async () => {
      called.resolve(undefined);
      await release.promise;
      return allow();
    };
    const socket = await occupy(`${HEAD}${LENGTH}${JSON.stringify(REVIEW)}`);
    await called.promise;
    await once(socket.end(), 'close');
    reviewer = () => allow();
    await expectAlive();
    release.resolve(undefined);
    await expectAlive();
  });

  test('the connection is closed after a 4xx response', async () => {
    const agent = new Agent({ keepAlive: true });
    expect((await call({ agent, path: '/' })).headers.connection).toBe('close');
    expect((await call({ agent, body: '{}' })).headers.connection).toBe('close');
    expect((await call({ agent })).headers.connection).toBe('keep-alive');
    agent.destroy();
  });
});

test('during shutdown, in-flight requests complete and new connections are refused', async () => {
  const called = Promise.withResolvers<undefined>();
  const release = Promise.withResolvers<undefined>();
  reviewer = async () => {
    called.resolve(undefined);
    await release.promise;
    return allow(['late']);
  };
  const agent = new Agent({ keepAlive: true });
  const inFlight = call({ agent });
  await called.promise;
  const closed = server.close();
  await expect(call()).rejects.toThrow('ECONNREFUSED');
  release.resolve(undefined);
  const { text, headers } = await inFlight;
  expect(text).toContain('late');
  expect(headers.connection).toBe('close');
  await closed;
  agent.destroy();
});

test('a new certificate takes effect for the next connection', async () => {
  const other = createAuthority('other ca');
  server.setCertificate(other.issue('webhook', ['127.0.0.1']));
  await expect(call()).rejects.toThrow(/certificate/);
  server.setCertificate(certificate);
  await expectAlive();
});

test('an unusable certificate is rejected, and the previous certificate stays in use', async () => {
  const other = authority.issue('webhook', ['127.0.0.1']);
  expect(() => server.setCertificate({ cert: certificate.cert, key: other.key })).toThrow(/key/);
  expect(() => server.setCertificate({ cert: 'x', key: 'y' })).toThrow();
  await expectAlive();
});

test('the webhook server fails to start if its address is in use', async () => {
  const second = new WebhookServer({
    host: '127.0.0.1',
    port,
    clock: systemClock,
    logger: createLogger('silent'),
    validator: localValidator,
    reviewers: new Map(),
  });
  await expect(second.listen()).rejects.toThrow('EADDRINUSE');
  await eventually(() => expectAlive());
});
