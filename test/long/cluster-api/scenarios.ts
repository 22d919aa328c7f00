import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { FATAL } from '../../cluster-api/kubeadm.ts';
import { testBadAdoption, testClusterFirst, testGoodAdoption } from './adoption.ts';
import { testAuditingOff } from './auditing-off.ts';
import { Cluster } from './cluster.ts';
import { applyClass } from './cluster-class.ts';
import { DELETION_MINUTE_SECONDS, testSlowDeletion } from './deletion.ts';
import type { Chart, Fleet, Revision } from './fleet.ts';
import type { OperatorOptions } from './operator.ts';
import { testRebuild } from './rebuild.ts';
import { testPauseBeyondDeadline, testSilentCanary } from './silent-canary.ts';
import { testStuckDrain } from './stuck-drain.ts';
import { QUIET_MS } from './until.ts';

export interface Scenario {
  /** The name for `--scenario`, which is also the scenario's namespace. */
  name: string;
  what: string;
  operator?: OperatorOptions;
  /** Runs the scenario on a second management cluster, which has Kubernetes' garbage collector. */
  needsGarbageCollector?: boolean;
  /**
   * @param waitForOtherWorkers resolves when all other scenarios have finished, so that a manager may be stopped. Only one scenario may
   * call it.
   */
  run(fleet: Fleet, waitForOtherWorkers: () => Promise<void>): Promise<void>;
}

export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'silence',
    what: 'a bad edit does not spread from a canary that is paused or whose controller is idle or down, and a fix repairs it',
    // With a minute this short, an operator that mistook silence for health would promote the revision within QUIET_MS.
    operator: { minuteSeconds: 20, args: ['--roll-deadline', '24h'] },
    run: testSilentCanary,
  },
  {
    name: 'kubeadm',
    what: 'the lifecycle of a cluster with the kubeadm chart',
    run: (fleet) => testLifecycle(fleet, 'kubeadm'),
  },
  {
    name: 'clusterclass',
    what: 'the lifecycle of a cluster with the clusterclass chart, whose template has no files or extraArgs',
    async run(fleet) {
      await applyClass(fleet, { rollout: { strategy: { type: 'RollingUpdate' } } });
      await testLifecycle(fleet, 'clusterclass');
    },
  },
  {
    name: 'slow-deletion',
    what: 'the slow deletion of a soaking cluster halts nothing, the rollout finishes, and undo returns to its revision',
    operator: { minuteSeconds: DELETION_MINUTE_SECONDS },
    run: testSlowDeletion,
  },
  {
    name: 'rebuild',
    what: 'a rebuilt staging cluster keeps its completed soak time, and a retired cluster leaves no ConfigMap',
    operator: { minuteSeconds: 20, args: ['--roll-deadline', '24h'] },
    needsGarbageCollector: true,
    run: testRebuild,
  },
  {
    name: 'long-pause',
    what: 'a bad edit stays with a canary that is paused beyond its deadline, and only the canary breaks',
    operator: { minuteSeconds: 20, args: ['--roll-deadline', '1m'] },
    run: testPauseBeyondDeadline,
  },
  {
    name: 'existing-class',
    what: "the patches alone replace no Machine, and preserve the template's files and extraArgs",
    run: testExistingClass,
  },
  {
    name: 'health-check',
    what: "the kubeadm chart's MachineHealthCheck lets a fix repair a cluster",
    run: testHealthCheck,
  },
  {
    name: 'dead-start',
    what: 'the printed command repairs a cluster that was created with a bad revision',
    operator: { minuteSeconds: 20, args: ['--roll-deadline', '1m'] },
    run: testDeadStart,
  },
  {
    name: 'chart-upgrade',
    what: 'upgrading from the 0.2.0 kubeadm chart replaces no Machine',
    run: testChartUpgrade,
  },
  {
    name: 'stuck-drain',
    what: 'a node that cannot be drained and a Machine that gets no host do not halt a good edit',
    // A healthy Machine must start within this deadline, even while other scenarios are running.
    operator: { minuteSeconds: 20, args: ['--roll-deadline', '2m'] },
    run: testStuckDrain,
  },
  {
    name: 'auditing-off',
    what: 'a control plane that stops auditing is reported and can be repaired, with a HelmRelease and with the annotation',
    run: testAuditingOff,
  },
  {
    name: 'cluster-first',
    what: 'a new cluster whose Cluster exists before its HelmRelease starts with its policy',
    run: testClusterFirst,
  },
  ...(['one commit', 'two commits'] as const).flatMap((commits, index): Scenario[] => [
    {
      name: `adopt-bad-${index + 1}`,
      what: `running clusters are adopted in ${commits}, and a bad first policy breaks only the canary`,
      operator: { minuteSeconds: 20, args: ['--roll-deadline', '2m'] },
      run: (fleet) => testBadAdoption(fleet, commits),
    },
    {
      name: `adopt-good-${index + 1}`,
      what: `running clusters are adopted in ${commits} with install remediation, and keep their windows`,
      operator: { minuteSeconds: 20, args: ['--roll-deadline', '24h'] },
      run: (fleet) => testGoodAdoption(fleet, commits),
    },
  ]),
];

