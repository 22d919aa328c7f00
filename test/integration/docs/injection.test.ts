// Follows the guide for injection, with the real chart, operator and plugin. The steps build on each other, and Cluster API is simulated.
import { RELEASE } from '../../support/chart.ts';
import { parseOutput } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import {
  deploymentManifest,
  DISPOSABLE_LOG,
  POD_BODY_RULES,
  policyManifest,
  REQUEST_RULES,
} from '../../support/fleet.ts';
import {
  buildControlPlane,
  INJECTION_LABELS,
  INJECTION_VALUES,
  startInjectionServer,
  type InjectionServer,
} from '../../support/injection-server.ts';
import { dig } from '../../support/json.ts';
import { clusterDeployments } from '../../support/kinds.ts';
import { buildCluster, INJECTION_SETTINGS, KubeadmFleet, OWN_CONFIG } from '../../support/kubeadm-fleet.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { Reader, readSectionCommands } from '../../support/reader.ts';
import type { Scenario } from '../../support/scenario.ts';

import { createTenantApi } from '../../support/tenant.ts';
import { run as runOffline } from '../../unit/cli/run.ts';

const GUIDE = 'docs/injection.md';
const TENANT = ['--as', 'system:serviceaccount:fleet:tenant'];

let server: InjectionServer;
let s: Scenario;
let reader: Reader;
let fleet: KubeadmFleet;

const run = async (command: string) => expect(await reader.run(command)).toMatchObject({ code: 0 });

beforeAll(async () => {
  server = await startInjectionServer();
  fleet = await KubeadmFleet.start(server, 'fleet');
  s = fleet.scenario;
  (await createTenantApi(s.api, 'fleet')).close();
  reader = await Reader.start(server.server.kubeconfig, {
    'policy.yaml': fleet.folder.write('policy.yaml', ''),
    'staging-before.yaml': fleet.folder.write('before.yaml', ''),
  });
  await fleet.createCluster('staging', 'staging');
  await fleet.createCluster('edge-1', 'vendor');
});
afterAll(async () => {
  await reader.stop();
  await fleet.stop();
  await server.stop();
});

test('the commands that read files know the label', async () => {
  const labelled = buildControlPlane('edge-1-cp', OWN_CONFIG, { labels: INJECTION_LABELS });
  const file = fleet.writeObjects(
    labelled,
    buildCluster('edge-1'),
    policyManifest('p', POD_BODY_RULES),
    deploymentManifest('edge-1', { auditPolicy: 'p' }),
  );
  for (const command of [['diff'], ['adopt', '--check']])
    expect(parseOutput(await fleet.run(...command, '-f', file, '-o', 'json')).summary).toMatchObject({
      willRoll: 1,
    });
  expect((await runOffline(['render', file])).out).toMatch(
    /kind: KubeadmControlPlane\n.*name: edge-1-cp.*dev\/injected/s,
  );
  expect((await runOffline(['validate', file])).code).toBe(0);

  const misplaced = fleet.writeObjects({
    ...buildCluster('a'),
    metadata: { name: 'a', labels: INJECTION_LABELS },
  });
  const { err, out } = await runOffline(['validate', misplaced]);
  expect(out + err).toMatch(/Move\sit\sto\sthe\sKubeadmControlPlane/);
});

test('the label changes no spec, and status then lists each cluster once', async () => {
  await run('kubectl label kubeadmcontrolplane -n fleet --all auditpolicy.dev/delivery=injection');
  expect((await s.api.get(fleet.path('staging'))).metadata).toMatchObject({
    generation: 1,
    labels: INJECTION_LABELS,
  });
  expect(parseOutput(await fleet.run('status', '-o', 'json')).clusters).toMatchObject(
    ['edge-1', 'staging'].map((name) => ({ name, state: 'NoClusterDeployment' })),
  );
});

test('the canary goes first, and no HelmRelease changes', async () => {
  await run('kubectl apply -k examples/injection');
  await s.waitFor('staging', 'Unknown', 'RollingOut');
  await s.waitFor('edge-1', 'False', 'ChangeQueued');
  expect(await fleet.readInjected('edge-1')).toBeUndefined();
  expect(parseOutput(await fleet.run('status', '-o', 'json', ...TENANT)).clusters).toMatchObject([
    { ok: false },
    { state: 'RollingOut' },
  ]);

  const watching = run('kubectl audit-policy status -n fleet --watch --timeout 10m');
  for (const name of ['staging', 'edge-1']) await fleet.finishWhen(name, true);
  await watching;
  await s.waitFor('edge-1', 'True', 'Succeeded');
  for (const name of ['staging', 'vendor']) expect(await s.hash(name)).toBeUndefined();
});

test("the guide converts a control plane's policy", async () => {
  await reader.follow(GUIDE, 'Clusters that already audit');
  expect((await reader.run('kubectl audit-policy diff -f policy.yaml')).out).toContain(
    '1 policy: 1 unchanged',
  );
});

test.each([
  ['an administrator', []],
  ['a tenant who cannot read Cluster API', TENANT],
])('%s gets no advice for another path', async (_, user) => {
  const status = await fleet.run('status', 'staging', ...user);
  expect(status.code).toBe(0);
  const diff = await fleet.run(
    'diff',
    '-f',
    fleet.writeObjects(policyManifest('baseline', REQUEST_RULES)),
    ...user,
  );
  expect(diff.out).toContain('edge-1');
  expect(status.out + diff.out).not.toMatch(/HelmRelease|Flux|topology|ClusterClass/);
  expect((await fleet.run('check', ...user)).out).not.toMatch(/dependsOn|has no target/);
});

