// The shipper and the guard of `enrol --store` run as processes with their own ServiceAccount. One API server stands for both clusters.
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { inspectShippers } from '../../../src/cli/commands/verify/shippers.ts';
import { withWorkloadCluster } from '../../../src/cli/fleet/read/workload-cluster.ts';
import { loadConnection } from '../../../src/framework/kube/kubeconfig.ts';
import { createLogger } from '../../../src/framework/observability/logger.ts';
import { Keeper } from '../../../src/shipper/keeper.ts';
import { startFleet, type Fleet } from '../../shipper/fleet.ts';
import { addNode, API_SERVER, NAMESPACE, NODE, type ShippingNode } from '../../shipper/node.ts';
import { ShipProcess } from '../../shipper/process.ts';
import { OtlpStore } from '../../shipper/store.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const files = new TestFolder();
const root = dirname(files.write('README', ''));
const BINDING = '/apis/addons.cluster.x-k8s.io/v1beta2/namespaces/fleet/clusterresourcesetbindings';

let fleet: Fleet;
let store: OtlpStore;
let shipper: ShipProcess;
let node: ShippingNode;

const log = () => appendFileSync(node.log, '{"kind":"Event"}\n');
const withClient = <T>(work: Parameters<typeof withWorkloadCluster<T>>[1]) =>
  withWorkloadCluster(loadConnection({ path: node.kubeconfig, env: {} }), work);
const verify = () => withClient(inspectShippers);

function reconcile(): Promise<void> {
  const options = {
    node: 'node-1',
    receipt: node.proof,
    logger: createLogger('silent'),
    signal: new AbortController().signal,
  };
  return withClient((client) => new Keeper({ ...options, client, findProblem: () => undefined }).reconcile());
}

async function evictDuringOutage() {
  store.reply = () => ({ status: 401 });
  log();
  await node.cordon(true);
  const guard = await node.evictGuard();
  await guard.hold();
  return guard;
}

beforeAll(async () => {
  [fleet, store] = await Promise.all([startFleet(), OtlpStore.start()]);
  await fleet.create('fleet/edge-1');
  await fleet.run('enrol', `${root}/audit`, '-A', '--first', 'edge-1', '--store', store.url);
  await fleet.shell(`kubectl apply -f ${root}/audit/shipping/workloads.yaml
    kubectl create secret generic edge-1-kubeconfig -n fleet --from-file=value=${fleet.server.kubeconfig}`);
  node = await addNode(fleet.admin, fleet.server, root);
  await node.createPod('shipper');
  mkdirSync(dirname(node.log), { recursive: true });
  store.reply = () => ({ status: 401 });
  log();
  shipper = await node.startShipper();
});
afterAll(async () => {
  await shipper.stop();
  store.close();
  await fleet.stop();
  files.remove();
});

