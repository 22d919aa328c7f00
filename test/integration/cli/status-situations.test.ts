import { join } from 'node:path';
import { formatTime } from '../../../src/text/format.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { parseTable, runOn } from '../../support/cli.ts';
import { installKubeadmCrd, type ControlPlanes } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import {
  deploymentManifest,
  DISPOSABLE_LOG,
  METADATA_RULES,
  NONE_FOR_BOB,
  REQUEST_RULES,
} from '../../support/fleet.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { startKcm, type RunningKcm } from '../../support/kcm-stand-in.ts';
import { auditPolicies, clusterDeployments, deployments, leases, namespaces } from '../../support/kinds.ts';
import { createKubeconfig } from '../../support/namespace.ts';
import { Reader } from '../../support/reader.ts';
import * as steps from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { buildWindow } from '../../support/window.ts';

/** Takes a fleet through the situations of a rollout, and checks that an administrator and a KCM tenant are told the same. */
const { METADATA: V1, WITHOUT_BOB: V2, REQUEST: BAD } = steps;
const WAVES = { 'staging-1': '-1', 'staging-2': '-1', prod: '0' };
const KIND = 'KubeadmControlPlane';
const POLL = { pollIntervalMs: 200 };
const OPENS_AT_MS = Date.now() + 7_200_000;

let controlPlane: ControlPlane;
let s: Scenario;
let planes: ControlPlanes;
let kcm: RunningKcm;
let reader: Reader;
let tenant: string;

