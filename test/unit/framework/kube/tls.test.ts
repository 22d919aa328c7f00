import { once } from 'node:events';
import { Agent, get as httpsGet } from 'node:https';
import { type AddressInfo, createServer, type Socket } from 'node:net';

import { exchange } from '../../../../src/framework/kube/exchange.ts';
import { HttpTransport } from '../../../../src/framework/kube/http-transport.ts';
import { allowEarlyHandshake } from '../../../../src/framework/kube/tunnel.ts';
import { type Authority, createAuthority } from '../../../support/certificates.ts';
import { eventually } from '../../../support/eventually.ts';
import { sendJson, startServer, type TestServer } from '../../../support/http-server.ts';
import { createSleeplessClock, TestConnection } from '../../../support/test-connection.ts';

const get = { method: 'GET', path: '/' } as const;

/** The part of a TLS socket that the test needs. Without a client certificate, `getPeerCertificate` returns an empty object. */
interface PeerSocket {
  getPeerCertificate(): { readonly subject?: { readonly CN?: string } };
}

describe('TLS', () => {
  let first: Authority;
  let second: Authority;
  let server: TestServer;
  let connection: TestConnection;
  let transport: HttpTransport;
  const clock = createSleeplessClock();
  const seen: string[] = [];

  beforeEach(async () => {
    first = createAuthority('first authority');
    second = createAuthority('second authority');
    seen.length = 0;
    server = await startServer(
      ({ socket }, response) => {
        const { subject } = (socket as unknown as PeerSocket).getPeerCertificate();
        seen.push(String(subject?.CN));
        sendJson(response, 200, {});
      },
      {
        ...first.issue('server', ['127.0.0.1']),
        ca: [first.ca, second.ca],
        requestCert: true,
        rejectUnauthorized: false,
      },
    );
    connection = new TestConnection(server.url);
    transport = new HttpTransport({ connection, clock, random: () => 0, userAgent: 'test' });
  });
  const cleanups: (() => unknown)[] = [];
  afterEach(async () => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
    transport.close();
    await server.close();
  });

  function trust(authority: Authority, client?: string): void {
    const tls = { ca: authority.ca, ...(client === undefined ? {} : first.issue(client)) };
    connection.current = { headers: {}, tls, proxyUrl: undefined };
  }

  test('rejects a server certificate from an untrusted CA with a certificate error', async () => {
    trust(second);
    await expect(transport.request(get)).rejects.toMatchObject({
      code: 'Network',
      message: expect.stringMatching(/API server 127\.0\.0\.1:\d+: not reachable \(.*certificate/) as string,
    });
    expect(server.received).toEqual([]);
  });

  test('reuses connections until the client certificate changes', async () => {
    trust(first, 'alice');
    for (let count = 0; count < 5; count += 1) await transport.request(get);
    expect(server.connections).toBe(1);

    // The reloaded files are unchanged, so the connection is reused.
    clock.skewMs += 11_000;
    await transport.request(get);
    expect(server.connections).toBe(1);

    // Rotate the client certificate.
    trust(first, 'bob');
    clock.skewMs += 11_000;
    await transport.request(get);
    expect([server.connections, seen]).toEqual([
      2,
      ['alice', 'alice', 'alice', 'alice', 'alice', 'alice', 'bob'],
    ]);

    // Rotate the CA on both sides.
    server.setCertificate(second.issue('server', ['127.0.0.1']));
    trust(second, 'bob');
    clock.skewMs += 11_000;
    await transport.request(get);
    expect(server.connections).toBe(3);
  });

  test('an in-flight request completes on its old connection when certificates rotate', async () => {
    trust(first);
    let answer: (() => void) | undefined;
    const slow = await startServer(
      (_, response) => {
        if (answer === undefined) answer = () => sendJson(response, 200, 'late');
        else sendJson(response, 200, 'soon');
      },
      first.issue('server', ['127.0.0.1']),
    );
    const slowConnection = new TestConnection(slow.url);
    slowConnection.current = connection.current;
    const own = new HttpTransport({ connection: slowConnection, clock, random: () => 0, userAgent: 'test' });
    cleanups.push(
      () => slow.close(),
      () => own.close(),
    );
    const underWay = own.request(get);
    while (slow.received.length === 0) await new Promise((resolve) => setImmediate(resolve));
    slowConnection.current = { headers: {}, tls: { ca: first.ca + second.ca }, proxyUrl: undefined };
    clock.skewMs += 11_000;
    expect((await own.request(get)).body).toBe('soon');
    answer?.();
    expect((await underWay).body).toBe('late');
    // The old connection closes after its last request.
    await eventually(() => expect(slow.openConnections).toBe(1));
  });

  test('verifies the server certificate against an overridden server name', async () => {
    server.setCertificate(first.issue('server', ['kubernetes.default']));
    trust(first);
    await expect(transport.request(get)).rejects.toMatchObject({ code: 'Network' });
    connection.current = {
      headers: {},
      tls: { ca: first.ca, servername: 'kubernetes.default' },
      proxyUrl: undefined,
    };
    clock.skewMs += 11_000;
    await expect(transport.request(get)).resolves.toMatchObject({ status: 200 });
  });

  test('an agent that allows an early handshake still discards a stray response', async () => {
    const agent = allowEarlyHandshake(new Agent({ ca: first.ca, keepAlive: true }));
    cleanups.push(() => agent.destroy());
    const getStatus = () =>
      new Promise((resolve, reject) => {
        httpsGet(server.url, { agent }, (response) => resolve(response.resume().statusCode)).on(
          'error',
          reject,
        );
      });
    await Promise.all([getStatus(), once(agent, 'free')]);
    server.received[0]!.socket.write('HTTP/1.1 418 Stray\r\ncontent-length: 0\r\n\r\n');
    // Block the event loop, so that the response arrives but stays unread.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    expect(await getStatus()).toBe(200);
    expect(server.connections).toBe(2);
  });

  test('the connect timeout fires if the server never starts the TLS handshake', async () => {
    const sockets: Socket[] = [];
    const mute = createServer((socket) => sockets.push(socket));
    await new Promise<void>((resolve) => mute.listen(0, '127.0.0.1', resolve));
    cleanups.push(async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => mute.close(resolve));
    });
    const { port } = mute.address() as AddressInfo;
    const request = {
      server: new URL(`https://127.0.0.1:${port}`),
      agent: new Agent(),
      method: 'GET',
      path: '/',
      headers: {},
      clock,
      connectTimeoutMs: 50,
      timeoutMs: 10_000,
      timeoutCovers: 'all',
    } as const;
    const reader = () => ({ chunk: () => undefined, end: () => undefined });
    await expect(exchange(request, reader)).rejects.toMatchObject({
      code: 'Timeout',
      message: `API server 127.0.0.1:${port}: no connection within 50 ms`,
    });
  });
});
