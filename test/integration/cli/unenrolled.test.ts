// Clusters without a ClusterDeployment, and the way back from a first policy, under the real chart with requirePolicy.
import { Metrics } from '../../../src/framework/observability/metrics.ts';
import { parseOutput } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES } from '../../support/fleet.ts';
import {
  INJECTION_VALUES,
  startInjectionServer,
  type InjectionServer,
} from '../../support/injection-server.ts';
import { capiClusters, clusterDeployments, helmReleases } from '../../support/kinds.ts';
import { buildCluster, KubeadmFleet } from '../../support/kubeadm-fleet.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import type { Scenario } from '../../support/scenario.ts';

let server: InjectionServer;
let fleet: KubeadmFleet;
let s: Scenario;
let metrics: Metrics;
let count = 0;

async function enrol(name: string): Promise<void> {
  await s.fleet.createDeployment(name, { auditPolicy: 'p' });
  await fleet.finishWhen(name, true);
  await s.waitFor(name, 'True', 'Succeeded');
}

/** Expects that status, check and the gauge all count these clusters. */
async function expectUnenrolled(...names: string[]): Promise<void> {
  const clusters = parseOutput(await fleet.run('status', '-o', 'json')).clusters as {
    message: string;
    name: string;
    state: string;
  }[];
  const listed = clusters.filter(({ state }) => state === 'NoClusterDeployment');
  expect(listed.map(({ name }) => name)).toEqual(names);
  const findings = parseOutput(await fleet.run('check', '-o', 'json')).findings as { check: string }[];
  expect(findings.filter(({ check }) => ['enrolment', 'settings'].includes(check))).toMatchObject(
    listed.map(({ message }) => ({ status: 'info', message: `warning: ${message}` })),
  );
  await eventually(async () =>
    expect(await metrics.render()).toContain(
      `audit_policy_unenrolled_clusters{state="new"} ${names.length}\n`,
    ),
  );
}

beforeAll(async () => {
  server = await startInjectionServer({ ...INJECTION_VALUES, requirePolicy: true });
});
beforeEach(async () => {
  fleet = await KubeadmFleet.start(server, `fleet-${(count += 1)}`);
  s = fleet.scenario;
  metrics = new Metrics('test');
  await s.restartOperator({ metrics });
  await s.fleet.createPolicy('p', METADATA_RULES);
});
afterEach(() => fleet.stop());
afterAll(() => server.stop());

test('a forgotten Cluster is counted, changes no exit code, causes no write, and is enrolled by the printed steps', async () => {
  await fleet.createLabelled('a');
  await enrol('a');
  const writes = await s.settledWrites();
  await fleet.createCluster('forgotten');
  await expectUnenrolled('forgotten');
  expect(await s.settledWrites()).toBe(writes);
  for (const flags of [[], ['--require-policy'], ['--watch', '--timeout', '1m']])
    expect((await fleet.run('status', ...flags)).code).toBe(0);
  expect((await fleet.run('status', 'forgotten')).code).toBe(1);

  const { out } = await fleet.run('status');
  expect(out).toContain('1 of 2 clusters done, 1 without a policy');
  await runPrintedCommand(out, 'label', server.server.kubeconfig);
  await enrol(
    /write\s+the\s+ClusterDeployment\s+"(\w+)"\s+with:?\s+"?kubectl audit-policy enrol /.exec(out)![1]!,
  );
  await expectUnenrolled();
});

test('a namespace that has only a forgotten Cluster is no success', async () => {
  await fleet.createCluster('forgotten');
  expect(await fleet.run('status')).toMatchObject({
    code: 1,
    out: expect.stringContaining('forgotten') as unknown,
  });
});

test('a fleet that has enrolled nothing gets the steps for a few Clusters, and for all with -o wide', async () => {
  for (const name of 'abcdefgh') await s.api.create(capiClusters(s.namespace), buildCluster(name));
  const countSteps = async (...args: string[]) =>
    (await fleet.run(...args)).out.split('kubectl label').length - 1;
  expect([
    await countSteps('status'),
    await countSteps('check'),
    await countSteps('status', '-o', 'wide'),
  ]).toEqual([2, 3, 8]);
  expect((await fleet.run('check')).out).toContain('5 more Clusters without a ClusterDeployment');
});

