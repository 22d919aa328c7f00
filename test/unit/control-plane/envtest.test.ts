import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureBinaries } from '../../control-plane/build.ts';
import {
  downloadArchive,
  findLockedArchive,
  findSetupEnvtestFolder,
  type Archive,
} from '../../control-plane/envtest.ts';
import { startServer, type TestServer } from '../../support/http-server.ts';
import { restoreEnvAfterEach } from '../../support/environment.ts';

const PLATFORM = `${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;
const FILE = `envtest-v1.38.0-${PLATFORM}.tar.gz`;

let folder: string;
let archive: Archive;
let bytes: Buffer;
let server: TestServer | undefined;
let lines: string[];
const log = (line: string): void => void lines.push(line);

/** Creates an archive with the layout of the official archives. */
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'audit-policy-envtest-'));
  const programs = join(folder, 'controller-tools/envtest');
  mkdirSync(programs, { recursive: true });
  for (const name of ['kube-apiserver', 'etcd', 'kubectl'])
    writeFileSync(join(programs, name), `#!/bin/sh\necho ${name}\n`, { mode: 0o755 });
  execFileSync('tar', ['-czf', join(folder, FILE), '-C', folder, 'controller-tools']);
  bytes = readFileSync(join(folder, FILE));
  archive = { version: 'v1.38.0', file: FILE, sha512: createHash('sha512').update(bytes).digest('hex') };
});
afterAll(() => rmSync(folder, { recursive: true }));

restoreEnvAfterEach();
beforeEach(() => {
  lines = [];
  process.env.XDG_CACHE_HOME = mkdtempSync(join(folder, 'cache-'));
  // Under Jest, the cache refuses to download missing tools, but these tests are about the download itself.
  delete process.env.JEST_WORKER_ID;
  // CI and users set some of these variables.
  const settings = ['AUDIT_POLICY_OFFLINE', 'AUDIT_POLICY_ENVTEST_MIRROR', 'KUBEBUILDER_ASSETS'];
  const proxies = ['HTTP_PROXY', 'HTTPS_PROXY', 'http_proxy', 'https_proxy', 'NO_PROXY', 'no_proxy'];
  for (const name of [...settings, ...proxies]) Reflect.deleteProperty(process.env, name);
});
afterEach(async () => {
  await server?.close();
  server = undefined;
});

/** Starts a server for the releases, which redirects a download like GitHub. */
async function serve(answer: (response: ServerResponse) => void): Promise<TestServer> {
  return (server = await startServer(({ url }, response) => {
    const { pathname } = new URL(url, 'http://any');
    if (pathname === `/releases/envtest-v1.38.0/${FILE}`)
      response.writeHead(302, { location: '/asset' }).end();
    else if (pathname === '/asset') answer(response);
    else response.writeHead(404).end();
  }));
}

function listCached(): string[] {
  const bin = join(process.env.XDG_CACHE_HOME ?? '', 'audit-policy-operator/bin');
  return readdirSync(bin, { recursive: true, encoding: 'utf8' }).sort();
}

describe('a download', () => {
  test('a download stores the binaries in the cache, and is not repeated', async () => {
    const { url, received } = await serve((response) => response.end(bytes));
    process.env.AUDIT_POLICY_ENVTEST_MIRROR = `${url.origin}/releases/`;
    const target = await downloadArchive(archive, log);
    expect(execFileSync(join(target ?? '', 'kube-apiserver'), { encoding: 'utf8' })).toBe('kube-apiserver\n');
    expect(readdirSync(target ?? '').sort()).toEqual(['etcd', 'kube-apiserver']);
    expect(lines).toEqual([`downloading kube-apiserver v1.38.0 and etcd from ${url.host}`]);
    expect(await downloadArchive(archive, log)).toBe(target);
    expect(received).toHaveLength(2);
  });

  test.each<[string, (response: ServerResponse) => void, string]>([
    ['a wrong file', (response) => response.end('<html>'), 'the sha512 is not the one in the lock file'],
    ['a missing file', (response) => response.writeHead(404).end(), 'the server answered 404'],
    [
      'a truncated file',
      (response) => {
        response.writeHead(200, { 'content-length': bytes.length });
        response.write(bytes.subarray(0, 100), () => response.destroy());
      },
      'other side closed',
    ],
  ])('%s is reported in one line, and does not leave a file in the cache', async (_, answer, reason) => {
    process.env.AUDIT_POLICY_ENVTEST_MIRROR = `${(await serve(answer)).url.origin}/releases`;
    expect(await downloadArchive(archive, log)).toBeUndefined();
    expect(lines.slice(1).map((line) => line.replace(/http\S+\.tar\.gz/, 'URL'))).toEqual([
      `the download of URL failed: ${reason}`,
    ]);
    expect(listCached()).toEqual([]);
  });

  test('a download uses the proxy from the environment, unless NO_PROXY excludes it', async () => {
    const proxy = await serve((response) => response.end(bytes));
    process.env.HTTP_PROXY = proxy.url.origin;
    process.env.AUDIT_POLICY_ENVTEST_MIRROR = 'http://mirror.invalid/releases';
    process.env.NO_PROXY = 'mirror.invalid';
    expect(await downloadArchive(archive, log)).toBeUndefined();
    expect(lines.at(-1)).toMatch(/^the download of \S+ failed: getaddrinfo \w+ mirror\.invalid$/);
    expect(proxy.received).toEqual([]);

    process.env.NO_PROXY = '';
    expect(await downloadArchive(archive, log)).toBeDefined();
    expect(proxy.received.map(({ url }) => url)).toEqual([
      `http://mirror.invalid/releases/envtest-v1.38.0/${FILE}`,
      'http://mirror.invalid/asset',
    ]);
  });
});

