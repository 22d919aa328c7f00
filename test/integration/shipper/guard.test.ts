// The shipper and the guard of `enrol --store` run as processes with their own ServiceAccount. One API server stands for both clusters.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspectShippers } from '../../../src/cli/commands/verify/shippers.ts';
import { withWorkloadCluster } from '../../../src/cli/fleet/read/workload-cluster.ts';
import { loadConnection } from '../../../src/framework/kube/kubeconfig.ts';
import { createLogger } from '../../../src/framework/observability/logger.ts';
import { Keeper } from '../../../src/shipper/keeper.ts';
import { PROGRAM } from '../../../tools/demo/bundle.ts';
import { endWithThisProcess } from '../../control-plane/daemon.ts';
import { startFleet, type Fleet } from '../../shipper/fleet.ts';
import { moveArgs, ShipProcess } from '../../shipper/process.ts';
import { OtlpStore } from '../../shipper/store.ts';
import { findOnly, parseManifests } from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { asRecord, dig } from '../../support/json.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const files = new TestFolder();
const root = dirname(files.write('README', ''));
const LOG = `${root}/var/log/audit-policy-operator/audit.log`;
const NAMESPACE = '/api/v1/namespaces/audit-log-shipping';
const NODE = '/api/v1/nodes/node-1';
const API_SERVER = '/api/v1/namespaces/kube-system/pods/kube-apiserver-node-1';
const BINDING = '/apis/addons.cluster.x-k8s.io/v1beta2/namespaces/fleet/clusterresourcesetbindings';

let fleet: Fleet;
let store: OtlpStore;
let shipper: ShipProcess;
let kubeconfig: string;
let templates: Record<'shipper' | 'guard', Record<string, unknown>>;

const log = () => appendFileSync(LOG, '{"kind":"Event"}\n');
const cordon = (unschedulable: boolean) => fleet.admin.mergePatch(NODE, { spec: { unschedulable } });
const getProof = () => String(dig(templates.guard, 'metadata', 'labels', 'app.kubernetes.io/instance'));
const withClient = <T>(work: Parameters<typeof withWorkloadCluster<T>>[1]) =>
  withWorkloadCluster(loadConnection({ path: kubeconfig, env: {} }), work);
const verify = () => withClient(inspectShippers);

function setReady(path: string, status: string, seconds = 0) {
  const lastTransitionTime = new Date(Date.now() - seconds * 1000).toISOString().replace(/\.\d+/, '');
  return fleet.admin.mergePatch(`${path}/status`, {
    status: { conditions: [{ type: 'Ready', status, lastTransitionTime }] },
  });
}

async function createPod(name: keyof typeof templates): Promise<void> {
  const { metadata, spec } = templates[name] as Record<string, object>;
  await fleet.admin.create(`${NAMESPACE}/pods`, {
    metadata: { ...metadata, name },
    spec: { ...spec, nodeName: 'node-1' },
  });
  const containerStatuses = [{ name, state: { running: {} } }];
  await fleet.admin.mergePatch(`${NAMESPACE}/pods/${name}/status`, { status: { containerStatuses } });
  await setReady(`${NAMESPACE}/pods/${name}`, 'True');
}

/** Starts a guard, and asks it to stop, as the kubelet does after an eviction. */
async function evictGuard(folder = root) {
  const child = spawn(process.execPath, [PROGRAM, ...moveArgs(templates.guard.spec, folder)], {
    env: { KUBECONFIG: kubeconfig },
  });
  endWithThisProcess(child);
  const ended = once(child, 'close').then(([code]: unknown[]) => code);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
  await eventually(() => expect(output).toContain('guarding'));
  child.kill();
  const hold = async () => {
    await eventually(async () =>
      expect(dig(await fleet.admin.find(`${NAMESPACE}/configmaps/holds`), 'data')).toHaveProperty('node-1'),
    );
    await eventually(() => expect(output).toContain('does not have'));
    child.kill();
    await sleep(300);
    expect(child.exitCode).toBeNull();
  };
  return { ended, hold };
}

async function evictDuringOutage() {
  store.reply = () => ({ status: 401 });
  log();
  await cordon(true);
  const guard = await evictGuard();
  await guard.hold();
  return guard;
}

