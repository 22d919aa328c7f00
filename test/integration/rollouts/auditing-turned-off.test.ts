import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import { objectPath } from '../../../src/framework/kube/resources.ts';
import { Metrics } from '../../../src/framework/observability/metrics.ts';
import { ALERTED_STATES, clusters } from '../../support/alert-cases.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import type { ProxiedRequest } from '../../support/fault-proxy/request.ts';
import { startFaultyScenario } from '../../support/faulty-scenario.ts';
import { REQUEST_RULES } from '../../support/fleet.ts';
import { asArray, dig } from '../../support/json.ts';
import { capiClusters, helmReleases } from '../../support/kinds.ts';
import {
  annotate,
  getControlPlanes,
  hold,
  install,
  listHalts,
  METADATA,
  REQUEST,
  rollOut,
} from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { TimeLapse } from '../../support/time-lapse.ts';
import { buildAuditSpec } from '../../support/provider/specs.ts';

const KUBEADM = 'KubeadmControlPlane';
const FILE = `/etc/audit/policy-${METADATA}.yaml`;

let s: Scenario;
const metrics = new Metrics('test');
beforeAll(async () => {
  // No poll happens during the test, so only the watch can show a change.
  s = await Scenario.startWithoutFlux('turned-off', { metrics, settings: { pollIntervalMs: 3_600_000 } });
  await s.fleet.createPolicy('p');
});
afterAll(() => s.stop());

const editSpec = (kind: string, name: string, spec: object) =>
  s.api.mergePatch(objectPath(getControlPlaneVersions(kind)[0], { namespace: s.namespace, name }), { spec });

async function listPhases(cluster: string) {
  const changes = (await s.configMap(cluster))?.metadata.annotations?.['auditpolicy.dev/changes'] ?? '';
  return changes.split(' ').map((entry) => entry.split('/')[1]);
}

function removeLog(cluster: string) {
  const apiServer = { extraArgs: [{ name: 'audit-policy-file', value: FILE }] };
  return editSpec(KUBEADM, cluster, { kubeadmConfigSpec: { clusterConfiguration: { apiServer } } });
}

const removePolicy = (cluster: string) => getControlPlanes(s).render(cluster, KUBEADM, undefined);

async function repair(cluster: string, reason: 'NotConsumed' | 'NothingRecorded'): Promise<void> {
  await getControlPlanes(s).render(cluster, KUBEADM, METADATA);
  await s.waitFor(cluster, 'False', reason, 'the repair is unconfirmed');
  await getControlPlanes(s).step(cluster);
  await annotate(s, cluster, 'wave', '1');
  await s.waitFor(cluster, 'True', 'Succeeded');
}

async function countClusters(state: string): Promise<number> {
  const lines = (await metrics.render()).split('\n');
  return Number(lines.find((line) => line.startsWith(clusters(state)))?.split(' ')[1]);
}

/** Returns the time from which PASSING SINCE is computed, or undefined if the cluster does not pass. */
async function readPassingSince(cluster: string): Promise<number | undefined> {
  const stdin =
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n  resources: [{resources: [secrets]}]\n';
  const args = ['status', cluster, '-n', s.namespace, '--minimum', '-', '-o', 'json'];
  const { code, out } = await runOn(sharedKubeconfig(), args, { stdin });
  const [requirement] = asArray(dig(JSON.parse(out), 'demands'), 'demands');
  return code === 0 ? Date.parse(String(dig(requirement, 'since'))) : undefined;
}

test.each([KUBEADM, 'K0sControlPlane', 'K0smotronControlPlane', 'RKE2ControlPlane'] as const)(
  'a %s that loses its audit flags is reported, and the history shows the gap after the repair',
  async (kind) => {
    const name = kind.toLowerCase();
    const planes = getControlPlanes(s);
    await install(s, name, { kind });
    const from = await s.settledWrites();

    await planes.render(name, kind, undefined);
    const message = await s.waitFor(name, 'False', 'NotConsumed', 'is no longer in use');
    expect(message).toMatch(/was changed after its update.*driftDetection.*The repair replaces/);
    await eventually(async () => expect((await s.events(name)).join()).toContain('PolicyNotConsumed'));
    await planes.step(name);

    await planes.render(name, kind, METADATA);
    await s.waitFor(name, 'False', 'NotConsumed', 'the repair is unconfirmed');
    expect(await metrics.render()).toContain(`cluster_name="${name}"} 1`);
    await planes.step(name);
    // The Cluster's status ends as it began, so another event must take the place of the next poll.
    await annotate(s, name, 'wave', '1');
    await s.waitFor(name, 'True', 'Succeeded');
    expect(await listPhases(name)).toEqual(['done', 'notConsumed', 'done']);
    expect(await listHalts(s)).toEqual([]);
    expect(s.writesSince(from).filter((write) => /HelmRelease|ControlPlane/.test(write))).toEqual([]);
  },
);

