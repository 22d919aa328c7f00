import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { renderKubeconfig } from '../../control-plane/credentials.ts';
import { sharedApi, sharedKubeconfig, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES, fleet, type Fleet } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import {
  auditPolicies,
  clusterDeployments,
  configMaps,
  controllerRevisions,
  coreEvents,
  helmReleases,
  leases,
} from '../../support/kinds.ts';
import { createNamespace, createServiceAccount, createKubeconfig } from '../../support/namespace.ts';
import { buildProgram, Program, type BuiltProgram, WITH_GAPS } from '../../support/operator-process.ts';

const running = new Set<Program>();
let program: BuiltProgram;
let api: Api;
let namespace: string;
let objects: Fleet;

beforeAll(async () => {
  program = buildProgram();
  api = await sharedApi();
  namespace = await createNamespace(api, 'process');
  objects = fleet(api, namespace);
  await objects.createPolicy('metadata', METADATA_RULES);
  await objects.createPolicy('request', REQUEST_RULES);
});

afterEach(async () => {
  for (const each of running) await each.kill();
});

afterAll(() => {
  api.close();
  program.remove();
});

function start(args: readonly string[], env: Record<string, string> = {}, file = program.path): Program {
  const started = new Program(program, args, { ...WITH_GAPS, ...env }, file);
  running.add(started);
  void started.ended.then(() => running.delete(started));
  return started;
}

/** Sends a signal, and returns how the process exited and how many milliseconds that took. */
async function stop(started: Program, by?: NodeJS.Signals) {
  const sentAt = performance.now();
  return { ...(await started.stop(by)), ms: performance.now() - sentAt };
}

function startManager(...args: string[]): Program {
  return start(['manager', '--watch-namespace', namespace, ...args], {
    AUDIT_POLICY_KUBECONFIG: sharedKubeconfig(),
  });
}

/** Returns the resourceVersion of every object in the namespace that the operator could change. */
async function readResourceVersions(): Promise<Record<string, string | undefined>> {
  const kinds = [
    auditPolicies,
    clusterDeployments,
    helmReleases,
    configMaps,
    controllerRevisions,
    coreEvents,
    leases,
  ];
  const all = (await Promise.all(kinds.map((kind) => api.list(kind(namespace))))).flat();
  return Object.fromEntries(
    all.map(({ kind, metadata }) => [`${kind}/${metadata.name}`, metadata.resourceVersion]),
  );
}

async function readDeployedHash(cluster: string): Promise<unknown> {
  return dig(await objects.release(cluster), 'spec', 'values', 'audit', 'policyRef', 'hash');
}

const QUIET_MS = 1000;
const waitQuietPeriod = () => new Promise((resolve) => setTimeout(resolve, QUIET_MS));
/** A slower shutdown must have waited for a timer or a watch. A Pod's grace period is 30 seconds. */
const STOP_MS = 9000;