beforeAll(async () => {
  controlPlane = await startControlPlane();
  const { kubeconfig } = controlPlane;
  const api = await apiFromKubeconfig(kubeconfig);
  await Promise.all([
    installCrds(api, 'kcm'),
    installKubeadmCrd(api),
    installCrdFiles(api, [join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml')]),
    api.create(namespaces(), { metadata: { name: 'fleet' } }),
  ]);
  s = Scenario.adopt(api, 'fleet', { kubeconfig, settings: POLL });
  planes = steps.getControlPlanes(s);
  kcm = startKcm(api, { namespace: 'fleet' });
  reader = await Reader.start(kubeconfig);
  await reader.run(`kubectl create serviceaccount tenant -n fleet
    kubectl create role tenant -n fleet --verb=list --resource=clusterdeployments,clusterauditreports
    kubectl create rolebinding tenant -n fleet --role=tenant --serviceaccount=fleet:tenant`);
  tenant = await createKubeconfig(api, 'fleet', 'tenant');
  for (const [name, rules] of Object.entries({ v1: METADATA_RULES, v2: NONE_FOR_BOB, bad: REQUEST_RULES }))
    await s.fleet.createPolicy(name, rules);
  for (const manifest of buildManifests('v1')) await api.create(clusterDeployments('fleet'), manifest);
  for (const name of Object.keys(WAVES)) {
    await s.waitForHash(name, V1);
    await planes.create(name, KIND, 3, V1);
    await s.flux.settle('fleet', name);
    await steps.waitForRecord(s, name, 'done', V1);
  }
});

afterAll(async () => {
  await reader.stop();
  await kcm.stop();
  await s.stop();
  await controlPlane.stop();
});

function buildManifests(policy: string, ofProd = {}) {
  return Object.entries(WAVES).map(([name, wave]) =>
    deploymentManifest(
      name,
      { config: { controlPlaneNumber: 3 } },
      {
        ...DISPOSABLE_LOG,
        'auditpolicy.dev/policy': policy,
        'auditpolicy.dev/wave': wave,
        ...(name === 'prod' && ofProd),
      },
    ),
  );
}

const setSoak = (soak: string | null) =>
  s.api.mergePatch(auditPolicies('fleet', 'v2'), {
    metadata: { annotations: { 'auditpolicy.dev/soak': soak } },
  });

async function startRollout(policy: string, hash: string): Promise<void> {
  for (const name of Object.keys(WAVES)) {
    await steps.annotate(s, name, 'policy', policy);
    await s.waitForHash('staging-1', hash);
  }
  await steps.apply(s, 'staging-1', hash);
}

async function update(name: string): Promise<void> {
  await s.waitForHash(name, V2);
  await steps.apply(s, name, V2);
  await planes.step(name);
}

/** Waits until both users see this heading, and these words in the rows. */
async function expectStatus(heading: RegExp, rows: string[]): Promise<void> {
  for (const user of [controlPlane.kubeconfig, tenant])
    await eventually(
      async () => {
        const { out } = await runOn(user, ['status', '-n', 'fleet']);
        expect(out).toMatch(heading);
        expect(parseTable(out).map(({ STATUS }) => STATUS)).toEqual(
          rows.map((row) => expect.stringContaining(row) as unknown),
        );
        expect(out).not.toMatch(/^(?! +kubectl ).{101}/m);
      },
      { intervalMs: 200 },
    );
  for (const kind of ['policies', 'clusters'])
    expect((await runOn(controlPlane.kubeconfig, ['get', kind, '-A'])).out).not.toMatch(/.{101}/);
}

test('diff -f shows the waves, the soak time and the next window', async () => {
  await setSoak('30m');
  const stdin = buildManifests('v2', buildWindow(OPENS_AT_MS))
    .map((each) => JSON.stringify(each))
    .join('\n---\n');
  const { out } = await runOn(controlPlane.kubeconfig, ['diff', '-f', '-', '-n', 'fleet'], { stdin });
  expect(out).toContain(`Policy v2 (revision ${V2}) would restart 3 control planes, in this order:
CLUSTER      DEPLOYED  NODES  UPDATE
Wave -1: 2 clusters, then a soak time of 30 min
  staging-1  ${V1}  3      in its turn
  staging-2  ${V1}  3      in its turn
Wave 0: 1 cluster
  prod       ${V1}  3      after the test in wave -1, in its window (next: ${formatTime(OPENS_AT_MS)})
`);
  expect(out).not.toMatch(/.{101}/);
});

test('a healthy rollout', async () => {
  await startRollout('v2', V2);
  await planes.step('staging-1', { steps: 2 });
  await expectStatus(/► In progress\. .*\nWhy: +staging-1: updating/, [
    'updating',
    'Waiting for',
    'Waiting for an earlier wave',
  ]);
  // Only an administrator can read which cluster is the canary.
  expect((await runOn(controlPlane.kubeconfig, ['status', '-n', 'fleet'])).out).toMatch(
    /Nothing to do[^]*staging-1 \(canary\) .*\n.*Waiting for the canary/,
  );
});

test('a soak time', async () => {
  await planes.step('staging-1');
  await update('staging-2');
  await expectStatus(/○ Waiting\. [^]*Next: +Nothing to do/, [
    'Done',
    'Done',
    'Waiting for the soak time until 20',
  ]);
});

test('an expired Lease is reported first, and only to users who may read it', async () => {
  const [namespace, name] = ['audit-policy-system', 'audit-policy-operator'];
  await s.api.create(namespaces(), { metadata: { name: namespace } });
  await s.api.create(leases(namespace), { metadata: { name } });
  const status = (user: string, ...args: string[]) => runOn(user, ['status', '-n', 'fleet', ...args]);
  const withLease = async (holderIdentity: string, ageSeconds: number, leaseDurationSeconds = 15) => {
    const renewTime = new Date(Date.now() - ageSeconds * 1000).toISOString().replace('Z', '000Z');
    await s.api.mergePatch(leases(namespace, name), {
      spec: { holderIdentity, leaseDurationSeconds, renewTime },
    });
    return (await status(controlPlane.kubeconfig)).out;
  };
  // A hand-over, a long lease duration, and a clock that is ahead.
  for (const out of [await withLease('', 0), await withLease('a', 120, 3600), await withLease('a', -600)])
    expect(out).toMatch(/^Policy: [^]*Nothing to do/);
  for (const holder of ['a', '']) {
    const out = await withLease(holder, 120);
    expect(out).toMatch(/^✗ The operator is not running[^]*\n +kubectl audit-policy check\n/);
    expect(out).not.toContain('Nothing to do');
  }
  const watch = await status(controlPlane.kubeconfig, '--watch', '--timeout', '1s');
  expect(watch.out.match(/is not running|Nothing to do/g)).toEqual(['is not running']);
  const json = await status(controlPlane.kubeconfig, '-o', 'json');
  expect([json.out[0], json.err]).toEqual(['{', expect.stringContaining('is not running')]);
  const { code, err, out } = await status(tenant);
  expect(code).toBe(1);
  expect(out + err).not.toMatch(/lease\b|error/i);

  // Leader election is turned off, and its Lease stays behind.
  const labels = { 'app.kubernetes.io/name': name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'manager', image: 'a' }] } };
  await s.api.create(deployments(namespace), {
    metadata: { name, labels },
    spec: { selector: { matchLabels: labels }, template },
  });
  expect(await withLease('a', 120)).toContain('is not running');
  await s.api.mergePatch(`${deployments(namespace, name)}/status`, {
    status: { replicas: 1, readyReplicas: 1, availableReplicas: 1 },
  });
  expect(await withLease('a', 120)).not.toContain('is not running');
  await s.api.delete(deployments(namespace, name));
  await s.api.delete(leases(namespace, name));
});

