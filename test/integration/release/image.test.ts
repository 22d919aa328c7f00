import { spawn, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sharedApi, sharedOperatorKubeconfig, type Api } from '../../support/api.ts';
import { copyImageFiles, readDockerfile, parseExecForm } from '../../support/dockerfile.ts';
import { eventually } from '../../support/eventually.ts';
import { listProcesses } from '../../support/processes.ts';
import { METADATA_RULES, fleet } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { createNamespace } from '../../support/namespace.ts';
import { endWithThisProcess } from '../../control-plane/daemon.ts';

/**
 * The image's files, laid out as in the Dockerfile and started through its entry point. The folders are read-only, and TMPDIR is the only
 * environment variable. If the tests run as root, the program runs as the image's user.
 */
const dockerfile = readDockerfile();
const image = dockerfile.stages.at(-1);
const IMAGE_USER = 65532;
const isRoot = process.getuid?.() === 0;

let api: Api;
let root: string;
let dist: string;
let node: string;

beforeAll(async () => {
  api = await sharedApi();
  root = mkdtempSync(join(tmpdir(), 'audit-policy-image-'));
  dist = mkdtempSync(join(tmpdir(), 'audit-policy-dist-'));
  execFileSync(process.execPath, ['build.mjs', dist], { stdio: 'inherit' });
  copyImageFiles(dockerfile, root, dist);
  mkdirSync(join(root, 'tmp'));
  // Another user may not have access to the folder of the Node.js that runs the tests.
  node = join(root, 'node');
  copyFileSync(process.execPath, node);
  chmodSync(node, 0o555);
  copyFileSync(sharedOperatorKubeconfig(), join(root, 'kubeconfig'));
  chmodSync(join(root, 'kubeconfig'), 0o444);
  for (const folder of [join(root, 'app'), join(root, 'tmp'), root]) chmodSync(folder, 0o555);
});
afterAll(() => {
  api.close();
  for (const folder of [root, join(root, 'app'), join(root, 'tmp')]) chmodSync(folder, 0o755);
  for (const folder of [root, dist]) rmSync(folder, { recursive: true });
});

/** Runs the entry point with these arguments instead of the image's command. */
function run(...command: string[]) {
  const [program, ...args] = parseExecForm(image, 'ENTRYPOINT');
  expect(program).toBe('/nodejs/bin/node');
  const child = spawn(
    node,
    [...args.map((arg) => (arg.startsWith('/') ? join(root, arg) : arg)), ...command],
    {
      cwd: join(root, 'app'),
      env: { TMPDIR: join(root, 'tmp') },
      ...(isRoot ? { uid: IMAGE_USER, gid: IMAGE_USER } : {}),
    },
  );
  endWithThisProcess(child);
  const seen = { out: '', err: '' };
  child.stdout.on('data', (chunk: Buffer) => (seen.out += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (seen.err += chunk.toString()));
  const ended = once(child, 'close').then(([code]: unknown[]) => code);
  return { child, seen, ended };
}

/** Returns every file with its time, size and mode. */
function listFiles(): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((path) => {
      const { mtimeMs, size, mode } = statSync(join(root, path));
      return `${path} ${String(mtimeMs)} ${String(size)} ${String(mode)}`;
    })
    .sort();
}

test('the image runs as the user that these tests use', () => {
  expect(image?.instructions.find(({ name }) => name === 'USER')?.text).toBe(`${IMAGE_USER}:${IMAGE_USER}`);
});

test('the image contains only the program, its licenses and its SBOM, and prints the version', async () => {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
  const { ended, seen } = run('--version');
  expect(await ended).toBe(0);
  expect(seen).toEqual({ out: `${version}\n`, err: '' });
  expect(readdirSync(join(root, 'app')).toSorted()).toEqual([
    'LICENSE',
    'THIRD_PARTY_LICENSES.txt',
    'audit-policy-operator.mjs',
    'sbom.spdx.json',
    'ship.mjs',
    'start.mjs',
  ]);
});

test('the operator runs without root, HOME or writable directories, and does not write any files', async () => {
  const objects = fleet(api, await createNamespace(api, 'image'));
  await objects.createPolicy('p', METADATA_RULES);
  await objects.createRelease('c');
  await objects.createDeployment('c', { auditPolicy: 'p' });
  const before = listFiles();
  const kubeconfig = join(root, 'kubeconfig');
  const { child, ended, seen } = run(
    ...parseExecForm(image, 'CMD'),
    '--kubeconfig',
    kubeconfig,
    '--watch-namespace',
    objects.namespace,
  );
  try {
    await eventually(async () => {
      const hash = dig(await objects.release('c'), 'spec', 'values', 'audit', 'policyRef', 'hash');
      expect(hash).toBe('da099788');
    });
    const user = listProcesses().find(({ pid }) => pid === child.pid)?.uid;
    expect(user).toBe(isRoot ? IMAGE_USER : process.getuid?.());
  } finally {
    child.kill('SIGTERM');
  }
  expect(await ended).toBe(0);
  expect(seen.err).toBe('');
  expect(listFiles()).toEqual(before);
});
