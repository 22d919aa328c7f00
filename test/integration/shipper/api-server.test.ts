import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { ShipProcess } from '../../shipper/process.ts';
import { OtlpStore } from '../../shipper/store.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { TestFolder } from '../../unit/cli/run.ts';
import { dirname } from 'node:path';

const POLICY =
  'apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [RequestReceived]\nrules: [{level: Metadata, verbs: [get], resources: [{resources: [secrets]}]}]\n';
const folder = new TestFolder();
const policy = folder.write('policy.yaml', POLICY);
const root = dirname(policy);
const logs = `${root}/var/log/audit-policy-operator`;
let server: ControlPlane;
let api: Api;
let store: OtlpStore;
let shipper: ShipProcess;
let asked = 0;

beforeAll(async () => {
  mkdirSync(logs, { recursive: true });
  const extraArgs = [`path=${logs}/audit.log`, 'maxbackup=3', 'maxsize=1'].map(
    (flag) => `--audit-log-${flag}`,
  );
  server = await startControlPlane({ auditPolicyFile: policy, extraArgs });
  api = await apiFromKubeconfig(server.kubeconfig);
  store = await OtlpStore.start();
  shipper = await new ShipProcess(root, [`--store=${store.url}`]).start();
});
afterAll(async () => {
  await shipper.stop();
  store.close();
  api.close();
  await server.stop();
  folder.remove();
});

const read = (headers = {}) =>
  api.raw('GET', `/api/v1/namespaces/default/secrets/number-${asked++}`, { headers });

async function rotate(headers: object): Promise<void> {
  const getInode = () => existsSync(`${logs}/audit.log`) && statSync(`${logs}/audit.log`).ino;
  for (const before = getInode(); getInode() === before;) await read(headers);
}

function expectAllStored(): Promise<void> {
  return eventually(() => {
    const stored = new Set(
      store.bodies.map((body) => /"name":"number-(\d+)"/.exec(body)?.[1]).filter(Boolean),
    );
    expect(stored.size).toBe(asked);
  });
}

test('events have the labels of the guide', async () => {
  await read();
  await expectAllStored();
  expect(store.records[0]!.labels).toEqual({
    'k8s.cluster.name': 'edge-1',
    'k8s.node.name': 'node-1',
    'service.name': 'audit',
    'service.instance.id': 'edge-1/node-1',
  });
});

test.each([400, 401, 403, 404, 413, 500, 503])('the answer %d loses no event', async (status) => {
  store.reply = () => ({ status });
  for (let count = 0; count < 20; count++) await read();
  await eventually(() =>
    expect(store.requests.filter((each) => each.status === status).length).toBeGreaterThan(1),
  );
  store.reply = () => ({ status: 200 });
  await expectAllStored();
});

test('files that begin with the same long Audit-ID all arrive, also after kill -9', async () => {
  const headers = { 'Audit-ID': 'a'.repeat(12_000) };
  await rotate(headers);
  await expectAllStored();
  await shipper.stop('SIGKILL');
  await rotate(headers);
  await rotate(headers);
  await shipper.start();
  await expectAllStored();
});

test("an outage that outlasts the API server's files loses no event, and shows in the metrics", async () => {
  store.reply = () => ({ status: 503 });
  for (let file = 1; file <= 6; file++) {
    await rotate({ 'User-Agent': 'a'.repeat(50_000) });
    await eventually(async () =>
      expect(await shipper.readMetric('backlog_bytes')).toBeGreaterThan((file - 1) * 1e6),
    );
  }
  expect(readdirSync(logs).length).toBeLessThan(6);
  await eventually(async () => expect(await shipper.readMetric('backlog_age_seconds')).toBeGreaterThan(2));
  await shipper.stop('SIGKILL');
  store.reply = () => ({ status: 200 });
  await shipper.start();
  await expectAllStored();
  await eventually(async () => expect(await shipper.readMetric('backlog_bytes')).toBe(0));
  expect(await shipper.readMetric('backlog_age_seconds')).toBe(0);
});