test("status names the right command for a policy's name", async () => {
  for (const user of [controlPlane.kubeconfig, tenant]) {
    const { err } = await runOn(user, ['status', '-n', 'fleet', 'v2', 'typo']);
    expect(err.match(/.* is a policy.*/g)).toEqual([
      '"v2" is a policy. To see its rollout, run "audit-policy-operator status -n fleet".',
    ]);
  }
});

test('a window', async () => {
  await steps.annotate(s, 'prod', 'window', buildWindow(OPENS_AT_MS)['auditpolicy.dev/window']);
  await s.settledWrites();
  await setSoak(null);
  await expectStatus(/○ Waiting\. [^]*Next: +Nothing to do/, [
    'Done',
    'Done',
    `Waiting for its window until ${formatTime(OPENS_AT_MS)}`,
  ]);
  await steps.annotate(s, 'prod', 'window', null);
  await update('prod');
  await expectStatus(/✔ Done\. .*\nNext: +Nothing to do/, ['Done', 'Done', 'Done']);
});

test('a loss of auditing', async () => {
  await planes.render('prod', KIND, undefined);
  await expectStatus(/✗ Needs you\. [^]*Next: +prod \(NotConsumed\)/, [
    'Done',
    'Done',
    'Needs you: policy not in use',
  ]);
  await update('prod');
  await expectStatus(/✔ Done\./, ['Done', 'Done', 'Done']);
});

test('a blocked canary', async () => {
  await startRollout('bad', BAD);
  await planes.step('staging-1', { isBad: (hash) => hash === BAD });
  await planes.pause('staging-1', 'spec');
  await s.restartOperator({ settings: { ...POLL, rollDeadlineMs: 300 } });
  await expectStatus(/✗ Needs you\. /, ['Needs you: update stuck', 'Needs you: canary', 'Needs you: canary']);
});

test('a halt', async () => {
  const started = Promise.withResolvers<string>();
  const wait = runOn(tenant, ['status', '-n', 'fleet', 'staging-1', '--watch', '--timeout', '10m'], {
    onOut: started.resolve,
  });
  await started.promise;
  await planes.pause('staging-1', undefined);
  const { code, err } = await wait;
  expect([code, err]).toEqual([1, expect.stringContaining(`error: revision ${BAD} broke a cluster`)]);
  await expectStatus(/✗ Halted[^]*Why: [^]*staging-1[^]*Next: /, [
    'update failed',
    'Waiting for the halt to end',
    'Waiting for the halt to end',
  ]);
});
