import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { resourcePath } from '../../cluster-api/kinds.ts';
import { FATAL } from '../../cluster-api/kubeadm.ts';
import { dig } from '../../support/json.ts';
import { clusterDeployments } from '../../support/kinds.ts';
import { QUIET_MS, until } from '../cluster-api/until.ts';
import { type Fleet, HOST_TEMPLATE, POLICY, VERSION, WITHOUT_ETCD } from './fleet.ts';
import { hashPolicy } from './hosts.ts';

const ETCD_STEP = /etcd\s+member/;
const NOTHING = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n';

export const SCENARIOS: Record<string, (fleet: Fleet) => Promise<void>> = {
  async undo(f) {
    const clusters = ['a', 'b'];
    const first = await f.writePolicy('first');
    for (const name of clusters) await f.install(name);
    const annotations = { 'auditpolicy.dev/wave': '1' };
    await f.api.mergePatch(clusterDeployments(f.namespace, 'b'), { metadata: { annotations } });
    for (const name of clusters) await until(() => f.assertMachines(name, 'no-policy'));
    for (const name of clusters) await f.reference(name, POLICY);
    await f.waitForSuccess(first, clusters);
    await breakCanary(f, first);
    await f.waitForCondition('b', /^ChangeHalted/);
    await f.assertMachines('b', first);

    assert.match((await f.readFailingStatus()).split('audit-policy undo')[0] ?? '', ETCD_STEP);
    assert.match(await f.follow('undo'), ETCD_STEP);
    await sleep(QUIET_MS);
    await f.assertMachines('a', first, 'dead');
    // A failed rollout does not shorten the Machine's own deadline.
    await f.waitForCondition('a', /^ControlPlaneUnwell.*missed its deadline/);
    await f.restartOperator('--roll-deadline', '75s');
    await f.waitForCondition('a', /^ConsentNeeded.*etcd member/);
    await f.follow('etcd-member-removed');
    await f.restartOperator();
    await f.waitForSuccess(first, clusters);
    await f.waitForSuccess(await f.writePolicy('after-undo'), clusters);
  },

  async correction(f) {
    await installAudited(f);
    const edit = await f.writePolicy('edit');
    await f.waitForSuccess(edit);
    await breakCanary(f, edit);
    const corrected = await f.writePolicy('corrected');
    await f.waitForCondition('a', /etcd member.*delete machine/);
    await f.assertMachines('a', edit, 'dead');
    await f.follow('delete machine');
    await f.waitForSuccess(corrected);
  },

  'policy-flag': (f) => turnOff(f, 'no-policy', removeFlag('audit-policy-file')),
  'log-flag': (f) => turnOff(f, 'no-log', removeFlag('audit-log-path')),
  content: (f) =>
    turnOff(f, hashPolicy(NOTHING), () => ({ op: 'replace', path: '/spec/files/0/content', value: NOTHING })),

  async class(f) {
    const first = await f.writePolicy('first');
    await createClassAndCluster(f);
    await until(() => f.assertMachines('a', 'no-policy'));
    const where = `rke2 -n ${f.namespace}`;
    await f.shell(
      `kubectl audit-policy class-patch ${where} --patch | kubectl patch clusterclass ${where} --type=json --patch-file=/dev/stdin`,
    );
    await sleep(QUIET_MS);
    const [plane] = await f.api.list(resourcePath('RKE2ControlPlane', f.namespace));
    assert.equal(plane?.metadata.generation, 1, 'the patch alone has changed the control plane');
    await f.reference('a', POLICY);
    await f.waitForSuccess(first);
    await f.waitForSuccess(await f.writePolicy('edit'));
    await f.reference('a');
    await f.waitForCondition('a', /^PolicyRequired/);
    await f.shell(`kubectl annotate clusterdeployment -n ${f.namespace} a auditpolicy.dev/default=false`);
    await until(() => f.assertMachines('a', 'no-policy'));
  },
};

async function installAudited(f: Fleet): Promise<string> {
  const hash = await f.writePolicy('first');
  await f.install('a', POLICY);
  await until(() => f.assertMachines('a', hash));
  await f.waitForSuccess(hash);
  return hash;
}

/** Only the bad edit has a short deadline, so that a slow host cannot fail a good one. */
async function breakCanary(f: Fleet, running: string): Promise<void> {
  await f.writePolicy(FATAL);
  await until(() => f.assertMachines('a', running, 'dead'));
  await f.restartOperator('--roll-deadline', '75s');
  await f.waitForCondition('a', /^RolloutFailed.*has failed/);
  await f.restartOperator();
}

function removeFlag(name: string): (spec: unknown) => object {
  const path = ['serverConfig', 'kubeAPIServer', 'extraArgs'];
  return (spec) => {
    const index = (dig(spec, ...path) as string[]).findIndex((flag) => flag.startsWith(name));
    return { op: 'remove', path: `/spec/${path.join('/')}/${index}` };
  };
}

/** Edits the control plane until no node audits, and repairs it. Like a real host, the first replacement takes longer than a poll interval. */
async function turnOff(f: Fleet, state: string, buildPatch: (spec: unknown) => object): Promise<void> {
  const hash = await installAudited(f);
  const path = resourcePath('RKE2ControlPlane', f.namespace, 'a');
  await f.api.jsonPatch(path, [buildPatch((await f.api.get(path)).spec)]);
  await until(() => f.assertMachines('a', state));
  await f.waitForCondition('a', /^(NotConsumed|NothingRecorded)/);
  await sleep(10_000);
  f.hosts.isAvailable = false;
  await f.follow('driftDetection');
  await until(() => f.assertMachines('a', state, 'waiting'));
  await f.readFailingStatus();
  await sleep(65_000);
  await f.readFailingStatus();
  f.hosts.isAvailable = true;
  await f.waitForSuccess(hash);
}

async function createClassAndCluster(f: Fleet): Promise<void> {
  const spec = {
    rolloutStrategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1 } },
    serverConfig: { cni: 'calico' },
  };
  await f.create('ClusterClass', 'rke2', {
    infrastructure: {
      templateRef: await f.create('NodeClusterTemplate', 'sites', { template: { spec: { region: 'one' } } }),
    },
    controlPlane: {
      templateRef: await f.create('RKE2ControlPlaneTemplate', 'rke2', { template: { spec } }),
      metadata: WITHOUT_ETCD,
      machineInfrastructure: { templateRef: HOST_TEMPLATE },
    },
  });
  const topology = { classRef: { name: 'rke2' }, version: VERSION, controlPlane: { replicas: 3 } };
  await f.create('Cluster', 'a', { topology }, { 'auditpolicy.dev/delivery': 'annotation' });
}
