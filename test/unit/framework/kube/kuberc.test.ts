import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { loadConnection } from '../../../../src/framework/kube/kubeconfig.ts';
import { run } from '../../cli/run.ts';

const home = mkdtempSync(join(tmpdir(), 'kuberc-'));
const kuberc = join(home, '.kube', 'kuberc');
const trace = join(home, 'trace');
const kubeconfig = join(home, 'config');

beforeAll(() => {
  mkdirSync(join(home, '.kube'));
  const script = `
    require('node:fs').writeFileSync(${JSON.stringify(trace)}, '');
    console.log(JSON.stringify({ status: { token: 'of-the-program' } }));`;
  const exec = {
    apiVersion: 'client.authentication.k8s.io/v1',
    command: process.execPath,
    args: ['-e', script],
  };
  writeFileSync(
    kubeconfig,
    stringify({
      'current-context': 'one',
      clusters: [{ name: 'one', cluster: { server: 'https://127.0.0.1:1' } }],
      users: [
        { name: 'program', user: { exec } },
        { name: 'old-program', user: { 'auth-provider': { name: 'exec', config: { exec } } } },
        { name: 'token', user: { token: 'own' } },
      ],
      contexts: [
        { name: 'one', context: { cluster: 'one', user: 'program' } },
        { name: 'old', context: { cluster: 'one', user: 'old-program' } },
        { name: 'token', context: { cluster: 'one', user: 'token' } },
      ],
    }),
  );
});
afterEach(() => {
  rmSync(kuberc, { force: true });
  rmSync(trace, { force: true });
});
afterAll(() => {
  rmSync(home, { recursive: true });
});

const preferences = (rules: object, version = 'v1beta1'): string =>
  stringify({ apiVersion: `kubectl.config.k8s.io/${version}`, kind: 'Preference', ...rules });
const DENY_ALL = preferences({ credentialPluginPolicy: 'DenyAll' });
const allow = (command: string): string =>
  preferences({ credentialPluginPolicy: 'Allowlist', credentialPluginAllowlist: [{ command }] });

/** Authenticates as this context's user, and returns the resulting `authorization` header. */
async function login(env: Record<string, string> = {}, context?: string): Promise<unknown> {
  const connection = loadConnection({ path: kubeconfig, context, env: { HOME: home, ...env } });
  return (await connection.credentials(false)).headers.authorization;
}

describe('the exec credential plugin runs', () => {
  test.each([
    ['without a kuberc', undefined],
    ['with an empty kuberc', '# nothing yet\n'],
    ['with preferences that do not restrict it', preferences({ aliases: [] })],
    ['with v1alpha1 preferences', preferences({ aliases: [] }, 'v1alpha1')],
    ['when it is on the allowlist', allow(process.execPath)],
  ])('%s', async (_, content) => {
    if (content !== undefined) writeFileSync(kuberc, content);
    expect(await login()).toBe('Bearer of-the-program');
    expect(existsSync(trace)).toBe(true);
  });

  test('the exec plugin runs when kuberc is disabled with KUBERC=off', async () => {
    writeFileSync(kuberc, DENY_ALL);
    expect(await login({ KUBERC: 'off' })).toBe('Bearer of-the-program');
  });
});

describe('the exec credential plugin does not run', () => {
  test.each([
    ['for DenyAll', DENY_ALL, 'DenyAll'],
    [
      'when it is not on the allowlist',
      allow('/usr/bin/other'),
      'not permitted by the credential plugin allowlist',
    ],
    [
      'when a document for older versions comes first',
      `${preferences({}, 'v1alpha1')}---\n${DENY_ALL}`,
      'DenyAll',
    ],
  ])('%s', async (_, content, message) => {
    writeFileSync(kuberc, content);
    await expect(login()).rejects.toThrow(message);
    await expect(login({}, 'old')).rejects.toThrow(message);
    expect(existsSync(trace)).toBe(false);
  });

  test('KUBECTL_KUBERC=false does not allow the exec plugin to run, because kubectl 1.38 no longer supports that variable', async () => {
    writeFileSync(kuberc, DENY_ALL);
    await expect(login({ KUBECTL_KUBERC: 'false' })).rejects.toThrow('DenyAll');
    expect(existsSync(trace)).toBe(false);
  });

  test.each([
    ['invalid YAML', 'a: b: c', 'invalid YAML: '],
    [
      'a different kind',
      'kind: Config',
      'no document has apiVersion kubectl.config.k8s.io/v1beta1 and kind Pref',
    ],
    ['an unknown policy', preferences({ credentialPluginPolicy: 'Deny' }), "unknown plugin policy: 'Deny'"],
  ])('the exec plugin does not run when the kuberc is malformed: %s', async (_, content, message) => {
    writeFileSync(kuberc, content);
    await expect(login()).rejects.toThrow(`kuberc ${kuberc}: cannot be used (${message}`);
    expect(existsSync(trace)).toBe(false);
    // A user without an exec plugin does not depend on the kuberc and can still authenticate.
    expect(await login({}, 'token')).toBe('Bearer own');
  });
});

test('a command fails immediately and explains why if kuberc denies the plugin; --kuberc or KUBERC selects another kuberc', async () => {
  const other = join(home, 'other');
  writeFileSync(other, DENY_ALL);
  const args = ['get', 'policies', '--kubeconfig', kubeconfig];
  const denied = {
    code: 2,
    out: '',
    err: `error: kuberc: Exec credential plugin '${process.execPath}' not allowed: policy set to 'DenyAll'. Allow the program there, or use another context.\n`,
  };
  expect(await run([...args, '--kuberc', other], { env: { HOME: home } })).toEqual(denied);
  expect(await run(args, { env: { HOME: home, KUBERC: other } })).toEqual(denied);
  expect(existsSync(trace)).toBe(false);
  const missing = join(home, 'missing');
  expect(await run([...args, '--kuberc', missing], { env: { HOME: home } })).toMatchObject({
    code: 2,
    err: expect.stringContaining(`error: kuberc ${missing}: cannot be used (ENOENT`) as string,
  });
});
