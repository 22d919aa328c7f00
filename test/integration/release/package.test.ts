import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet, METADATA_RULES } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import { createNamespace } from '../../support/namespace.ts';
import { OperatorProcess, Program, type BuiltProgram } from '../../support/operator-process.ts';

/** The package tarball, installed into an empty folder as a user would. An API server uses the audit policy in the same folder. */
let home: string;
let program: BuiltProgram;
let controlPlane: ControlPlane;
let api: Api;

/** Runs npm without the settings that `npm test` passes to the tests, such as its prefix. */
const npm = (...args: string[]): string =>
  execFileSync('npm', args, {
    encoding: 'utf8',
    env: { PATH: process.env.PATH, HOME: home, npm_config_update_notifier: 'false' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'audit-policy-package-'));
  // test/prepare.ts has already built what the `prepack` script would build.
  const file = npm('pack', '--ignore-scripts', '--loglevel=error', '--pack-destination', home).trim();
  npm('install', '--offline', '--no-audit', '--loglevel=error', '--prefix', home, join(home, file));
  program = {
    home,
    path: join(home, 'node_modules/.bin/audit-policy-operator'),
    remove: () => rmSync(home, { recursive: true }),
  };
  const auditPolicyFile = join(home, 'policy.yaml');
  copyFileSync('examples/recording/metadata.yaml', auditPolicyFile);
  controlPlane = await startControlPlane({ auditPolicyFile });
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api);
});

afterAll(async () => {
  api.close();
  await controlPlane.stop();
  program.remove();
});

async function run(...args: string[]) {
  const started = new Program(program, args);
  const { code } = await started.ended;
  return { code, out: started.out, err: started.err };
}

test('the plugin keeps a compile cache, and also runs if it cannot create one', () => {
  const start = (HOME: string) =>
    spawnSync(process.execPath, [program.path, '--version'], { env: { HOME }, encoding: 'utf8' });
  expect(start('/dev/null')).toMatchObject({ status: 0, stderr: '' });
  expect(start(home)).toMatchObject({ status: 0, stderr: '' });
  expect(
    readdirSync(join(home, '.cache/audit-policy-operator/node'), { recursive: true }).length,
  ).toBeGreaterThan(1);
});

test('the package has no dependencies', () => {
  const installed = readdirSync(join(home, 'node_modules')).filter((name) => !name.startsWith('.'));
  expect(installed).toEqual(['audit-policy-operator']);
});

test('the package includes every example', () => {
  const packed = join(home, 'node_modules/audit-policy-operator/examples');
  const list = (folder: string) => readdirSync(folder, { recursive: true }).sort();
  expect(list(packed)).toEqual(list('examples'));
});

test('the package does not have any scripts that npm 12 would block with a warning', () => {
  const manifest = readFileSync(join(home, 'node_modules/audit-policy-operator/package.json'), 'utf8');
  const { scripts } = JSON.parse(manifest) as { scripts: object };
  expect(['preinstall', 'install', 'postinstall', 'prepare'].filter((name) => name in scripts)).toEqual([]);
});

test('with an old Node.js, the message names the required version', () => {
  const pretend = `Object.defineProperty(process.versions, 'node', { value: '24.24.0' });`;
  const args = ['--import', `data:text/javascript,${encodeURIComponent(pretend)}`, program.path];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' })).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('needs Node.js 26') as string,
  });
});

test('the packaged operator delivers a policy, and the packaged CLI reads a real policy and audit log', async () => {
  const objects = fleet(api, await createNamespace(api, 'package'));
  await objects.createPolicy('p', METADATA_RULES);
  await objects.createRelease('c');
  await objects.createDeployment('c', { auditPolicy: 'p' });
  const manager = new OperatorProcess(program, controlPlane.kubeconfig, objects.namespace);
  try {
    await eventually(async () => {
      const hash = dig(await objects.release('c'), 'spec', 'values', 'audit', 'policyRef', 'hash');
      expect(hash).toBe('da099788');
    });
  } finally {
    expect(await manager.stop()).toEqual({ code: 0, signal: null });
  }

  // A stopped API server writes no more lines to the log.
  await controlPlane.stopApiserver('SIGKILL');
  expect(await run('validate', 'policy.yaml')).toMatchObject({ code: 0, err: '' });
  const { code, out } = await run('simulate', '-f', 'policy.yaml', '-o', 'json', controlPlane.logs.audit);
  expect(code).toBe(0);
  // The policy that recorded the log would write all of it again.
  const simulated: unknown = JSON.parse(out);
  const recorded = dig(simulated, 'log', 'recorded');
  expect(dig(recorded, 'events')).toBeGreaterThan(0);
  expect(dig(simulated, 'policies', 0, 'written')).toEqual(recorded);
});