beforeAll(async () => {
  [fleet, store] = await Promise.all([startFleet(), OtlpStore.start()]);
  await fleet.create('fleet/edge-1');
  await fleet.run('enrol', `${root}/audit`, '-A', '--first', 'edge-1', '--store', store.url);
  const workloads = `${root}/audit/shipping/workloads.yaml`;
  kubeconfig = `${root}/kubeconfig`;
  await fleet.shell(`kubectl apply -f ${workloads}
    kubectl create serviceaccount default -n kube-system || true
    kubectl run kube-apiserver-node-1 -n kube-system --image a -l component=kube-apiserver --overrides '{"spec":{"nodeName":"node-1"}}'
    kubectl config view --flatten > ${root}/admin
    kubectl create secret generic edge-1-kubeconfig -n fleet --from-file=value=${root}/admin
    token=$(kubectl create token audit-log-shipper -n audit-log-shipping)
    cp ${root}/admin ${kubeconfig}
    kubectl --kubeconfig ${kubeconfig} config set-credentials own --token $token
    kubectl --kubeconfig ${kubeconfig} config set-context --current --user own`);
  const objects = parseManifests(readFileSync(workloads, 'utf8'));
  const getTemplate = (kind: string) => asRecord(dig(findOnly(objects, kind), 'spec', 'template'), kind);
  templates = { shipper: getTemplate('DaemonSet'), guard: getTemplate('Deployment') };
  const annotations = {
    'cluster.x-k8s.io/cluster-name': 'edge-1',
    'cluster.x-k8s.io/cluster-namespace': 'fleet',
  };
  const labels = { 'node-role.kubernetes.io/control-plane': '' };
  await fleet.admin.create('/api/v1/nodes', { metadata: { name: 'node-1', annotations, labels } });
  for (const path of [NODE, API_SERVER]) await setReady(path, 'True');
  await createPod('shipper');
  mkdirSync(dirname(LOG), { recursive: true });
  store.reply = () => ({ status: 401 });
  log();
  shipper = await new ShipProcess(root, [], { KUBECONFIG: kubeconfig }, templates.shipper.spec).start();
});
afterAll(async () => {
  await shipper.stop();
  store.close();
  await fleet.stop();
  files.remove();
});

test('the proof needs both a delivery and a guard, and verify says which is missing', async () => {
  const hasProof = async () => (await fleet.admin.find(`/api/v1/namespaces/${getProof()}`)) !== undefined;
  const expectProblem = (problem: RegExp) =>
    eventually(async () => expect((await verify()).problems.join()).toMatch(problem));
  await expectProblem(/"node-1".*401/);
  store.reply = () => ({ status: 200 });
  await expectProblem(/no running guard/);
  expect(await hasProof()).toBe(false);
  await createPod('guard');
  await eventually(async () => expect(await hasProof()).toBe(true));
  expect(await verify()).toEqual({ result: 'shipping', problems: [] });
  expect(store.records[0]?.labels['k8s.cluster.name']).toBe('fleet/edge-1');
  expect(
    await fleet.shell(
      'kubectl get deployment -n audit-log-shipping audit-log-guard -o jsonpath={.spec.replicas}',
    ),
  ).toBe('1');
});

test('a guard holds a drain until the store has the log, whatever signal follows', async () => {
  const guard = await evictDuringOutage();
  store.reply = () => ({ status: 200 });
  expect(await guard.ended).toBe(0);
  expect(store.records).toHaveLength(2);
  expect(dig(await fleet.admin.get(`${NAMESPACE}/configmaps/holds`), 'data')).toBeUndefined();
});

test('a guard lets go when its node is uncordoned', async () => {
  const guard = await evictDuringOutage();
  await cordon(false);
  expect(await guard.ended).toBe(0);
});