test('an inline policy that is replaced under the same name is reported, also while the cluster is paused', async () => {
  await install(s, 'inline');
  await annotate(s, 'inline', 'paused', 'true');
  await s.waitFor('inline', 'True', 'Paused');
  const content = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n';
  await editSpec(KUBEADM, 'inline', { kubeadmConfigSpec: { files: [{ path: FILE, content }] } });
  await s.waitFor('inline', 'False', 'NotConsumed', 'the content of that file is not the policy');
});

test('a hosted control plane is audited again if its edit is undone before k0smotron applies it', async () => {
  const kind = 'K0smotronControlPlane';
  const planes = getControlPlanes(s);
  await s.fleet.createPolicy('undone');
  await install(s, 'undone', { kind, policy: 'undone' });
  await s.fleet.editPolicy('undone', [{ level: 'Request', verbs: ['delete'] }]);
  await s.waitFor('undone', 'Unknown', 'RollingOut');
  const release = await s.api.get(helmReleases(s.namespace, 'undone'));
  await planes.followValues('undone', kind, release);
  await planes.setRolledOut('undone', kind, false);
  // Real pods need more than a second, which is the precision of the timestamps.
  await sleep(1000);
  await planes.setRolledOut('undone', kind, true);
  await s.flux.settle(s.namespace, 'undone');
  await s.waitFor('undone', 'True', 'Succeeded');

  await planes.render('undone', kind, undefined);
  await s.waitFor('undone', 'False', 'NotConsumed');
  await planes.followValues('undone', kind, release);
  await planes.step('undone');
  await annotate(s, 'undone', 'wave', '1');
  await s.waitFor('undone', 'True', 'Succeeded');
});

test('the printed removal of an edited flag follows other edits, and fails if it is repeated after the repair', async () => {
  const name = 'repeated';
  const path = objectPath(getControlPlaneVersions(KUBEADM)[0], { namespace: s.namespace, name });
  const setLog = (value: string) => {
    const extraArgs = [
      { name: 'audit-policy-file', value: FILE },
      { name: 'audit-log-path', value },
    ];
    return editSpec(KUBEADM, name, {
      kubeadmConfigSpec: { clusterConfiguration: { apiServer: { extraArgs } } },
    });
  };
  await install(s, name);
  // Helm adds this annotation to every object of a release.
  await s.api.mergePatch(path, { metadata: { annotations: { 'meta.helm.sh/release-name': name } } });
  await setLog('/dev/null');
  await s.waitFor(name, 'False', 'NothingRecorded', 'remove the edited flag');
  const { metadata } = await editSpec(KUBEADM, name, { kubeadmConfigSpec: { preKubeadmCommands: ['true'] } });
  const message = await s.waitFor(
    name,
    'False',
    'NothingRecorded',
    `generation, value: ${metadata.generation}}`,
  );
  const patch = parse(/--type=json -p '([^']+)'/.exec(message)![1]!) as Record<string, unknown>[];

  expect(JSON.stringify((await s.api.jsonPatch(path, patch)).spec)).not.toContain('audit-log-path');
  const repaired = await setLog('-');
  await expect(s.api.jsonPatch(path, patch)).rejects.toThrow('422');
  expect((await s.api.get(path)).spec).toEqual(repaired.spec);

  // The removal has paused the provider, so that no Machine gets the half-repaired spec.
  expect(repaired.metadata.annotations).toHaveProperty(['cluster.x-k8s.io/paused']);
  const unconfirmed = await s.waitFor(name, 'False', 'NothingRecorded', 'the repair is unconfirmed');
  expect(unconfirmed).toContain(
    `"kubectl annotate kubeadmcontrolplane -n ${s.namespace} ${name} cluster.x-k8s.io/paused-"`,
  );
});

