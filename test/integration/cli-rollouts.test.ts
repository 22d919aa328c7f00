import { systemClock } from '../../src/runtime/clock.ts';
import { sharedApi, sharedKubeconfig, type Api } from '../support/api.ts';
import { parsed, runOn } from '../support/cli.ts';
import { ControlPlanes } from '../support/control-planes.ts';
import { eventually } from '../support/eventually.ts';
import { fleet, type Fleet } from '../support/fleet.ts';
import { fluxStandIn } from '../support/flux-stand-in.ts';
import { dig } from '../support/json.ts';
import { configMaps, helmReleases } from '../support/kinds.ts';
import { createNamespace } from '../support/namespace.ts';
import { startOperator, type RunningOperator } from '../support/operator.ts';

/** `status` and `release` on control planes whose nodes the operator sees. The tests play Flux and the provider. */
const KIND = 'K0sControlPlane';
let api: Api;
let operator: RunningOperator | undefined;
let skippedMs = 0;

beforeAll(async () => {
  api = await sharedApi();
});
afterEach(() => operator?.stop());
afterAll(() => api.close());

/** Returns rules that no other test on the server uses, because `status -A` sees all halts. */
const rulesOf = (user: string) => [{ level: 'Metadata', users: [`cli-rollouts-${user}`] }];

/** A cluster in a namespace of its own, with policy `p`. */
class Cluster {
  readonly name: string;
  readonly namespace: string;
  readonly fleet: Fleet;
  readonly planes: ControlPlanes;

  constructor(name: string, namespace: string) {
    this.name = name;
    this.namespace = namespace;
    this.fleet = fleet(api, namespace);
    this.planes = new ControlPlanes(api, namespace);
  }

  async hash(): Promise<unknown> {
    return dig(await this.fleet.release(this.name), 'spec', 'values', 'audit', 'policyRef', 'hash');
  }

  /** Makes a change, waits until it is in the values, and lets Flux apply them. Returns their hash. */
  async apply(change: () => Promise<unknown>): Promise<unknown> {
    const before = await this.hash();
    await change();
    await untilOtherHash(this, before);
    await this.planes.followValues(this.name, KIND, await this.fleet.release(this.name));
    await fluxStandIn(api).settle(this.namespace, this.name);
    return this.hash();
  }

  run(...args: string[]) {
    return runOn(sharedKubeconfig(), [...args, '-n', this.namespace]);
  }
}

async function untilOtherHash(cluster: Cluster, before: unknown): Promise<void> {
  await eventually(async () => expect(await cluster.hash()).not.toBe(before));
}

/** Waits until `status` shows this state and text, and returns its exit code. */
function untilStatus(cluster: Cluster, state: string, text = ''): Promise<number> {
  const message = expect.stringContaining(text) as unknown;
  return eventually(
    async () => {
      const ended = await cluster.run('status', '-o', 'json');
      expect(parsed(ended).clusters).toEqual([expect.objectContaining({ state, message })]);
      return ended.code;
    },
    { intervalMs: 200 },
  );
}

function untilCondition({ fleet: objects, name }: Cluster, text: string): Promise<void> {
  return eventually(async () =>
    expect(JSON.stringify((await objects.deployment(name)).status)).toContain(text),
  );
}

/** Starts one operator for clusters that all run their policy. */
async function start<const Names extends readonly string[]>(...names: Names) {
  const clusters: Cluster[] = [];
  for (const name of names) clusters.push(new Cluster(name, await createNamespace(api, 'cli-rollouts')));
  const [namespace = '', ...alsoNamespaces] = clusters.map((cluster) => cluster.namespace);
  const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + skippedMs };
  operator = startOperator({ namespace, alsoNamespaces, clock, settings: { pollIntervalMs: 200 } });
  for (const cluster of clusters) {
    const { name, planes } = cluster;
    await cluster.fleet.createPolicy('p', rulesOf('first'));
    await cluster.fleet.createRelease(name);
    await fluxStandIn(api).settle(cluster.namespace, name);
    await planes.create(name, KIND);
    await cluster.apply(() => cluster.fleet.createDeployment(name, { auditPolicy: 'p' }));
    await planes.step(name);
    await untilCondition(cluster, 'Succeeded');
  }
  return clusters as { [Index in keyof Names]: Cluster };
}

