// Runs each command that needs a server and has no other test in `npm test`. One API server stands for both clusters, and the steps build on
// each other.
import { appendFileSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { SHIPPING_FILES } from '../../../src/cli/commands/enrol/shipping/manifests.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { writeFiles } from '../../fixtures/released/shipping.ts';
import { ShipProcess } from '../../shipper/process.ts';
import { OtlpStore } from '../../shipper/store.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { parseOutput, parseTable, runOn } from '../../support/cli.ts';
import { installKubeadmCrd } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { policyDependency, releaseManifest } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import * as kinds from '../../support/kinds.ts';
import { getControlPlanes, install, METADATA } from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const folder = new TestFolder();
let server: ControlPlane;
let s: Scenario;
const run = (...args: string[]) => runOn(server.kubeconfig, [...args, '-n', s.namespace]);

beforeAll(async () => {
  server = await startControlPlane();
  const api = await apiFromKubeconfig(server.kubeconfig);
  await Promise.all([installCrds(api), installKubeadmCrd(api)]);
  const options = { kubeconfig: server.kubeconfig, settings: { pollIntervalMs: 300 } };
  s = await Scenario.startWithoutFlux('commands', options, api);
  await s.fleet.createPolicy('p');
  await install(s, 'edge');
  await api.create(kinds.secrets(s.namespace), {
    metadata: { name: 'edge-kubeconfig' },
    stringData: { value: readFileSync(server.kubeconfig, 'utf8') },
  });
});
afterAll(async () => {
  await s.stop();
  await server.stop();
  folder.remove();
});

test("get lists the policy's revision", async () => {
  const { code, out } = await run('get', 'policies');
  expect(code).toBe(0);
  expect(parseTable(out).map((row) => Object.values(row))).toEqual([expect.arrayContaining(['p', METADATA])]);
});

test('adopt finds nothing to change', async () => {
  const result = await run('adopt', '--check', '-o', 'json');
  expect({ code: result.code, ...parseOutput(result) }).toMatchObject({
    code: 0,
    clusters: [{ name: 'edge', outlook: 'nothing' }],
  });
});

test("check fails without the operator's roles", async () => {
  const result = await runOn(server.kubeconfig, ['check', '-o', 'json']);
  expect(result.code).toBe(1);
  expect(parseOutput(result).findings).toContainEqual(
    expect.objectContaining({ check: 'rbac', status: 'failed' }),
  );
});

test('verify fails for an API server that runs no policy', async () => {
  const result = await run('verify', 'edge', '-o', 'json');
  expect({ code: result.code, ...parseOutput(result) }).toMatchObject({
    code: 1,
    clusters: [{ name: 'edge', result: 'not enforced' }],
  });
});

test('enrol writes a ClusterDeployment only for the cluster that has none', async () => {
  const dependsOn = [policyDependency('other')];
  await s.api.create(kinds.helmReleases(s.namespace), releaseManifest('other', {}, { dependsOn }));
  await getControlPlanes(s).create('other', 'KubeadmControlPlane');
  const path = join(folder.path, 'audit');
  expect(await run('enrol', path, '--first', 'other', '--log', 'disposable')).toMatchObject({ code: 0 });
  expect(globSync('**/cluster-*.yaml', { cwd: path }).map((file) => basename(file))).toEqual([
    'cluster-other.yaml',
  ]);
});

test("store-login gives the folder's namespace a Secret for Cluster API", async () => {
  const [path, store] = [join(folder.path, 'logs'), 'https://logs.example'];
  const workloads = SHIPPING_FILES['workloads.yaml'].replace('ORIGIN', store);
  writeFiles(path, {
    'shipping/kustomization.yaml': 'resources: []',
    'shipping/workloads.yaml': workloads,
    'shippers/kustomization.yaml': `resources: [${s.namespace}]`,
    [`shippers/${s.namespace}/kustomization.yaml`]: 'resources: [../../shipping]',
  });
  const args = ['--store', store, '--token-file', folder.write('token', 'secret')];
  expect(await runOn(server.kubeconfig, ['store-login', path, ...args])).toMatchObject({ code: 0 });
  const { data } = await s.api.get(kinds.secrets(s.namespace, 'audit-store'));
  expect(atob(String(data?.['secret.yaml']))).toContain(btoa('secret'));
});

test('unship removes the label and the namespace', async () => {
  const names = { kind: 'ClusterResourceSetBinding', plural: 'clusterresourcesetbindings' };
  const [group, schema] = ['addons.cluster.x-k8s.io', { openAPIV3Schema: { type: 'object' } }];
  await s.api.create(kinds.crds(), {
    metadata: { name: `${names.plural}.${group}` },
    spec: {
      group,
      names,
      scope: 'Namespaced',
      versions: [{ name: 'v1beta2', served: true, storage: true, schema }],
    },
  });
  await eventually(() => s.api.list(`/apis/${group}/v1beta2/${names.plural}`));
  const [cluster, label] = [kinds.capiClusters(s.namespace, 'edge'), 'auditpolicy.dev/shipping'];
  await s.api.mergePatch(cluster, { metadata: { labels: { [label]: 'enabled' } } });
  await s.api.create(kinds.namespaces(), { metadata: { name: 'audit-log-shipping' } });
  expect(await run('unship', 'edge')).toMatchObject({ code: 0 });
  expect((await s.api.get(cluster)).metadata.labels?.[label]).toBeUndefined();
  expect((await s.api.get(kinds.namespaces('audit-log-shipping'))).status?.phase).toBe('Terminating');
});

test('release removes the policy and its ConfigMap', async () => {
  await s.operator.stop();
  s.resumeFlux({
    namespace: s.namespace,
    upgraded: async (release) => {
      await getControlPlanes(s).followValues(release.metadata.name, 'KubeadmControlPlane', release);
      await getControlPlanes(s).step(release.metadata.name);
    },
  });
  expect(await run('release', 'edge', '--yes')).toMatchObject({ code: 0 });
  expect([await s.hash('edge'), await s.configMap('edge')]).toEqual([undefined, undefined]);
});

test('ship sends a new event to the store', async () => {
  const store = await OtlpStore.start();
  const log = folder.write('var/log/kubernetes/audit/audit.log', '');
  const shipper = await new ShipProcess(folder.path, ['--cluster=edge', `--store=${store.url}`]).start();
  try {
    appendFileSync(log, '{"kind":"Event"}\n');
    await eventually(() => expect(store.bodies).toEqual(['{"kind":"Event"}']));
  } finally {
    await shipper.stop();
    store.close();
  }
});
