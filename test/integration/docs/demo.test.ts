import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { drawHalt, PICTURE } from '../../../tools/demo/picture.ts';
import { ensureBinaries } from '../../control-plane/build.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { listProcesses } from '../../support/processes.ts';
import { auditPolicies, configMaps, secrets } from '../../support/kinds.ts';
import { endWithThisProcess } from '../../control-plane/daemon.ts';

/** A run counts as hung after this long. */
const STEP_MS = 280_000;

interface Run {
  readonly process: ChildProcess;
  out(): string;
  err(): string;
  readonly exit: Promise<number | null>;
}

let temp: string;
const running: Run[] = [];

beforeEach(async () => {
  temp = await mkdtemp(join(tmpdir(), 'audit-policy-demo-test-'));
});

afterEach(async () => {
  for (const run of running.splice(0)) {
    run.process.kill('SIGKILL');
    await run.exit;
  }
  await rm(temp, { recursive: true, force: true });
});

/** Starts the demo with its own temporary folder, where the test finds all files and programs that it leaves behind. */
function startDemo(args: string[] = [], settings: NodeJS.ProcessEnv = {}): Run {
  const env: NodeJS.ProcessEnv = { ...process.env, TMPDIR: temp, ...settings };
  // Jest sets this variable for its workers. Here, only the output stream may determine whether colors are used.
  delete env.FORCE_COLOR;
  const child = spawn(process.execPath, ['tools/demo/demo.ts', ...args], {
    cwd: REPO_ROOT,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  endWithThisProcess(child);
  const text = { out: '', err: '' };
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => (text.out += chunk));
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (text.err += chunk));
  const exit = once(child, 'close').then(() => child.exitCode);
  const run: Run = { process: child, out: () => text.out, err: () => text.err, exit };
  running.push(run);
  return run;
}

/** Returns the processes whose command line mentions the run's temporary folder. */
const listDemoProcesses = () => listProcesses().filter(({ args }) => args.includes(temp));

/** Checks that the run left no files or processes behind. The control plane's watchdog is killed last, and may take a moment to exit. */
async function expectNothingLeft(): Promise<void> {
  expect(await readdir(temp)).toEqual([]);
  await eventually(() => expect(listDemoProcesses()).toEqual([]));
}

/** Fills a folder with links to the programs that the control plane's watchdog needs, and returns it as a PATH. */
async function createPathWithoutGo(folder: string): Promise<string> {
  for (const name of ['cat', 'rm', 'sleep']) await symlink(`/bin/${name}`, join(folder, name));
  return folder;
}

/** Fails unless the patterns match lines in this order. */
function expectInOrder(lines: readonly string[], patterns: readonly RegExp[]): void {
  let rest = lines;
  for (const pattern of patterns) {
    expect(rest).toContainEqual(expect.stringMatching(pattern));
    rest = rest.slice(rest.findIndex((line) => pattern.test(line)) + 1);
  }
}

/** Masks times, ages and the Kubernetes version, which differ between runs, and the column widths that depend on them. */
function normalize(text: string): string {
  return text
    .replace(/\d{4}-\d\d-\d\d \d\d:\d\d(:\d\d)?/g, 'TIME')
    .replace(/(?<= )(\d+[ms])+(?= )/g, 'AGE')
    .replace(/v1\.\d+\.\d+/g, 'VERSION')
    .replace(/ +/g, ' ');
}

/** Checks the offline scene, and that its links point to existing files. */
function expectNoiseScene(out: string): void {
  expectInOrder(out.split('\n'), [
    /simulate --suggest/,
    /ci:deployer get deployments: saves \d+ MB/,
    /^✓ .* still passes lint/,
  ]);
  const links = (out.match(/file:\S+/g) ?? []).map((link) => fileURLToPath(link));
  expect(links).toEqual(['simulation.html', 'page.html'].map((file) => join(REPO_ROOT, 'reports', file)));
  expect(links.filter((file) => !existsSync(file))).toEqual([]);
}