test('a mount of another ConfigMap is reported', async () => {
  await install(s, 'mount', { kind: 'K0smotronControlPlane' });
  const items = [{ key: 'policy', path: `policy-${METADATA}.yaml` }];
  const mounts = [{ path: '/etc/audit', configMap: { name: 'silent', items } }];
  await editSpec('K0smotronControlPlane', 'mount', { mounts });
  await s.waitFor('mount', 'False', 'NotConsumed', 'ConfigMap "silent"');
});

test('a control plane that loses its log is reported, and its gap stays open while the operator restarts', async () => {
  await install(s, 'log');
  await removeLog('log');
  await s.waitFor('log', 'False', 'NothingRecorded', 'If it had a log before');
  await getControlPlanes(s).step('log');
  await s.restartOperator();
  await s.settledWrites();
  expect(s.writesSince(0).filter((write) => write.includes('/log'))).toEqual([]);
  expect(await listPhases('log')).toEqual(['notConsumed', 'done']);
});

test('a log that is lost while the operator is down leaves a gap', async () => {
  await install(s, 'unseen');
  await s.operator.stop();
  await removeLog('unseen');
  await s.restartOperator();
  await s.waitFor('unseen', 'False', 'NothingRecorded');
  expect(await listPhases('unseen')).toEqual(['notConsumed', 'done']);
});

test.each([
  ['policy', 'NotConsumed', removePolicy],
  ['log', 'NothingRecorded', removeLog],
] as const)(
  'a lost %s is counted as %s, which raises the alert, and PASSING SINCE restarts at the repair',
  async (what, state, remove) => {
    const name = `since-${what}`;
    await install(s, name);
    await s.settledWrites();
    const [count, since = NaN] = [await countClusters(state), await readPassingSince(name)];

    await remove(name);
    await s.waitFor(name, 'False', state);
    await eventually(async () => expect(await countClusters(state)).toBe(count + 1));
    expect(ALERTED_STATES.AuditPolicyNotConsumed?.states).toContain(state);
    await getControlPlanes(s).step(name);
    expect(await readPassingSince(name)).toBeUndefined();

    // The history has a resolution of one second, and the operator follows the API server's clock.
    await eventually(() => expect(Date.now()).toBeGreaterThan(since + 3000));
    await repair(name, state);
    expect(await listPhases(name)).toEqual(['done', 'notConsumed', 'done']);
    expect(await readPassingSince(name)).toBeGreaterThan(since);
    await eventually(async () => expect(await countClusters(state)).toBe(count));
  },
);

test.each(['K0sControlPlane', 'K0smotronControlPlane', 'RKE2ControlPlane'] as const)(
  'a %s whose log is restored stays unaudited across a restart, until its provider has replaced the nodes',
  async (kind) => {
    const name = `slow-${kind.toLowerCase()}`;
    await install(s, name, { kind });
    const path = objectPath(getControlPlaneVersions(kind)[0], { namespace: s.namespace, name });
    const fields = Object.entries(buildAuditSpec(kind, name, METADATA, false));
    await s.api.jsonPatch(
      path,
      fields.map(([field, value]) => ({ op: 'replace', path: `/spec/${field}`, value })),
    );
    await s.waitFor(name, 'False', 'NothingRecorded');
    await getControlPlanes(s).step(name);
    // The times of writes have a resolution of one second, and real pods need longer than that.
    await sleep(2000);

    await editSpec(kind, name, buildAuditSpec(kind, name, METADATA));
    await s.waitFor(name, 'False', 'NothingRecorded', 'the repair is unconfirmed');
    await s.restartOperator();
    await s.settledWrites();
    expect(await listPhases(name)).toEqual(['rolling', 'notConsumed', 'done']);
    expect((await runOn(sharedKubeconfig(), ['status', name, '-n', s.namespace])).out).toMatch(
      /UTC +now +\w+ +not known \(updating\)/,
    );

    await getControlPlanes(s).step(name);
    await annotate(s, name, 'wave', '1');
    await s.waitFor(name, 'True', 'Succeeded');
  },
);

