import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sharedApi, sharedOperatorKubeconfig, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { FaultProxy } from '../../support/fault-proxy/index.ts';
import { fleet, type Fleet } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { configMaps } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { buildProgram, OperatorProcess, type BuiltProgram } from '../../support/operator-process.ts';
import { writeKubeconfig } from '../../support/kubeconfig.ts';

const ENDPOINTS = ['--metrics-bind-address=127.0.0.1:0', '--health-probe-bind-address=127.0.0.1:0'];

let program: BuiltProgram;
let api: Api;
let namespace: string;
let objects: Fleet;
const running = new Set<OperatorProcess>();

beforeAll(async () => {
  program = buildProgram();
  api = await sharedApi();
  namespace = await createNamespace(api, 'operations');
  objects = fleet(api, namespace);
  await objects.createPolicy('metadata');
});

afterEach(async () => {
  for (const each of running) await each.kill();
});

afterAll(() => {
  api.close();
  program.remove();
});

function start(args: readonly string[] = [], kubeconfig = sharedOperatorKubeconfig()): OperatorProcess {
  const started = new OperatorProcess(program, kubeconfig, namespace, [...ENDPOINTS, ...args]);
  running.add(started);
  void started.ended.then(() => running.delete(started));
  return started;
}

/** Returns the value of a series, or 0 if it is missing. */
async function readMetric(process: OperatorProcess, series: string): Promise<number> {
  const { text } = await process.get('metrics', '/metrics');
  const line = text.split('\n').find((each) => each.startsWith(`${series} `));
  return Number(line?.slice(series.length) ?? 0);
}

describe('probes', () => {
  test('without an API server, the operator is healthy but not ready', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'audit-policy-operations-'));
    // No program listens on port 1.
    const away = { server: 'https://127.0.0.1:1', ca: api.ca, token: 'x' };
    const process = start([], await writeKubeconfig(join(folder, 'kubeconfig'), away));
    await process.waitForLog('watch interrupted');
    expect(await process.get('probes', '/readyz')).toEqual({ status: 503, text: 'not ready: cache\n' });
    expect(await process.get('probes', '/healthz')).toEqual({ status: 200, text: 'ok\n' });
    expect(await process.stop()).toEqual({ code: 0, signal: null });
    rmSync(folder, { recursive: true });
  });

  test('the operator is ready after its first sync', async () => {
    const process = start();
    await process.waitForLog('ready');
    expect(await process.get('probes', '/readyz')).toEqual({ status: 200, text: 'ok\n' });
    expect((await process.get('probes', '/metrics')).status).toBe(404);
    expect((await process.get('metrics', '/readyz')).status).toBe(404);
  });

  test('the process exits with an error if its address is already in use', async () => {
    const first = start();
    await first.get('metrics', '/metrics');
    const { port } = first.log('serving').find(({ server }) => server === 'metrics')!;
    const second = start([`--metrics-bind-address=127.0.0.1:${String(port)}`]);
    expect(await second.ended).toEqual({ code: 2, signal: null });
    expect(second.err).toMatch(/^error: cannot serve: listen EADDRINUSE[^\n]*\n$/);
  });
});

describe('metrics and logs', () => {
  test('the metrics count a delivery, a repair and their API requests, and each reconcile is logged with an ID', async () => {
    await objects.createRelease('c');
    await objects.createDeployment('c', { auditPolicy: 'metadata' });
    const process = start();
    await eventually(async () =>
      expect(await readMetric(process, 'audit_policy_clusters{state="Succeeded"}')).toBe(1),
    );
    await api.mergePatch(configMaps(namespace, 'c-audit-policy'), { data: { policy: 'tampered' } });
    await eventually(async () =>
      expect(await readMetric(process, 'audit_policy_drift_repairs_total')).toBe(1),
    );
    const version = dig(JSON.parse(readFileSync('package.json', 'utf8')), 'version');
    for (const series of [
      'audit_policy_leader',
      `audit_policy_build_info{version="${String(version)}"}`,
      'audit_policy_requests_total{verb="apply",code="200"}',
      'audit_policy_requests_total{verb="create",code="201"}',
      'audit_policy_reconcile_duration_seconds_count{controller="clusters"}',
      'audit_policy_workqueue_latency_seconds_count{queue="clusters"}',
      'audit_policy_watch_age_seconds{kind="configmaps"}',
      'audit_policy_watch_age_seconds{kind="customresourcedefinitions"}',
      'process_resident_memory_bytes',
      'process_start_time_seconds',
    ])
      expect([series, (await readMetric(process, series)) > 0]).toEqual([series, true]);
    const { text } = await process.get('metrics', '/metrics');
    expect(text).toContain('\naudit_policy_workqueue_depth{queue="clusters"} 0\n');
    expect(text).not.toContain('certificate_expiry');
    expect(text).not.toContain(namespace);

    const reconciled = process.log('reconciled');
    expect(reconciled.length).toBeGreaterThanOrEqual(2);
    for (const { reconcile } of reconciled) expect(reconcile).toMatch(/^[0-9a-f]{8}$/);
    expect(new Set(reconciled.map(({ reconcile }) => reconcile)).size).toBe(reconciled.length);
    expect(process.log('ready')[0]).not.toHaveProperty('reconcile');
  });

  test('a dry run logs each skipped write with its reconcile ID', async () => {
    await objects.createRelease('dry');
    await objects.createDeployment('dry', { auditPolicy: 'metadata' });
    const process = start(['--dry-run', '--leader-elect']);
    await eventually(() =>
      expect(process.log('dry run: not written').filter(({ kind }) => kind === 'HelmRelease')).toHaveLength(
        1,
      ),
    );
    const ids = process
      .log('dry run: not written')
      .filter(({ kind, name }) => kind !== 'Event' && String(name).startsWith('dry'))
      .map(({ reconcile }) => reconcile);
    expect(ids[0]).toMatch(/^[0-9a-f]{8}$/);
    expect(new Set(ids).size).toBe(1);
    expect(dig(await objects.release('dry'), 'spec', 'values')).toEqual({});
  });
});

test('a second signal terminates the process immediately, even with a write pending', async () => {
  const proxy = await FaultProxy.start(sharedOperatorKubeconfig());
  proxy.add({ match: { kind: 'helmreleases', isWrite: true }, fault: { do: 'silence', when: 'before' } });
  try {
    await objects.createRelease('hangs');
    await objects.createDeployment('hangs', { auditPolicy: 'metadata' });
    const process = start([], proxy.kubeconfig);
    await eventually(() =>
      expect(proxy.requests.some(({ name, isWrite }) => name === 'hangs' && isWrite)).toBe(true),
    );
    process.signal('SIGTERM');
    process.signal('SIGINT');
    const { code } = await process.ended;
    // The system decides which of two simultaneous signals comes first.
    expect([130, 143]).toContain(code);
    expect(process.log('stopped')).toEqual([]);
  } finally {
    for (const each of running) await each.kill();
    await proxy.close();
  }
});