test('status -A names the cluster that has halted another namespace, and the command that heals it', async () => {
  const [canary, tenant] = await start('the-canary', 'the-tenant');
  const bad = await canary.apply(() => canary.fleet.editPolicy('p', rulesOf('bad')));
  const isBad = (hash: string | undefined) => hash === bad;
  await tenant.fleet.editPolicy('p', rulesOf('bad'));
  await canary.planes.step(canary.name, { isBad });
  await untilStatus(canary, 'RollingOut', 'The provider waits for Machine');
  skippedMs += 31 * 60_000;
  await untilStatus(canary, 'RollOutFailed');
  await untilStatus(tenant, 'ChangeHalted', 'it broke a cluster in another namespace.');

  await canary.apply(() => canary.fleet.editPolicy('p', rulesOf('corrected')));
  await canary.planes.step(canary.name, { isBad });
  await untilStatus(canary, 'RollingOut', 'kubectl delete');
  const { out } = await canary.run('status');
  const [, machine = ''] =
    new RegExp(`"kubectl delete machine -n ${canary.namespace} (\\S+)"`).exec(out) ?? [];
  await canary.planes.deleteNode(canary.name, machine);
  await canary.planes.step(canary.name, { isBad });
  expect(await untilStatus(canary, 'InPlace')).toBe(0);

  const all = await runOn(sharedKubeconfig(), ['status', '-A', tenant.name, '-o', 'wide']);
  expect(all.out).toContain(
    `it broke cluster "${canary.namespace}/the-canary" (it has not finished in 30 minutes).`,
  );
  const own = await tenant.run('status', '-o', 'json');
  expect(own.out).not.toMatch(new RegExp(`${canary.name}|${canary.namespace}`));
  expect(parsed(own).rollouts).toMatchObject([
    { wave: 0, heldUpBy: [{ cluster: tenant.name, state: 'ChangeHalted' }] },
  ]);
});

test('status names a change that waits for a pause or for Flux, with exit code 1', async () => {
  const [c] = await start('c');
  await c.planes.pause('c', 'spec');
  await c.fleet.editPolicy('p', rulesOf('second'));
  expect(await untilStatus(c, 'ControlPlanePaused', 'paused in Cluster API')).toBe(1);
  await api.mergePatch(helmReleases(c.namespace, 'c'), { spec: { values: { other: 1 } } });
  await c.planes.pause('c', undefined);
  expect(await untilStatus(c, 'HelmReleasePending', 'Flux has not tried')).toBe(1);
});

test('status sees the end of a rollout that a stopped operator still reports', async () => {
  const [c] = await start('c');
  await c.apply(() => c.fleet.editPolicy('p', rulesOf('second')));
  await untilCondition(c, 'RollingOut');
  await operator?.stop();
  expect(await untilStatus(c, 'RollingOut')).toBe(1);
  await c.planes.step('c');
  expect(await untilStatus(c, 'InPlace')).toBe(0);
});

test('a removal is Clearing or failed, with exit code 1, until the nodes run no policy', async () => {
  const [c] = await start('c');
  const flux = fluxStandIn(api);
  await c.fleet.setReference('c', null);
  await eventually(async () => expect(await c.hash()).toBeUndefined());
  expect(await untilStatus(c, 'Clearing')).toBe(1);
  await flux.stall(c.namespace, 'c');
  expect(await untilStatus(c, 'RollOutFailed', 'The removal of the policy: Flux could not')).toBe(1);
  await c.planes.render('c', KIND, undefined);
  await flux.settle(c.namespace, 'c');
  expect(await untilStatus(c, 'Clearing', 'has not reached all control-plane nodes')).toBe(1);
  await c.planes.step('c');
  expect(await untilStatus(c, 'Cleared')).toBe(0);
});

test.each(['stopped', 'running'])(
  'release keeps the ConfigMap until the nodes run no policy, beside a %s operator',
  async (state) => {
    const [c] = await start('c');
    if (state === 'stopped') await operator?.stop();
    else await c.fleet.setReference('c', null);
    let seen = '';
    const args = ['release', 'c', '--yes', '--operator-name', 'cli-rollouts', '-n', c.namespace];
    const ended = runOn(sharedKubeconfig(), args, { onOut: (text) => (seen += text) });
    await eventually(async () => expect(await c.hash()).toBeUndefined());
    await c.planes.render('c', KIND, undefined);
    await c.planes.pause('c', 'spec');
    await fluxStandIn(api).settle(c.namespace, 'c');
    await eventually(() =>
      expect(seen).toContain(
        'waiting: the removal has not reached all control-plane nodes. Cluster "c" is paused',
      ),
    );
    expect(seen).not.toContain('delete the ConfigMap');
    await c.planes.pause('c', undefined);
    await c.planes.step('c');
    expect(await ended).toMatchObject({ code: 0, err: '' });
    expect(seen).toContain('delete the ConfigMap');
    expect(await api.find(configMaps(c.namespace, 'c-audit-policy'))).toBeUndefined();
  },
);