test('the proof needs both a delivery and a guard, and verify says which is missing', async () => {
  const hasProof = async () => (await fleet.admin.find(`/api/v1/namespaces/${node.proof}`)) !== undefined;
  const expectProblem = (problem: RegExp) =>
    eventually(async () => expect((await verify()).problems.join()).toMatch(problem));
  await expectProblem(/"node-1".*401/);
  store.reply = () => ({ status: 200 });
  await expectProblem(/no running guard/);
  expect(await hasProof()).toBe(false);
  await node.createPod('guard');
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

test('a guard also blocks a drain while another node has no shipper, and verify reports that node if it is deleted', async () => {
  const labels = { 'node-role.kubernetes.io/control-plane': '' };
  await fleet.admin.create('/api/v1/nodes', { metadata: { name: 'node-2', labels } });
  await node.cordon(true);
  const guard = await node.evictGuard();
  await eventually(() => expect(guard.readOutput().match(/"peers":\["node-2"\]/g)).toHaveLength(2));
  await reconcile();
  expect(guard.isRunning()).toBe(true);
  await fleet.admin.delete('/api/v1/nodes/node-2');
  expect(await guard.ended).toBe(0);
  expect(await verify()).toEqual({
    result: 'events lost',
    problems: [expect.stringMatching(/"node-2".*no running shipper/)],
  });
  await fleet.admin.delete(`${NAMESPACE}/configmaps/holds`);
});

test('a guard whose signal came before its start ends all the same', async () => {
  await fleet.admin.delete(`${NAMESPACE}/pods/guard`);
  expect((await verify()).problems).toEqual([expect.stringContaining('was evicted')]);
  expect(await (await node.evictGuard(root, { isSignalLost: true })).ended).toBe(0);
  await fleet.admin.delete(`${NAMESPACE}/pods/guard`, { gracePeriodSeconds: '0' });
  await node.createPod('guard');
});

test("the guard's token cannot patch or delete Pods", async () => {
  const ask = (account: string) =>
    fleet.shell(`for verb in patch delete; do
      kubectl auth can-i $verb pods -n audit-log-shipping --as system:serviceaccount:audit-log-shipping:${account} || true
    done`);
  const account = await fleet.shell(
    'kubectl get deployment -n audit-log-shipping audit-log-guard -o jsonpath={..serviceAccountName}',
  );
  expect([await ask(account), await ask('audit-log-shipper')]).toEqual(['no\nno\n', 'yes\nyes\n']);
});

test('a guard lets go when its node is uncordoned', async () => {
  const guard = await evictDuringOutage();
  await node.cordon(false);
  expect(await guard.ended).toBe(0);
});

test('a node whose API server logs to a folder that is not mounted is held, although its shipper runs', async () => {
  const replaceApiServer = async (...command: string[]) => {
    await fleet.admin.delete(API_SERVER, { gracePeriodSeconds: '0' });
    await node.createApiServer(...command);
  };
  await replaceApiServer('--audit-policy-file=/etc/a.yaml', '--audit-log-path=/srv/audit.log');
  await node.cordon(true);
  const blind = await new ShipProcess(`${root}/blind`, [`--store=${store.url}`]).start();
  const guard = await node.evictGuard(`${root}/blind`);
  await guard.hold();
  await node.cordon(false);
  expect(await guard.ended).toBe(0);
  await blind.stop();
  await replaceApiServer('--audit-log-path=/srv/audit.log');
});

test('a node that does not audit is not held, even without a shipper', async () => {
  await node.cordon(true);
  const pod = `${root}/quiet/var/log/pods/kube-system_kube-apiserver-node-1_0a/kube-apiserver`;
  mkdirSync(pod, { recursive: true });
  appendFileSync(`${pod}/0.log`, '2027-01-01T00:00:00Z stderr F started\n');
  expect(await (await node.evictGuard(`${root}/quiet`)).ended).toBe(0);

  appendFileSync(`${pod}/0.log`, '2027-01-01T00:00:00Z stdout F {}\n');
  const guard = await node.evictGuard(`${root}/quiet`);
  await guard.hold();
  await node.setReady(API_SERVER, 'False', 61);
  expect(await guard.ended).toBe(0);
  await node.setReady(API_SERVER, 'True');
});

test.each([
  [NODE, 30, true],
  [NODE, 61, false],
  [API_SERVER, 30, true],
  [API_SERVER, 61, false],
])('if %s has been unready for %d seconds, a terminating guard stays: %s', async (path, seconds, stays) => {
  const pod = `${NAMESPACE}/pods/guard`;
  if (!(await fleet.admin.find(pod))) await node.createPod('guard');
  await fleet.admin.delete(pod);
  await node.setReady(path, 'False', seconds);
  await reconcile();
  expect((await fleet.admin.find(pod)) !== undefined).toBe(stays);
  await node.setReady(path, 'True');
});

test('verify reports a node that was deleted during its hold', async () => {
  await node.createPod('guard');
  await fleet.admin.mergePatch(`${NAMESPACE}/configmaps/holds`, {
    data: { 'node-0': '2027-01-01T00:00:00Z' },
  });
  expect((await verify()).problems.filter((text) => text.includes('was deleted'))).toEqual([
    expect.stringContaining('"node-0"'),
  ]);
});

test('verify fails while only the shipper or the guard has been updated', async () => {
  const pod = `${NAMESPACE}/pods/guard`;
  if (await fleet.admin.find(pod)) await fleet.admin.delete(pod, { gracePeriodSeconds: '0' });
  await node.createPod('guard');
  store.reply = () => ({ status: 200 });
  await eventually(async () => expect((await verify()).result).not.toBe('not shipping'));
  await fleet.admin.mergePatch(pod, { metadata: { labels: { 'app.kubernetes.io/instance': 'newer' } } });
  expect((await verify()).result).toBe('not shipping');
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
  if (!(await fleet.admin.find(`${NAMESPACE}/pods/guard`))) await node.createPod('guard');
  await fleet.admin.delete(`${NAMESPACE}/pods/guard`);
  const { code, out } = await fleet.run('unship', '--all', '-A');
  expect([code, out.match(/node "/g)?.length]).toEqual([0, 1]);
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