// A whole run starts nine API servers, so one run covers the scenes and the options.
test('without Go or kubectl, the demo output matches the README, and --keep leaves the clusters running until Ctrl-C', async () => {
  const cache = await mkdtemp(`${temp}-cache-`);
  const run = startDemo(['--keep'], {
    KUBEBUILDER_ASSETS: dirname((await ensureBinaries()).etcd),
    XDG_CACHE_HOME: cache,
    JEST_WORKER_ID: undefined,
    PATH: await createPathWithoutGo(cache),
  });
  await eventually(
    () => expect(run.out().includes('kubectl edit') || run.process.exitCode !== null).toBe(true),
    {
      timeoutMs: STEP_MS,
      intervalMs: 200,
    },
  );
  expect(run.err()).toBe('');
  const out = run.out();
  const lines = out.trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(100);
  // The output does not go to a terminal, so it has no colors and no cursor movements.
  expect(out).not.toContain('\x1b');
  expect(out).not.toMatch(/unknown(?! field)|unconfirmed/i);
  expectInOrder(lines, [
    /^✓ One cluster goes first/,
    /^shops .* True +In place: \w{8} on 3 clusters$/,
    / alice .* 200 +get +secrets prod\/db-password$/,
    /denied the request: rule 1: unknown field "user"/,
    /^- +nonResourceURLs: /,
    /denied the request: rule 1 drops /,
    /injects a failure/,
    /^Status: +► In progress\. 0 of 3 clusters done/,
    /^Next: +Nothing to do/,
    /^ +shop-1 \(canary\) +\w{8}→\w{8} .* In progress: updating$/,
    /^Status: +✗ Halted since /,
    /^ +shop-2 and shop-3 keep revision \w{8}\.$/,
    /^Why: +The revision broke cluster "shop-1"/,
    /^ +kubectl audit-policy undo -n fleet shops --to \w{8}$/,
    /^ +shop-2 +\w{8} .* Waiting for the halt to end$/,
    /^ +shop-3 +\w{8} .* Waiting for the halt to end$/,
    /^… ClusterAuditPolicy "shops" is restored to revision \w{8}\.$/,
    /^✓ All three clusters are healthy, and log new requests/,
  ]);
  expectNoiseScene(out);

  const readme = await readFile(join(REPO_ROOT, 'README.md'), 'utf8');
  const excerpt = /^From the demo.*\n\n```\w*\n([^`]+)```/m.exec(readme)?.[1] ?? '';
  expect(excerpt).toMatch(/ alice .* secrets prod\/db-password\n$/);
  // A line "…" stands for lines that the README leaves out.
  for (const part of excerpt.split(/^…\n/m)) expect(normalize(out)).toContain(normalize(part));
  // To update the picture, run tools/demo/draw.ts.
  expect(normalize(await readFile(PICTURE, 'utf8'))).toBe(normalize(drawHalt(out)));

  const dir = /^export DEMO=(.*)$/m.exec(out)?.[1] ?? '';
  const management = await apiFromKubeconfig(join(dir, 'kubeconfig'));
  const { data } = await management.get(configMaps('fleet', 'shop-2-audit-policy'));
  const { status } = await management.get(auditPolicies('fleet', 'shops'));
  // Each cluster has its own prefix in etcd.
  expect(await management.list(secrets('prod'))).toEqual([]);
  management.close();
  const policyFile = join(dir, `shop-2/policy-${String(status?.hash)}.yaml`);
  expect(await readFile(policyFile, 'utf8')).toBe(data?.policy);
  expect(
    listDemoProcesses()
      .map(({ args }) => args)
      .join('\n'),
  ).toContain(`--audit-policy-file=${policyFile}`);
  const shop = await apiFromKubeconfig(join(dir, 'shop-2/kubeconfig'));
  expect(await shop.list(secrets('prod'))).toHaveLength(1);
  shop.close();

  run.process.kill('SIGINT');
  run.process.kill('SIGINT');
  expect({ code: await run.exit, err: run.err() }).toEqual({ code: 0, err: '' });
  await expectNothingLeft();
  await rm(cache, { recursive: true });
});

test('--tutorial leaves the first policy to the reader, and cleans up after Ctrl-C', async () => {
  const run = startDemo(['--tutorial']);
  await eventually(() => expect(run.out() + run.err()).toMatch(/^source |✗/m), { timeoutMs: STEP_MS });
  const script = /^source '(.*)'$/m.exec(run.out())?.[1] ?? '';
  expect({ hasScript: existsSync(script), err: run.err() }).toEqual({ hasScript: true, err: '' });
  const management = await apiFromKubeconfig(join(dirname(script), 'kubeconfig'));
  expect(await management.list(auditPolicies('fleet'))).toEqual([]);
  management.close();
  run.process.kill('SIGINT');
  expect(await run.exit).toBe(0);
  await expectNothingLeft();
});

test('a failed assertion fails the demo and is not shown with a check mark', async () => {
  const assets = await mkdtemp(`${temp}-assets-`);
  const { etcd, kubeApiserver } = await ensureBinaries();
  await symlink(etcd, join(assets, 'etcd'));
  // This kube-apiserver makes shop-2 write an audit log before any policy is delivered.
  const policy = join(REPO_ROOT, 'examples/recording/metadata.yaml');
  const wrapper = `#!/bin/sh
