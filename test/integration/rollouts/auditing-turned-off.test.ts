import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import { objectPath } from '../../../src/framework/kube/resources.ts';
import { eventually } from '../../support/eventually.ts';
import type { ProxiedRequest } from '../../support/fault-proxy/request.ts';
import { startFaultyScenario } from '../../support/faulty-scenario.ts';
import { annotate, getControlPlanes, install, listHalts, METADATA } from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

const KUBEADM = 'KubeadmControlPlane';
const FILE = `/etc/audit/policy-${METADATA}.yaml`;

let s: Scenario;
beforeAll(async () => {
  // No poll happens during the test, so only the watch can show a change.
  s = await Scenario.startWithoutFlux('turned-off', { settings: { pollIntervalMs: 3_600_000 } });
  await s.fleet.createPolicy('p');
});
afterAll(() => s.stop());

const editSpec = (kind: string, name: string, spec: object) =>
  s.api.mergePatch(objectPath(getControlPlaneVersions(kind)[0], { namespace: s.namespace, name }), { spec });

async function listPhases(cluster: string) {
  const changes = (await s.configMap(cluster))?.metadata.annotations?.['auditpolicy.dev/changes'] ?? '';
  return changes.split(' ').map((entry) => entry.split('/')[1]);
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
    expect(message).toMatch(/was changed after it had rolled out.*driftDetection.*The repair replaces/);
    await eventually(async () => expect((await s.events(name)).join()).toContain('PolicyNotConsumed'));
    await planes.step(name);

    await planes.render(name, kind, METADATA);
    await s.waitFor(name, 'Unknown', 'RollingOut');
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

test('a mount of another ConfigMap is reported', async () => {
  await install(s, 'mount', { kind: 'K0smotronControlPlane' });
  const items = [{ key: 'policy', path: `policy-${METADATA}.yaml` }];
  const mounts = [{ path: '/etc/audit', configMap: { name: 'silent', items } }];
  await editSpec('K0smotronControlPlane', 'mount', { mounts });
  await s.waitFor('mount', 'False', 'NotConsumed', 'ConfigMap "silent"');
});

test('a control plane that loses its log is reported', async () => {
  await install(s, 'log');
  const apiServer = { extraArgs: [{ name: 'audit-policy-file', value: FILE }] };
  await editSpec(KUBEADM, 'log', { kubeadmConfigSpec: { clusterConfiguration: { apiServer } } });
  await s.waitFor('log', 'False', 'NothingRecorded', 'If it had a log before');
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