test('a node whose API server logs to a folder that is not mounted is held, although its shipper runs', async () => {
  const replaceApiServer = async (...command: string[]) => {
    await fleet.admin.delete(API_SERVER, { gracePeriodSeconds: '0' });
    await fleet.admin.create(dirname(API_SERVER), {
      metadata: { name: 'kube-apiserver-node-1', labels: { component: 'kube-apiserver' } },
      spec: { nodeName: 'node-1', containers: [{ name: 'kube-apiserver', image: 'a', command }] },
    });
    await setReady(API_SERVER, 'True');
  };
  await replaceApiServer('--audit-policy-file=/etc/a.yaml', '--audit-log-path=/srv/audit.log');
  await cordon(true);
  const blind = await new ShipProcess(`${root}/blind`, [`--store=${store.url}`]).start();
  const guard = await evictGuard(`${root}/blind`);
  await guard.hold();
  await cordon(false);
  expect(await guard.ended).toBe(0);
  await blind.stop();
  await replaceApiServer('--audit-log-path=/srv/audit.log');
});

test('a node that does not audit is not held, even without a shipper', async () => {
  await cordon(true);
  const pod = `${root}/quiet/var/log/pods/kube-system_kube-apiserver-node-1_0a/kube-apiserver`;
  mkdirSync(pod, { recursive: true });
  appendFileSync(`${pod}/0.log`, '2027-01-01T00:00:00Z stderr F started\n');
  expect(await (await evictGuard(`${root}/quiet`)).ended).toBe(0);

  appendFileSync(`${pod}/0.log`, '2027-01-01T00:00:00Z stdout F {}\n');
  const guard = await evictGuard(`${root}/quiet`);
  await guard.hold();
  await setReady(API_SERVER, 'False', 61);
  expect(await guard.ended).toBe(0);
  await setReady(API_SERVER, 'True');
});

test.each([
  [NODE, 30, true],
  [NODE, 61, false],
  [API_SERVER, 30, true],
  [API_SERVER, 61, false],
])('if %s has been unready for %d seconds, a terminating guard stays: %s', async (path, seconds, stays) => {
  const pod = `${NAMESPACE}/pods/guard`;
  if (!(await fleet.admin.find(pod))) await createPod('guard');
  await fleet.admin.delete(pod);
  await setReady(path, 'False', seconds);
  const options = {
    node: 'node-1',
    proof: getProof(),
    logger: createLogger('silent'),
    signal: new AbortController().signal,
  };
  await withClient((client) => new Keeper({ ...options, client, findProblem: () => undefined }).reconcile());
  expect((await fleet.admin.find(pod)) !== undefined).toBe(stays);
  await setReady(path, 'True');
});

test('verify reports a node that was deleted during its hold', async () => {
  await createPod('guard');
  await fleet.admin.mergePatch(`${NAMESPACE}/configmaps/holds`, {
    data: { 'node-0': '2027-01-01T00:00:00Z' },
  });
  expect((await verify()).problems.filter((text) => text.includes('was deleted'))).toEqual([
    expect.stringContaining('"node-0"'),
  ]);
});

test('unship ends a hold, and leaves no guard, label or proof', async () => {
  const bindings = ['other', 'audit-log-shipping'].map((clusterResourceSetName) => ({
    clusterResourceSetName,
  }));
  await fleet.admin.create(BINDING, {
    apiVersion: 'addons.cluster.x-k8s.io/v1beta2',
    kind: 'ClusterResourceSetBinding',
    metadata: { name: 'edge-1' },
    spec: { clusterName: 'edge-1', bindings },
  });
  await fleet.shell('kubectl label cluster -n fleet edge-1 auditpolicy.dev/shipping=enabled');
  await fleet.admin.delete(`${NAMESPACE}/configmaps/holds`);
  const guard = await evictDuringOutage();
  expect((await fleet.run('unship', '--all', '-A')).code).toBe(0);
  expect(await guard.ended).toBe(0);
  const left = await fleet.shell(`kubectl get pods,clusterroles,clusterrolebindings -A -o name
    kubectl get roles,rolebindings -n kube-system -o name
    kubectl get namespaces --field-selector status.phase=Active -o name
    kubectl get clusters -n fleet --show-labels`);
  expect(left).not.toMatch(/guard|audit-log|shipping/);
  expect(dig(await fleet.admin.get(`${BINDING}/edge-1`), 'spec', 'bindings')).toEqual(bindings.slice(0, 1));
  expect((await fleet.run('unship', '-n', 'fleet', 'edge-1')).code).toBe(0);
  expect((await fleet.run('unship', '-n', 'fleet', 'edge-2')).code).toBe(1);
});
