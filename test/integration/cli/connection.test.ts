// Compares how the real kubectl and the bundled plugin reach a real API server, through a proxy or after a login.
import { once } from 'node:events';
import { chmodSync, readFileSync, rmSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { loadConnection } from '../../../src/framework/kube/kubeconfig.ts';
import { loadSecretConnection } from '../../../src/framework/kube/secret-kubeconfig.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { readKubeconfig } from '../../support/kubeconfig.ts';
import { Reader } from '../../support/reader.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const COMMANDS = ['kubectl get --raw /api', 'kubectl audit-policy get -n kube-public'];
const folder = new TestFolder();
const { ca, server, token } = await readKubeconfig(sharedKubeconfig());
/** Only the proxies can reach this name. */
const HIDDEN = 'https://api.invalid:6443';
let reader: Reader;
let tunnels = 0;

function openTunnel(client: Duplex, greeting: string | Buffer): void {
  tunnels += 1;
  client.write(greeting);
  pipeline(client, connect(Number(new URL(server).port), '127.0.0.1'), client, () => undefined);
}

const PROXIES: Record<string, Server> = {
  'http://a%40b:p%3Aq@': createHttpServer().on('connect', ({ headers }, client) =>
    headers['proxy-authorization'] === `Basic ${btoa('a@b:p:q')}`
      ? openTunnel(client, 'HTTP/1.1 200 OK\r\n\r\n')
      : client.destroy(),
  ),
  // RFC 1928, without authentication.
  'socks5://': createServer((client) =>
    client.once('data', () => {
      client.write(Buffer.from([5, 0]));
      client.once('data', () => openTunnel(client, Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0])));
    }),
  ),
};
const getUrl = (prefix: string) => `${prefix}127.0.0.1:${(PROXIES[prefix]!.address() as AddressInfo).port}`;

function writeConfig(cluster: object, user: object = { token }): string {
  const clusters = [
    {
      name: 'a',
      cluster: { 'certificate-authority-data': btoa(ca), 'tls-server-name': 'localhost', ...cluster },
    },
  ];
  const contexts = [{ name: 'a', context: { cluster: 'a', user: 'a' } }];
  return folder.write(
    'config',
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'a',
      clusters,
      contexts,
      users: [{ name: 'a', user }],
    }),
  );
}

function writeLogin(script: string): void {
  const command = folder.write(
    'login',
    `#!/bin/sh\ncd ${folder.path}\necho 'Enter the code ABCD.' >&2\n${script}\n`,
  );
  chmodSync(command, 0o755);
  writeConfig({ server }, { exec: { apiVersion: 'client.authentication.k8s.io/v1beta1', command } });
}

async function expectSuccess(line: string): Promise<string> {
  const { code, out } = await reader.run(line);
  expect(`exit code ${code}: ${out}`).toMatch(/^exit code 0:/);
  return out;
}

beforeAll(async () => {
  reader = await Reader.start(writeConfig({ server }));
  for (const proxy of Object.values(PROXIES)) await once(proxy.listen(0, '127.0.0.1'), 'listening');
});
afterAll(async () => {
  for (const proxy of Object.values(PROXIES)) proxy.close();
  await reader.stop();
  folder.remove();
});

describe.each(COMMANDS)('%s', (command) => {
  test.each(Object.keys(PROXIES))('uses a proxy %s from HTTPS_PROXY or proxy-url', async (prefix) => {
    writeConfig({ server: HIDDEN });
    await expectSuccess(`HTTPS_PROXY=${getUrl(prefix)} NO_PROXY=.api.invalid ${command}`);
    writeConfig({ server: HIDDEN, 'proxy-url': getUrl(prefix) });
    await expectSuccess(`NO_PROXY='*' ${command}`);
  });

  test.each(Object.keys(PROXIES))(
    'checks the IP address in the certificate behind a proxy %s',
    async (prefix) => {
      const cluster = { 'proxy-url': getUrl(prefix), 'tls-server-name': undefined };
      writeConfig({ ...cluster, server });
      await expectSuccess(command);
      writeConfig({ ...cluster, server: server.replace('127.0.0.1', '127.0.0.2') });
      const { code, out } = await reader.run(command);
      expect(out).toMatch(/certificate.*127\.0\.0\.2/);
      expect(code).not.toBe(0);
    },
  );

  test('uses a proxy whose URL has no scheme', async () => {
    writeConfig({ server: HIDDEN });
    await expectSuccess(`HTTPS_PROXY=${getUrl('http://a%40b:p%3Aq@').replace('http://', '')} ${command}`);
  });

  test('reaches an IPv6 address through a SOCKS proxy', async () => {
    writeConfig({ server: server.replace('127.0.0.1', '[::1]'), 'proxy-url': getUrl('socks5://') });
    await expectSuccess(command);
  });

  // 0.0.0.0 also reaches this machine, but does not count as a loopback address.
  test.each([
    ['127.0.0.1', '', false],
    ['0.0.0.0', '0.0.0.0/8', false],
    ['0.0.0.0', '10.0.0.0/8', true],
  ])('for %s with NO_PROXY=%j, uses the proxy: %s', async (host, exceptions, isProxied) => {
    writeConfig({ server: server.replace('127.0.0.1', host) });
    tunnels = 0;
    await expectSuccess(`https_proxy=${getUrl('socks5://')} NO_PROXY=${exceptions} ${command}`);
    expect(tunnels > 0).toBe(isProxied);
  });

  test('shows a login prompt while the login waits for the user', async () => {
    const credential = {
      apiVersion: 'client.authentication.k8s.io/v1beta1',
      kind: 'ExecCredential',
      status: { token },
    };
    rmSync(`${folder.path}/info`, { force: true });
    writeLogin(`echo "$KUBERNETES_EXEC_INFO" > info
for i in $(seq 600); do grep -q ABCD shown && echo '${JSON.stringify(credential)}' && exit; sleep 0.1; done; exit 1`);
    await expectSuccess(`${command} 2> ${folder.path}/shown`);
    expect(JSON.parse(readFileSync(`${folder.path}/info`, 'utf8'))).toEqual({
      ...credential,
      status: undefined,
      spec: { interactive: false },
    });
  });
});

test.each(Object.keys(PROXIES))('the plugin uses a proxy %s on a busy machine', async (prefix) => {
  // The process stalls after it starts each handshake, so the server answers before the request gets the socket.
  const stall = folder.write(
    'stall.cjs',
    `const tls = require('node:tls');
const { connect } = tls;
tls.connect = (...args) => {
  const socket = connect(...args);
  console.error('stalled');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  return socket;
};`,
  );
  writeConfig({ server: HIDDEN, 'proxy-url': getUrl(prefix) });
  expect(await expectSuccess(`NODE_OPTIONS='--require "${stall}"' ${COMMANDS[1]}`)).toContain('stalled');
});

test('the plugin asks only once if the login fails', async () => {
  writeLogin('echo expired >&2; exit 1');
  const { code, out } = await reader.run(COMMANDS[1]!);
  expect(out).toMatch(/^Enter the code ABCD.\nexpired\n[^\n]*the login has failed \(expired\)/);
  expect(code).toBe(2);
});

test("verify uses the proxy for a cluster's Secret, but the operator uses none", async () => {
  const [path, env] = [writeConfig({ server: HIDDEN }), { HTTPS_PROXY: getUrl('socks5://') }];
  expect((await loadSecretConnection(readFileSync(path, 'utf8'), '', env).credentials(false)).proxyUrl).toBe(
    env.HTTPS_PROXY,
  );
  expect((await loadConnection({ path, env }).credentials(false)).proxyUrl).toBeUndefined();
});
