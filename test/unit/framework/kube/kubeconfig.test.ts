import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';

import { stringify } from 'yaml';

import {
  KubeConfigError,
  loadConnection,
  type ConfigOverrides,
} from '../../../../src/framework/kube/kubeconfig.ts';

interface KubeconfigParts {
  readonly server?: string;
  readonly cluster?: object;
  readonly user?: object;
  readonly name?: string;
  readonly current?: string;
}

function kubeconfig({
  cluster = {},
  current,
  name = 'one',
  server = 'https://one.example:6443',
  user = {},
}: KubeconfigParts): string {
  return stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': current ?? name,
    clusters: [{ name: `c-${name}`, cluster: { server, ...cluster } }],
    users: [{ name: `u-${name}`, user }],
    contexts: [{ name, context: { cluster: `c-${name}`, user: `u-${name}`, namespace: `n-${name}` } }],
  });
}

describe('loadConnection', () => {
  let dir: string;
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
  });
  afterEach(() => rm(dir, { recursive: true }));

  async function file(name: string, content: string): Promise<string> {
    const path = join(dir, name);
    await writeFile(path, content);
    return path;
  }
  const base64 = (text: string): string => Buffer.from(text).toString('base64');

  test('loadConnection reads the server, namespace, certificates and token from a kubeconfig', async () => {
    const path = await file(
      'config',
      kubeconfig({
        cluster: { 'certificate-authority-data': base64('CA'), 'tls-server-name': 'kubernetes' },
        user: {
          token: 'secret',
          'client-certificate-data': base64('CERT'),
          'client-key-data': base64('KEY'),
        },
      }),
    );
    const connection = loadConnection({ path, env: {} });
    expect([connection.server.href, connection.namespace]).toEqual(['https://one.example:6443/', 'n-one']);
    const { headers, proxyUrl, tls } = await connection.credentials(false);
    expect(headers).toEqual({ authorization: 'Bearer secret' });
    expect(Object.fromEntries(Object.entries(tls).map(([name, value]) => [name, String(value)]))).toEqual({
      ca: 'CA',
      cert: 'CERT',
      key: 'KEY',
      servername: 'kubernetes',
    });
    expect(proxyUrl).toBeUndefined();
  });

  test('loadConnection supports basic auth, tokens with impersonation, and anonymous access', async () => {
    const loadHeaders = async (user: object): Promise<unknown> => {
      const path = await file('config', kubeconfig({ user }));
      return (await loadConnection({ path, env: {} }).credentials(false)).headers;
    };
    expect(await loadHeaders({ username: 'a', password: 'b' })).toEqual({
      authorization: `Basic ${base64('a:b')}`,
    });
    expect(await loadHeaders({ token: 't', as: 'admin' })).toEqual({
      authorization: 'Bearer t',
      'impersonate-user': 'admin',
    });
    expect(await loadHeaders({})).toEqual({});
  });

  test('runs the exec plugin again when the server rejects its credentials', async () => {
    const script = `
      const fs = require('node:fs');
      const count = fs.existsSync(process.argv[1]) ? Number(fs.readFileSync(process.argv[1], 'utf8')) + 1 : 1;
      fs.writeFileSync(process.argv[1], String(count));
      console.log(JSON.stringify({ status: { token: 'token-' + count } }));`;
    const exec = {
      apiVersion: 'client.authentication.k8s.io/v1',
      command: process.execPath,
      args: ['-e', script, join(dir, 'count')],
    };
    const path = await file('config', kubeconfig({ user: { exec } }));
    const connection = loadConnection({ path, env: {} });
    const tokens: unknown[] = [];
    for (const isRefused of [false, false, true, false]) {
      tokens.push((await connection.credentials(isRefused)).headers.authorization);
    }
    expect(tokens).toEqual(['Bearer token-1', 'Bearer token-1', 'Bearer token-2', 'Bearer token-2']);
  });

  test("passes the cluster's exec extension to the operator's exec plugin", async () => {
    const script = `console.log(JSON.stringify({ status: JSON.parse(process.env.KUBERNETES_EXEC_INFO).spec.cluster.config }))`;
    const exec = { command: process.execPath, args: ['-e', script], provideClusterInfo: true };
    const extensions = [{ name: 'client.authentication.k8s.io/exec', extension: { token: 'shoot' } }];
    const path = await file('config', kubeconfig({ cluster: { extensions }, user: { exec } }));
    const { headers } = await loadConnection({ path, env: {} }).credentials(false);
    expect(headers).toEqual({ authorization: 'Bearer shoot' });
  });

  test.each([
    ['context "one" has no cluster', { contexts: [{ name: 'one', context: { namespace: 'fleet' } }] }],
    ['cluster "c-one" of context "one" has no server', { clusters: [{ name: 'c-one', cluster: {} }] }],
  ])('reports that %s, even if a later file has a complete entry', async (message, first) => {
    const files = [await file('first', stringify(first)), await file('second', kubeconfig({}))];
    expect(() => loadConnection({ env: { KUBECONFIG: files.join(delimiter) } })).toThrow(message);
  });

  test('picks up changes to the CA file and to the token in the kubeconfig', async () => {
    const ca = await file('ca.crt', 'old CA');
    const path = await file(
      'config',
      kubeconfig({ cluster: { 'certificate-authority': ca }, user: { token: 'old' } }),
    );
    const connection = loadConnection({ path, env: {} });
    await writeFile(ca, 'new CA');
    expect(String((await connection.credentials(false)).tls.ca)).toBe('new CA');
    await file('config', kubeconfig({ cluster: { 'certificate-authority': ca }, user: { token: 'new' } }));
    expect((await connection.credentials(false)).headers).toEqual({ authorization: 'Bearer new' });
  });

  test('trims the trailing newline from a token file, and rereads the file if the server rejects the token', async () => {
    const token = await file('token', 'old\n');
    const path = await file('config', kubeconfig({ user: { tokenFile: token } }));
    const connection = loadConnection({ path, env: {} });
    expect((await connection.credentials(false)).headers).toEqual({ authorization: 'Bearer old' });
    await writeFile(token, 'new\n');
    expect((await connection.credentials(true)).headers).toEqual({ authorization: 'Bearer new' });
  });

  test('loadConnection returns the proxy if proxy-url is set', async () => {
    const path = await file('config', kubeconfig({ cluster: { 'proxy-url': 'http://proxy.example:3128' } }));
    expect((await loadConnection({ path, env: {} }).credentials(false)).proxyUrl).toBeDefined();
  });

  test('loadConnection accepts a server without TLS, such as kubectl proxy', async () => {
    const path = await file('config', kubeconfig({ server: 'http://127.0.0.1:8001' }));
    const connection = loadConnection({ path, env: {} });
    expect(connection.server.protocol).toBe('http:');
    expect((await connection.credentials(false)).headers).toEqual({});
  });

  test('loadConnection finds the named context in the files listed in KUBECONFIG, and reports a missing kubeconfig', async () => {
    const one = await file('one', kubeconfig({ name: 'one' }));
    const two = await file('two', kubeconfig({ name: 'two', server: 'https://two.example' }));
    const KUBECONFIG = [join(dir, 'missing'), await file('empty', ''), one, two].join(delimiter);
    expect(loadConnection({ env: { KUBECONFIG } }).server.host).toBe('one.example:6443');
    expect(loadConnection({ env: { KUBECONFIG }, context: 'two' }).server.host).toBe('two.example');
    expect(loadConnection({ path: two, env: { KUBECONFIG } }).server.host).toBe('two.example');
    expect(() => loadConnection({ env: { HOME: dir } })).toThrow('kubeconfig: not found. Set --kubeconfig');
  });

  test('overrides take precedence over the kubeconfig', async () => {
    const one = kubeconfig({ name: 'one', user: { 'client-certificate-data': base64('CERT') } });
    const two = kubeconfig({
      name: 'two',
      cluster: { 'certificate-authority-data': base64('CA'), 'tls-server-name': 'two' },
      user: { token: 'two' },
    });
    const KUBECONFIG = [await file('one', one), await file('two', two)].join(delimiter);
    const ca = await file('ca', 'OTHER');
    const loadWithOverrides = async (
      overrides: ConfigOverrides,
      env: Record<string, string> = { KUBECONFIG },
    ) => {
      const connection = loadConnection({ env, overrides });
      const { headers, tls } = await connection.credentials(false);
      const texts = Object.entries(tls).map(([name, value]) => [name, String(value)] as const);
      return Object.fromEntries([['href', connection.server.href], ...Object.entries(headers), ...texts]);
    };
    const href = 'https://one.example:6443/';
    expect(await loadWithOverrides({ cluster: 'c-two', user: 'u-two' })).toEqual({
      href,
      authorization: 'Bearer two',
      ca: 'CA',
      servername: 'two',
    });
    // The client certificate is dropped, because it would take precedence over the token.
    expect(await loadWithOverrides({ token: 'mine' })).toEqual({ href, authorization: 'Bearer mine' });
    const server = 'https://other.example/';
    expect(await loadWithOverrides({ cluster: 'c-two', server, certificateAuthority: ca })).toEqual({
      href: server,
      cert: 'CERT',
      ca: 'OTHER',
    });
    expect(
      await loadWithOverrides(
        { server, token: 't', tlsServerName: 'x', insecureSkipTlsVerify: true },
        { HOME: dir },
      ),
    ).toEqual({ href: server, authorization: 'Bearer t', servername: 'x', rejectUnauthorized: 'false' });
  });

  test.each([
    ['a missing file', undefined, /kubeconfig .*config: cannot be read \(ENOENT/],
    ['invalid content', 'just text', /kubeconfig .*config: (cannot be read|current-context is missing)/],
    ['an empty file', '', /kubeconfig .*config: (cannot be read|current-context is missing)/],
    [
      'no current context',
      stringify({ clusters: [], contexts: [], users: [] }),
      /kubeconfig .*config: current-context is missing/,
    ],
    [
      'an unknown context',
      kubeconfig({ current: 'other' }),
      /kubeconfig .*config: context "other" does not exist. Available contexts: one/,
    ],
    [
      'a server that is not a URL',
      kubeconfig({ server: 'nowhere' }),
      /server "nowhere" is not an http or https URL/,
    ],
    [
      'a missing cluster',
      kubeconfig({}).replace('- name: c-one', '- name: else'),
      /cluster "c-one" of context "one" does not exist/,
    ],
    [
      'a missing user',
      kubeconfig({}).replace('- name: u-one', '- name: else'),
      /user "u-one" of context "one" does not exist/,
    ],
  ])('loadConnection reports a clear error for %s', async (_, content, message) => {
    const path = content === undefined ? join(dir, 'config') : await file('config', content);
    expect(() => loadConnection({ path, env: {} })).toThrow(KubeConfigError);
    expect(() => loadConnection({ path, env: {} })).toThrow(message);
  });

  test('the error for a malformed kubeconfig does not reveal its contents', async () => {
    const path = await file('config', 'token: SECRET\n  users: [SECRET');
    const message = (): string => {
      try {
        loadConnection({ path, env: {} });
      } catch (error) {
        return String(error);
      }
      return '';
    };
    expect(message()).toMatch(/kubeconfig .*: cannot be read/);
    expect(message()).not.toContain('SECRET');
  });
});