test('a managed, a deleted and an opted-out Cluster are left out', async () => {
  const path = (name?: string) => capiClusters(s.namespace, name);
  for (const name of ['deleted', 'eks', 'opted-out']) await s.api.create(path(), buildCluster(name));
  await expectUnenrolled('deleted', 'eks', 'opted-out');
  await s.api.mergePatch(path('eks'), { spec: { controlPlaneRef: { kind: 'AWSManagedControlPlane' } } });
  await s.api.mergePatch(path('opted-out'), {
    metadata: { annotations: { 'auditpolicy.dev/default': 'false' } },
  });
  await s.api.mergePatch(path('deleted'), { metadata: { finalizers: ['example.com/wait'] } });
  await s.api.delete(path('deleted'));
  await expectUnenrolled();
});

test('a Cluster whose HelmRelease has another name counts once, and not at all once it is enrolled', async () => {
  await fleet.createCluster('edge-k8s', 'edge');
  await expectUnenrolled('edge');
  await runPrintedCommand((await fleet.run('status')).out, 'label', server.server.kubeconfig);
  await expectUnenrolled('edge-k8s');
  await enrol('edge-k8s');
  await expectUnenrolled();
  expect((await s.api.get(helmReleases(s.namespace, 'edge'))).metadata.generation).toBe(1);
});

test.each(['site-a', 'site-c'])(
  'status --require-policy fails for %s, which shares its HelmRelease with an injected Cluster',
  async (forgotten) => {
    const fromRelease = { metadata: { labels: { 'helm.toolkit.fluxcd.io/name': 'site' } } };
    await s.fleet.createRelease('site');
    await fleet.createLabelled('site-b');
    await s.api.mergePatch(capiClusters(s.namespace, 'site-b'), fromRelease);
    await enrol('site-b');
    expect((await fleet.run('status', '--require-policy')).code).toBe(0);
    await s.api.create(capiClusters(s.namespace), buildCluster(forgotten, 'site'));
    expect((await fleet.run('status', '--require-policy')).code).toBe(1);
  },
);

test('after a bad first policy, the printed commands pass requirePolicy, and remove the policy', async () => {
  await s.restartOperator({ settings: { injection: true, pollIntervalMs: 300, rollDeadlineMs: 2000 } });
  for (const name of ['a', 'b']) await fleet.createLabelled(name);
  await s.fleet.createDeployment('a', { auditPolicy: 'p' });
  await fleet.breakUpdate('a');
  await s.waitFor('a', 'False', 'RolloutFailed');
  await s.fleet.createDeployment('b', { auditPolicy: 'p' });
  await s.waitFor('b', 'False', 'ChangeHalted');
  const { out } = await fleet.run('status');
  for (const name of ['b', 'a'])
    await runPrintedCommand(out, `${name} --type=merge`, server.server.kubeconfig);
  await eventually(async () => expect(await fleet.readInjected('a')).toBeUndefined());
  await s.waitForNoCondition('b');
});

test('a cluster whose ClusterDeployment was pruned still has its policy, and gets no edits', async () => {
  await fleet.createLabelled('a');
  await enrol('a');
  await s.api.delete(clusterDeployments(s.namespace, 'a'));
  await expectUnenrolled('a');
  const { code, out } = await fleet.run('status');
  expect(code).toBe(0);
  expect(out).toMatch(/^a +\w{8}\(unconfirmed\) .* Not enrolled: gets no edits$/m);
  expect(out).toContain('kubectl audit-policy enrol FOLDER');
  expect(out).not.toMatch(/No policy|without a policy/);
});

test('pruning the ClusterDeployment of a broken cluster does not hide that it is broken', async () => {
  await s.restartOperator({ settings: { injection: true, pollIntervalMs: 300, rollDeadlineMs: 2000 } });
  await fleet.createLabelled('a');
  await s.fleet.createDeployment('a', { auditPolicy: 'p' });
  await fleet.breakUpdate('a');
  await s.waitFor('a', 'False', 'RolloutFailed');
  await s.api.delete(clusterDeployments(s.namespace, 'a'));
  const { code, out } = await fleet.run('status');
  expect(code).toBe(1);
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(
    /unhealthy, and that revision may be the cause.*Needs you: no ClusterDeployment/,
  );
  expect((await fleet.run('status', 'a')).out).toContain('broke the control plane');
});