describe('manager', () => {
  test('the manager delivers a policy, exits with 0 immediately on SIGTERM, and does not write anything on a second run', async () => {
    await objects.createRelease('c');
    await objects.createDeployment('c', { auditPolicy: 'metadata' });
    const first = startManager();
    await eventually(async () => expect(await readDeployedHash('c')).toBe('da099788'));
    await eventually(async () => {
      const conditions = dig(await objects.deployment('c'), 'status', 'conditions', 0);
      expect(conditions).toMatchObject({
        type: 'ClusterAuditPolicyReady',
        status: 'True',
        reason: 'Succeeded',
      });
    });
    await eventually(async () => expect(await api.list(coreEvents(namespace))).not.toEqual([]));
    const { ms, ...ended } = await stop(first);
    expect(ended).toEqual({ code: 0, signal: null });
    expect(ms).toBeLessThan(STOP_MS);
    expect(first.err).toBe('');
    expect(first.log()[0]).toMatchObject({
      level: 'info',
      msg: 'starting',
      server: `${api.server}/`,
      dryRun: false,
    });
    expect(first.log().at(-1)).toMatchObject({ level: 'info', msg: 'stopped' });

    const before = await readResourceVersions();
    const second = startManager();
    await second.waitForLog('ready');
    await waitQuietPeriod();
    expect((await stop(second, 'SIGINT')).code).toBe(0);
    expect(await readResourceVersions()).toEqual(before);
  });

  test('with --dry-run, the manager logs each write instead of sending it, and omits the request body from the log', async () => {
    await objects.createRelease('dry');
    await objects.createDeployment('dry', { auditPolicy: 'request' });
    const before = await readResourceVersions();
    const dry = startManager('--dry-run');
    await dry.waitForLog('ready');
    const kinds = () => dry.log('dry run: not written').map(({ kind }) => kind);
    await eventually(() =>
      expect(kinds()).toEqual(expect.arrayContaining(['ClusterDeployment', 'ClusterAuditPolicy', 'Event'])),
    );
    await waitQuietPeriod();
    expect((await stop(dry)).code).toBe(0);
    expect(await readResourceVersions()).toEqual(before);

    const sha256 = '61d03756';
    // Events and the policy status have their own queues, so their position in the order varies.
    const writes = dry
      .log('dry run: not written')
      .filter(({ kind }) => kind !== 'Event' && kind !== 'ClusterAuditPolicy');
    expect(writes).toMatchObject([
      { verb: 'create', kind: 'ControllerRevision', namespace },
      {
        verb: 'create',
        kind: 'ConfigMap',
        namespace,
        name: 'dry-audit-policy',
        changes: { data: { policy: expect.stringContaining(`sha256:${sha256}`) as unknown } },
      },
      {
        verb: 'apply',
        kind: 'HelmRelease',
        name: 'dry',
        changes: {
          spec: {
            values: { audit: { policyRef: { name: 'dry-audit-policy', key: 'policy', hash: sha256 } } },
          },
        },
      },
      {
        verb: 'apply',
        kind: 'ClusterDeployment',
        name: 'dry',
        subresource: 'status',
        changes: { status: { conditions: [{ status: 'True', reason: 'Succeeded' }] } },
      },
    ]);
    expect(dry.out).not.toContain('level: Request');
    expect(dry.out).not.toContain('omitStages');
  });

  test('AUDIT_POLICY_DRY_RUN=false disables the dry run', async () => {
    const env = { KUBECONFIG: sharedKubeconfig(), AUDIT_POLICY_DRY_RUN: 'false' };
    const started = start(['manager', '--watch-namespace', namespace], env);
    await started.waitForLog('ready');
    await eventually(async () => expect(await readDeployedHash('dry')).toBe('61d03756'));
    expect((await stop(started)).code).toBe(0);
  });

  test('without permissions, the manager keeps running and logs the missing permission', async () => {
    await createServiceAccount(api, namespace, 'nobody');
    const kubeconfig = await createKubeconfig(api, namespace, 'nobody');
    try {
      const started = startManager('--kubeconfig', kubeconfig);
      await eventually(() => {
        const said = started.log().map((line) => dig(line, 'err', 'message'));
        expect(said).toContainEqual(
          expect.stringMatching(
            /User "system:serviceaccount:process-[0-9a-f]+:nobody" cannot (list|watch) resource "clusterdeployments"/,
          ),
        );
      });
      await waitQuietPeriod();
      const { ms, code } = await stop(started);
      expect(code).toBe(0);
      expect(ms).toBeLessThan(STOP_MS);
      expect(started.log('ready')).toEqual([]);
    } finally {
      rmSync(dirname(kubeconfig), { recursive: true });
    }
  });

  test('without an API server, the manager logs the error, keeps retrying, and stops immediately on a signal', async () => {
    const kubeconfig = join(program.home, 'nobody-listens');
    writeFileSync(kubeconfig, renderKubeconfig({ server: 'https://127.0.0.1:9', ca: '', token: 'x' }));
    const started = startManager('--kubeconfig', kubeconfig);
    const attempts = () =>
      started.log().filter((line) => String(dig(line, 'err', 'message')).includes('ECONNREFUSED'));
    await eventually(() =>
      expect(attempts().filter(({ kind }) => kind === 'clusterdeployments').length).toBeGreaterThan(1),
    );
    const { ms, code } = await stop(started);
    expect(code).toBe(0);
    expect(ms).toBeLessThan(STOP_MS);
    expect(started.err).toBe('');
  });
});

describe('as a process', () => {
  const examples = ['policies', 'refused', 'clusters.yaml'].map((name) =>
    join(process.cwd(), 'examples', name),
  );

  test('--version prints the version', async () => {
    const version = dig(JSON.parse(readFileSync('package.json', 'utf8')), 'version');
    const started = start(['--version']);
    expect(await started.ended).toEqual({ code: 0, signal: null });
    expect(started).toMatchObject({ out: `${String(version)}\n`, err: '' });
  });

  test("the help output of the kubectl plugin shows the plugin's command name", async () => {
    const plugin = join(program.home, 'kubectl-audit_policy');
    symlinkSync(program.path, plugin);
    const started = start(['render', '--help'], {}, plugin);
    expect(await started.ended).toEqual({ code: 0, signal: null });
    expect(started.out).toContain('Usage: kubectl audit-policy render');
  });

  test('render and validate return their exit codes to the shell', async () => {
    const [policies = '', refused = '', clusters = ''] = examples;
    const render = start(['render', '-f', policies, '-f', clusters]);
    expect(await render.ended).toMatchObject({ code: 1 });
    expect(render.out).toContain('hash: da099788');
    expect(render.err).toContain('fleet/dev-2: PolicyNotFound');
    expect(await start(['validate', policies]).ended).toMatchObject({ code: 0 });
    expect(await start(['validate', refused]).ended).toMatchObject({ code: 1 });
    expect(await start(['validate', 'nowhere']).ended).toMatchObject({ code: 2 });
  });

  test('a closed output pipe is not an error, and does not mask the exit code', async () => {
    const [, refused = ''] = examples;
    const started = start(['validate', refused, '-']);
    started.stopReading();
    started.write('a: [\n');
    started.endInput();
    expect(await started.ended).toEqual({ code: 1, signal: null });
    expect(started.err).toBe('');
  });

  test('SIGINT terminates the process while it is waiting for input', async () => {
    const started = start(['render', '-']);
    started.write('# nothing yet\n');
    await waitQuietPeriod();
    expect(await stop(started, 'SIGINT')).toMatchObject({ code: null, signal: 'SIGINT' });
  });
});