test('a loss during a rollout in a suspended release is reported, and the rollout stays open', async () => {
  await s.fleet.createPolicy('open');
  await install(s, 'open', { policy: 'open' });
  await s.fleet.editPolicy('open', [{ level: 'RequestResponse' }]);
  await s.waitFor('open', 'Unknown', 'RollingOut');
  await s.api.mergePatch(helmReleases(s.namespace, 'open'), { spec: { suspend: true } });
  await removePolicy('open');
  await s.waitFor('open', 'False', 'NotConsumed', 'suspend: false');
  expect(await listPhases('open')).toEqual(['rolling', 'notConsumed', 'done']);
});

test('a control plane that stays unreadable becomes Unknown after five minutes, and recovers', async () => {
  const faulty = await startFaultyScenario('unreadable');
  const { clock, proxy, scenario } = faulty;
  try {
    await scenario.fleet.createPolicy('p');
    await install(scenario, 'c');
    await scenario.settledWrites();
    const removeFault = proxy.add({
      match: { kind: 'kubeadmcontrolplanes' },
      fault: { do: 'answer', status: 500 },
    });
    await scenario.api.mergePatch(helmReleases(scenario.namespace, 'c'), { spec: { interval: '7m' } });
    const from = await scenario.settledWrites();
    await clock.pass(3 * 60_000);
    await scenario.waitFor('c', 'True', 'Succeeded');
    expect(scenario.writesSince(from)).toEqual([]);
    await clock.pass(4 * 60_000);
    await scenario.waitFor('c', 'Unknown', 'ControlPlaneUnreadable');
    removeFault();
    await annotate(scenario, 'c', 'wave', '1');
    await scenario.waitFor('c', 'True', 'Succeeded');
  } finally {
    await faulty.stop();
  }
});

test('a pause does not hide a lost log', async () => {
  await install(s, 'paused');
  await annotate(s, 'paused', 'paused', 'true');
  await s.waitFor('paused', 'True', 'Paused');
  await removeLog('paused');
  await s.waitFor('paused', 'False', 'NothingRecorded', 'paused by annotation');
  expect(await listPhases('paused')).toEqual(['notConsumed', 'done']);
});

test('neither a hold nor a waiting edit hides a lost log', async () => {
  await s.fleet.createPolicy('held');
  await install(s, 'held', { policy: 'held' });
  await hold(s, 'held');
  await s.fleet.editPolicy('held', REQUEST_RULES);
  await s.waitFor('held', 'False', 'ChangeHeld');
  await removeLog('held');
  await s.waitFor('held', 'False', 'NothingRecorded', 'neither audit-log-path');

  await s.fleet.createPolicy('next', REQUEST_RULES);
  await s.fleet.setReference('held', 'next');
  const message = await s.waitFor('held', 'False', 'NothingRecorded', 'waits until this is fixed');
  expect(message).not.toContain('does not read');
  expect(await s.hash('held')).toBe(METADATA);
});

test('a control plane that never had a log has no gap, and still receives edits, which do not end the report', async () => {
  await s.fleet.createPolicy('never');
  await s.fleet.createRelease('never');
  await s.fleet.createDeployment('never', { auditPolicy: 'never' });
  await s.waitForHash('never', METADATA);
  await s.operator.stop();
  await getControlPlanes(s).create('never', KUBEADM, 3, METADATA);
  await removeLog('never');
  await getControlPlanes(s).step('never');
  await s.flux.settle(s.namespace, 'never');
  await s.restartOperator();
  await s.waitFor('never', 'False', 'NothingRecorded');
  await annotate(s, 'never', 'paused', 'true');
  await s.waitFor('never', 'False', 'NothingRecorded', 'paused by annotation');
  await annotate(s, 'never', 'paused', null);
  await s.waitFor('never', 'False', 'NothingRecorded');
  await s.settledWrites();
  expect(await listPhases('never')).toEqual(['done']);
  await s.fleet.editPolicy('never', REQUEST_RULES);
  await s.waitForHash('never', REQUEST);
  await s.waitFor('never', 'False', 'NothingRecorded', `(revision ${REQUEST}) is delivered`);
});