test('with injection turned off, the HelmRelease of a labelled control plane gets no policy', async () => {
  await s.restartOperator({ settings: { ...INJECTION_SETTINGS, injection: false } });
  await s.waitFor('staging', 'False', 'HelmReleaseNotFound', 'injection.enabled');
  await fleet.createCluster('early', 'early');
  await s.api.mergePatch(fleet.path('early'), { metadata: { labels: INJECTION_LABELS } });
  await s.fleet.createDeployment('early', { auditPolicy: 'baseline' });
  await s.waitFor('early', 'False', 'TargetConflict', 'injection.enabled');
  for (const name of ['staging', 'early']) expect(await s.hash(name)).toBeUndefined();

  await s.restartOperator();
  await s.waitFor('staging', 'True', 'Succeeded');
  await fleet.finishWhen('early', true);
  expect((await s.api.get(fleet.path('staging'))).metadata.generation).toBe(2);
});

test('the printed label command serves a cluster without a target', async () => {
  await fleet.createCluster('plain');
  await s.fleet.createDeployment('plain', { auditPolicy: 'baseline' });
  await s.waitFor('plain', 'False', 'HelmReleaseNotFound', 'kubectl label');
  await runPrintedCommand((await fleet.run('status', 'plain')).out, 'label', server.server.kubeconfig);
  await fleet.finishWhen('plain', true);
  await s.waitFor('plain', 'True', 'Succeeded');
});

test('after a late label, clearing the reference and setting it again leads to injection', async () => {
  await fleet.createCluster('late', 'late');
  // Until it has the label, this cluster is of another kind than staging.
  await s.api.create(
    clusterDeployments(s.namespace),
    deploymentManifest('late', { auditPolicy: 'baseline' }, { 'auditpolicy.dev/wave': '-1' }),
  );
  await s.waitFor('late', 'False', 'NotConsumed');
  await s.api.mergePatch(fleet.path('late'), { metadata: { labels: INJECTION_LABELS } });
  await s.waitFor('late', 'False', 'TargetConflict', 'already have a policy');
  expect((await s.condition('late'))?.message).toMatch(/spec\.paused.*without a log/);
  await s.fleet.setReference('late', null);
  await eventually(async () => expect(await s.hash('late')).toBeUndefined());
  await s.fleet.setReference('late', 'baseline');
  await fleet.finishWhen('late', true);
  await s.waitFor('late', 'True', 'Succeeded');
});

test('without the admission policies, check fails and the lost files are reported, until the repair', async () => {
  const { spec } = await s.api.get(fleet.path('staging'));
  for (const type of ['mutating', 'validating']) {
    const binding = `/apis/admissionregistration.k8s.io/v1/${type}admissionpolicybindings/${RELEASE}-injection-v1`;
    await s.api.mergePatch(binding, { metadata: { finalizers: null } });
    await s.api.delete(binding);
  }
  expect(parseOutput(await fleet.run('check', '-o', 'json')).findings).toContainEqual(
    expect.objectContaining({ check: 'injection', status: 'failed' }),
  );
  await eventually(async () =>
    expect(dig(await fleet.applyAsOwner('staging'), 'spec', 'kubeadmConfigSpec', 'files')).toEqual(
      OWN_CONFIG.files,
    ),
  );
  await s.waitFor('staging', 'False', 'NotConsumed', 'Repair a control plane');

  await server.release.upgrade(INJECTION_VALUES);
  await server.waitForPolicies();
  await reader.follow(GUIDE, 'Repair a control plane');
  expect((await s.api.get(fleet.path('staging'))).spec).toEqual(spec);
  await fleet.finishUpdate('staging');
  await s.waitFor('staging', 'True', 'Succeeded');
});

test('the commands that remove injection delete nothing while a policy is injected', async () => {
  const pasted = ['set +e', ...readSectionCommands(GUIDE, 'Remove injection')].join('\n');
  const { code, out } = await reader.run(pasted);
  expect(out).toMatch(/Still injected: .*staging-cp/s);
  expect(out).not.toContain(' deleted');
  expect(code).toBe(1);
});

test('clearing and release take the policies back, and then nothing is left', async () => {
  const finishAll = (...names: string[]) => names.map((name) => fleet.finishWhen(name, false));
  for (const name of ['edge-1', 'staging', 'early', 'plain', 'late'])
    await s.api.mergePatch(clusterDeployments(s.namespace, name), {
      metadata: { annotations: DISPOSABLE_LOG },
    });
  await Promise.all([reader.follow(GUIDE, 'Take the policy back'), ...finishAll('edge-1')]);
  await s.operator.stop();
  await server.release.uninstall();
  const [released] = await Promise.all([
    fleet.run('release', '--all', '--yes'),
    ...finishAll('staging', 'early', 'plain', 'late'),
  ]);
  expect(released).toMatchObject({
    code: 0,
    out: expect.stringContaining('its own audit policy') as unknown,
  });
  expect((await fleet.run('check')).out).toContain('0 with a policy');

  await reader.follow(GUIDE, 'Remove injection');
  const { out } = await reader.run(
    'kubectl get mutatingadmissionpolicy,validatingadmissionpolicy,kubeadmcontrolplane -A -o yaml',
  );
  expect(out).not.toMatch(/injection|audit-policy-operator\//);
});