case "$*" in *--etcd-prefix=/shop-2*) set -- "$@" '--audit-policy-file=${policy}' --audit-log-path=shop-2/audit.log ;; esac
exec '${kubeApiserver}' "$@"
`;
  await writeFile(join(assets, 'kube-apiserver'), wrapper, { mode: 0o755 });
  const run = startDemo([], { KUBEBUILDER_ASSETS: assets });
  expect(await run.exit).toBe(1);
  expect(run.err()).toMatch(/✗ this claim is false: .* None has an audit log yet/);
  expect(run.out()).not.toMatch(/^✓/m);
  await expectNothingLeft();
  await rm(assets, { recursive: true });
});

test("the demo fails with the tail of the operator's log if the operator is killed, and cleans up", async () => {
  const run = startDemo();
  const operator = await eventually(
    () => {
      const found = listDemoProcesses().find(({ args }) => args.includes(' manager '));
      if (found === undefined) throw new Error(`no operator yet:\n${run.out()}${run.err()}`);
      return found;
    },
    { timeoutMs: STEP_MS, intervalMs: 100 },
  );
  process.kill(operator.pid, 'SIGKILL');
  expect(await run.exit).toBe(1);
  expect(run.err()).toMatch(/✗ the operator has ended; its log ends:/);
  await expectNothingLeft();
});

describe('on a machine without kube-apiserver and etcd', () => {
  const CACHE = '.cache/audit-policy-operator/bin';
  let home: string;

  beforeEach(async () => {
    // The name begins with `temp`, so that programs started from this folder also count as left behind.
    home = await mkdtemp(`${temp}-home-`);
  });

  afterEach(() => rm(home, { recursive: true, force: true }));

  /** Returns the environment of a user who has only the programs in ~/bin. */
  function buildBareEnv(path = ''): NodeJS.ProcessEnv {
    return {
      HOME: home,
      PATH: `${join(home, 'bin')}${path}`,
      AUDIT_POLICY_OFFLINE: '1',
      KUBEBUILDER_ASSETS: undefined,
      // Tests may not build programs, but the demo may.
      JEST_WORKER_ID: undefined,
      XDG_CACHE_HOME: undefined,
      XDG_DATA_HOME: undefined,
    };
  }

  test('the demo runs its offline steps while the binaries are being built, and Ctrl-C aborts the build', async () => {
    await mkdir(join(home, 'bin'));
    // Like the real `go`, this one has a child process, and leaves its temporary folder behind when it is interrupted.
    const go = `#!/bin/sh
[ "$1" = build ] || exit 0
mktemp -d
tail -f "$0"
`;
    await writeFile(join(home, 'bin/go'), go, { mode: 0o755 });
    // Hides the package managers of this machine, which would make the build unnecessary.
    await writeFile(join(home, 'bin/micromamba'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    const run = startDemo([], buildBareEnv(`:${process.env.PATH ?? ''}`));
    await eventually(() => expect(run.out()).toContain('The demo continues'), {
      timeoutMs: STEP_MS,
    });
    expectNoiseScene(run.out());
    expect(await readdir(join(home, CACHE))).toHaveLength(2);
    run.process.kill('SIGINT');
    expect({ code: await run.exit, err: run.err() }).toEqual({ code: 130, err: '' });
    expect(await readdir(join(home, CACHE))).toEqual([]);
    await expectNothingLeft();
  });

  test('if no source has the binaries, the demo names the download that failed', async () => {
    const server = createServer((_, response) => response.writeHead(404).end()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const mirror = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const env = {
      AUDIT_POLICY_OFFLINE: undefined,
      AUDIT_POLICY_ENVTEST_MIRROR: mirror,
      NO_PROXY: '127.0.0.1',
    };
    const run = startDemo([], { ...buildBareEnv(), ...env });
    expect(await run.exit.finally(() => server.close())).toBe(1);
    expect(run.err()).toContain(`the download of ${mirror}/envtest-`);
    expect(run.err()).toContain('HTTPS_PROXY');
  });

  test('without Go, the demo runs its offline steps and then recommends installing Go', async () => {
    const run = startDemo([], buildBareEnv());
    expect(await run.exit).toBe(1);
    expectNoiseScene(run.out());
    expect(run.err()).toMatch(
      /✗ go is not on PATH\. Install Go .*\nWithout Go, install micromamba, or set KUBEBUILDER_ASSETS/,
    );
    await expectNothingLeft();
  });
});