test('a lost policy is reported while a deferred upgrade keeps the topology unreconciled', async () => {
  await install(s, 'deferred');
  const path = capiClusters(s.namespace, 'deferred');
  const topology = { classRef: { name: 'other' }, version: 'v1.36.0' };
  const { metadata, status } = await s.api.mergePatch(path, { spec: { topology } });
  const deferred = {
    type: 'TopologyReconciled',
    status: 'False',
    reason: 'ClusterUpgrading',
    message: 'MachineDeployment md-0 upgrade to version v1.36.0 deferred using defer-upgrade annotation',
    observedGeneration: metadata.generation,
    lastTransitionTime: '2026-01-01T00:00:00Z',
  };
  await s.api.patchStatus(path, { conditions: [...asArray(status?.conditions, 'conditions'), deferred] });
  await s.settledWrites();
  await s.waitFor('deferred', 'True', 'Succeeded');
  await getControlPlanes(s).render('deferred', KUBEADM, 'ffffffff');
  await s.waitFor('deferred', 'False', 'NotConsumed', 'is no longer in use');
});

test('a repair that takes the API server down does not halt the revision', async () => {
  const time = new TimeLapse();
  const settings = { pollIntervalMs: 300, rollDeadlineMs: 10 * 60_000 };
  const scenario = await Scenario.startWithoutFlux('failed-repair', { clock: time.clock, settings });
  const planes = getControlPlanes(scenario);
  try {
    await scenario.fleet.createPolicy('p');
    await install(scenario, 'c');
    await scenario.fleet.editPolicy('p', REQUEST_RULES);
    await rollOut(scenario, 'c', REQUEST);
    await planes.render('c', KUBEADM, undefined);
    await scenario.waitFor('c', 'False', 'NotConsumed');
    await planes.step('c');

    await planes.render('c', KUBEADM, REQUEST);
    await planes.step('c', { isBad: () => true });
    await planes.takeDown('c');
    await time.skipUntil(scenario, 'c', 'RolloutFailed');
    await time.skipMinute(scenario, 'c');
    expect(await listHalts(scenario)).toEqual([]);
    expect(await scenario.hash('c')).toBe(REQUEST);
  } finally {
    await scenario.stop();
  }
});

test('the operator lists and watches only the metadata of control planes', async () => {
  const faulty = await startFaultyScenario('metadata');
  const { proxy, scenario } = faulty;
  try {
    const kind = 'kubeadmcontrolplanes';
    // Rejecting the streaming list makes the operator send an ordinary list too.
    proxy.add({ match: { kind, isWatchList: true }, fault: { do: 'answer', status: 400 } });
    await scenario.fleet.createPolicy('p');
    await install(scenario, 'c');
    await eventually(() =>
      expect(proxy.findRequests({ kind, isWatch: true, isWatchList: false })).not.toEqual([]),
    );
    const listFormats = (match: object) => [
      ...new Set(proxy.findRequests({ kind, ...match }).map(({ accept }) => accept)),
    ];
    expect(listFormats({ isWatch: true })).toEqual([
      'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1',
    ]);
    expect(listFormats({ isList: true })).toEqual([
      'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1',
    ]);
  } finally {
    await faulty.stop();
  }
});

test('an operator that may not watch control planes notices the loss by polling, and warns once', async () => {
  const faulty = await startFaultyScenario('unwatched');
  const { clock, log, proxy, scenario } = faulty;
  try {
    const match = { kind: 'kubeadmcontrolplanes', also: ({ name }: ProxiedRequest) => name === undefined };
    proxy.add({ match, fault: { do: 'answer', status: 403 } });
    await scenario.fleet.createPolicy('p');
    await install(scenario, 'c');
    await scenario.settledWrites();
    await getControlPlanes(scenario).render('c', KUBEADM, undefined);
    await clock.pass(3 * 60_000 + 1000);
    await scenario.waitFor('c', 'False', 'NotConsumed', 'is no longer in use');
    const warnings = log.filter((line) => /"warn".*cannot be watched/.test(JSON.stringify(line)));
    expect(warnings).toHaveLength(1);
  } finally {
    await faulty.stop();
  }
});