test('a download from an unresponsive server times out, and the error suggests installing Go if it is missing', async () => {
  const silent = createServer(() => undefined).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  process.env.AUDIT_POLICY_ENVTEST_MIRROR = `https://127.0.0.1:${port}/releases`;
  process.env.XDG_DATA_HOME = folder;
  process.env.PATH = '/nowhere';
  await expect(ensureBinaries({ log })).rejects.toThrow('go is not on PATH. Install Go 1.27 or newer');
  expect(lines).toEqual([
    `downloading kube-apiserver v1.38.0 and etcd from 127.0.0.1:${port}`,
    expect.stringMatching(/^the download of \S+ failed: Connect Timeout Error/),
  ]);
  expect(listCached()).toEqual([]);
  silent.close();

  process.env.AUDIT_POLICY_OFFLINE = '1';
  await expect(ensureBinaries({ log })).rejects.toThrow('go is not on PATH');
  expect(lines).toHaveLength(2);
});

test('picks the newest matching version from the lock file and from the setup-envtest store', async () => {
  const lock = join(folder, 'lock');
  const sum = 'a'.repeat(128);
  const versions = ['1.38.10', '1.38.9', '1.39.0'];
  writeFileSync(lock, versions.map((version) => `${sum}  envtest-v${version}-${PLATFORM}.tar.gz\n`).join(''));
  const matchesVersion = (version: string): boolean => version.startsWith('v1.38.');
  expect((await findLockedArchive(matchesVersion, lock))?.version).toBe('v1.38.10');
  expect(await findLockedArchive((version) => version === 'v1.38.8', lock)).toBeUndefined();

  process.env.XDG_DATA_HOME = folder;
  // If the store is overlooked, nothing may be downloaded or compiled.
  Object.assign(process.env, { AUDIT_POLICY_OFFLINE: '1', PATH: '/nowhere' });
  const store = join(folder, 'kubebuilder-envtest/k8s');
  for (const version of versions) {
    mkdirSync(join(store, `${version}-${PLATFORM}`), { recursive: true });
    for (const program of version === '1.38.10' ? ['etcd'] : ['etcd', 'kube-apiserver'])
      writeFileSync(join(store, `${version}-${PLATFORM}`, program), '');
  }
  expect(await findSetupEnvtestFolder(matchesVersion)).toBe(join(store, `1.38.9-${PLATFORM}`));
  expect((await ensureBinaries({ log })).etcd).toBe(join(store, `1.38.9-${PLATFORM}/etcd`));
});

test('every version in the lock file has an archive for every platform', () => {
  const text = readFileSync('test/control-plane/envtest.lock', 'utf8');
  const names = [...text.matchAll(/^[0-9a-f]{128} {2}envtest-(v1\.\d+\.\d+)-(.+)\.tar\.gz$/gm)];
  const platforms = ['darwin-amd64', 'darwin-arm64', 'linux-amd64', 'linux-arm64'];
  const versions = [...new Set(names.map(([, version]) => version))];
  expect(versions).toContain('v1.38.0');
  expect(names.map(([, version, platform]) => `${version} ${platform}`)).toEqual(
    versions.flatMap((version) => platforms.map((platform) => `${version} ${platform}`)),
  );
});