async function testLifecycle(fleet: Fleet, chart: Chart): Promise<void> {
  const cluster = await Cluster.install(fleet, 'a', { chart, replicas: 3 });
  const waitForState = async (revision: Revision | undefined, state: string): Promise<void> => {
    await cluster.waitUntilRunning(revision);
    await cluster.waitForStatus(state);
  };
  /** Also checks that `status` does not report success before the last Machine has the revision. */
  const expectRollout = async (revision: Revision | undefined, state: string): Promise<void> => {
    await fleet.waitForSuccess();
    await cluster.assertMachinesHave(revision);
    await waitForState(revision, state);
  };
  await waitForState(undefined, 'NoPolicy');

  const first = await fleet.writePolicy('first');
  await cluster.setPolicy();
  await expectRollout(first, 'InPlace');

  const edited = await fleet.writePolicy('edited');
  await expectRollout(edited, 'InPlace');

  await cluster.upgrade('v1.35.0');
  await waitForState(edited, 'InPlace');

  await cluster.clearPolicy();
  await expectRollout(undefined, 'Cleared');

  await cluster.upgrade('v1.36.0');
  await waitForState(undefined, 'Cleared');
}

async function testExistingClass(fleet: Fleet): Promise<void> {
  const template = {
    kubeadmConfigSpec: {
      files: [{ path: '/etc/motd', content: 'Welcome\n' }],
      clusterConfiguration: { apiServer: { extraArgs: [{ name: 'profiling', value: 'false' }] } },
    },
  };
  const own = { files: { '/etc/motd': 'Welcome\n' }, flags: ['--profiling=false'] };
  await applyClass(fleet, template, false);
  const cluster = await Cluster.install(fleet, 'a', { chart: 'clusterclass', own });
  await assertKeepsMachines(cluster, undefined, () => applyClass(fleet, template));

  const first = await fleet.writePolicy('first');
  await cluster.setPolicy();
  await cluster.waitUntilRunning(first);
  await cluster.waitForStatus('InPlace');

  await cluster.clearPolicy();
  await cluster.waitUntilRunning(undefined);
  await cluster.waitForStatus('Cleared');
}

async function testHealthCheck(fleet: Fleet): Promise<void> {
  const first = await fleet.writePolicy('first');
  const values = { machineHealthCheck: { enabled: true, nodeStartupTimeoutSeconds: 90 } };
  const cluster = await Cluster.install(fleet, 'a', { replicas: 3, hasPolicy: true, values });
  await cluster.waitUntilRunning(first);
  await cluster.waitForStatus('InPlace');

  await fleet.writePolicy(FATAL);
  await cluster.waitUntilBroken();
  await cluster.waitForStatus('RollingOut', 1);

  // Use a new revision, because Cluster API needs no health check to return to the first revision.
  const corrected = await fleet.writePolicy('corrected');
  const machines = await cluster.waitUntilRunning(corrected);
  const remediations = machines.flatMap(
    ({ object }) => object.metadata.annotations?.['controlplane.cluster.x-k8s.io/remediation-for'] ?? [],
  );
  const replaced = remediations.map((text) => (JSON.parse(text) as { machine: string }).machine);
  const broken = replaced.find((name) => fleet.kubeadm.nodes.get(name)?.fault !== undefined);
  assert.ok(broken, 'the health check has replaced no broken Machine');
  fleet.record(`  the health check has replaced ${broken}`);
  await cluster.waitForStatus('InPlace');
}

async function testDeadStart(fleet: Fleet): Promise<void> {
  await fleet.writePolicy(`${FATAL}-start`);
  const cluster = await Cluster.install(fleet, 'a', { hasPolicy: true });
  const broken = await cluster.waitUntilBroken();
  const corrected = await fleet.writePolicy('corrected');
  await cluster.waitForCondition('RolloutFailed', /kubectl delete machine/);
  const [deletion = ''] = (await fleet.readAdvice()).filter((each) => each.includes(' delete '));
  assert.ok(deletion.endsWith(broken.name), deletion);
  await fleet.runTool('kubectl', ...deletion.split(' ').slice(1));
  await cluster.waitUntilRunning(corrected);
  await cluster.waitForStatus('InPlace');
}

async function testChartUpgrade(fleet: Fleet): Promise<void> {
  const first = await fleet.writePolicy('first');
  const plain = await Cluster.install(fleet, 'plain', { chart: 'kubeadm-0.2.0' });
  const audited = await Cluster.install(fleet, 'audited', { chart: 'kubeadm-0.2.0', hasPolicy: true });
  await assertKeepsMachines(plain, undefined, () => plain.moveTo('kubeadm'));
  await assertKeepsMachines(audited, first, () => audited.moveTo('kubeadm'));
  await audited.waitForStatus('InPlace');

  // With the 0.2.0 chart, the provider's webhook denied clearing the policy, and every later change.
  await audited.clearPolicy();
  const label = { cluster: { metadata: { labels: { team: 'a' } } } };
  await assertKeepsMachines(audited, undefined, () => audited.setValues(label));
  await audited.waitForStatus('Cleared');
}

async function assertKeepsMachines(
  cluster: Cluster,
  revision: Revision | undefined,
  change: () => Promise<void>,
): Promise<void> {
  const listMachineNames = async (): Promise<string[]> =>
    (await cluster.waitUntilRunning(revision)).map(({ name }) => name);
  const before = await listMachineNames();
  await change();
  await sleep(QUIET_MS);
  assert.deepEqual(await listMachineNames(), before);
}
