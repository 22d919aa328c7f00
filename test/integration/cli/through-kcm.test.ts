import { join } from 'node:path';
import { Metrics } from '../../../src/framework/observability/metrics.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { parseManifests } from '../../support/chart.ts';
import { parseOutput, parseTable, runOn } from '../../support/cli.ts';
import { installKubeadmCrd } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import {
  deploymentManifest,
  DISPOSABLE_LOG,
  METADATA_RULES,
  NONE_FOR_BOB,
  policyManifest,
  REQUEST_RULES,
} from '../../support/fleet.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { installKcmRollouts } from '../../support/install-rollouts-through-kcm.ts';
import { asArray, dig } from '../../support/json.ts';
import { startKcm, type RunningKcm } from '../../support/kcm-stand-in.ts';
import { clusterDeployments, namespaces } from '../../support/kinds.ts';
import { createKubeconfig } from '../../support/namespace.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { Reader } from '../../support/reader.ts';
import * as steps from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { readShellBlock } from '../../support/shown-commands.ts';
import { run as runOffline } from '../../unit/cli/run.ts';

/** Follows two clusters with the annotation auditpolicy.dev/policy, as an administrator, a tenant and Prometheus see them. */
const { METADATA: V1, WITHOUT_BOB: V2, REQUEST: BAD } = steps;
const [CANARY, OTHER] = ['edge-1', 'edge-2'];
const KIND = 'KubeadmControlPlane';
const POLL = { pollIntervalMs: 200 };
const metrics = new Metrics('test');
const writes: string[] = [];

let controlPlane: ControlPlane;
let s: Scenario;
let kcm: RunningKcm;
let reader: Reader;
let tenant: string;

const annotated = (name: string, policy: string) =>
  deploymentManifest(name, {}, { ...DISPOSABLE_LOG, 'auditpolicy.dev/policy': policy });
const plain = (name: string, auditPolicy?: string) => deploymentManifest(name, { auditPolicy });
const apply = (name: string, body: Record<string, unknown>) =>
  s.api.apply(clusterDeployments('fleet', name), body, { fieldManager: 'git' });
const reference = (name: string, policy: string) => apply(name, annotated(name, policy));
const shell = async (script: string) =>
  expect(await reader.run(`set -e; ${script}`)).toMatchObject({ code: 0 });

const toStream = (objects: object[]) => objects.map((object) => JSON.stringify(object)).join('\n---\n');

function run(command: string, ...objects: object[]) {
  const stdin = toStream(objects);
  return runOn(controlPlane.kubeconfig, [...command.split(' '), '-n', 'fleet'], { stdin });
}

beforeAll(async () => {
  controlPlane = await startControlPlane();
  const api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await Promise.all([
    installCrds(api, 'kcm'),
    installKubeadmCrd(api),
    installRbac(api),
    installCrdFiles(api, [join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml')]),
    api.create(namespaces(), { metadata: { name: 'fleet' } }),
  ]);
  const kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
  s = Scenario.adopt(api, 'fleet', { kubeconfig, metrics, settings: POLL });
  kcm = startKcm(api, { namespace: 'fleet' });
  reader = await Reader.start(controlPlane.kubeconfig);
  await shell(`kubectl create serviceaccount tenant -n fleet
    kubectl create role tenant -n fleet --verb=list --resource=clusterdeployments,clusterauditreports
    kubectl create rolebinding tenant -n fleet --role=tenant --serviceaccount=fleet:tenant`);
  tenant = await createKubeconfig(api, 'fleet', 'tenant');
  for (const [name, rules] of Object.entries({ v1: METADATA_RULES, v2: NONE_FOR_BOB, bad: REQUEST_RULES }))
    await s.fleet.createPolicy(name, rules);
  for (const name of [CANARY, OTHER]) {
    await steps.getControlPlanes(s).create(name, KIND, 3, V1);
    await apply(name, plain(name, 'v1'));
    await rollOut(name, V1);
  }
  await expectStatus({ mode: 'observer', state: 'InPlace' });
});

afterAll(async () => {
  await reader.stop();
  await kcm.stop();
  await s.stop();
  await controlPlane.stop();
});

async function rollOut(name: string, hash: string): Promise<void> {
  await s.waitForHash(name, hash);
  await steps.apply(s, name, hash);
  const planes = steps.getControlPlanes(s);
  await (hash === BAD
    ? planes.step(name, { isBad: (each) => each === BAD })
    : planes.setRolledOut(name, KIND, true));
}

async function restartOperator(settings: object = {}): Promise<void> {
  await s.operator.stop();
  writes.push(...s.writesSince(0));
  await s.restartOperator({ settings: { ...POLL, ...settings } });
}

/** Waits until both users see these states. */
async function expectStatus(canary: object, other = canary): Promise<void> {
  for (const user of [tenant, controlPlane.kubeconfig])
    await eventually(
      async () => {
        const ended = await runOn(user, ['status', '-n', 'fleet', '-o', 'json']);
        expect(parseOutput(ended).clusters).toMatchObject([canary, other]);
      },
      { intervalMs: 200 },
    );
}

const expectMetric = (counts: object) =>
  eventually(async () => {
    const series = (await metrics.render()).matchAll(/^audit_policy_clusters\{state="(\w+)"\} ([1-9])$/gm);
    expect(Object.fromEntries([...series].map(([, state = '', value]) => [state, Number(value)]))).toEqual(
      counts,
    );
  });

async function expectForecast(file: object, willRoll: number): Promise<void> {
  for (const command of ['diff', 'adopt --check'])
    expect(parseOutput(await run(`${command} -f - -o json`, file))).toMatchObject({ summary: { willRoll } });
}

test('diff and adopt predict a rollout for opting in only if the policy changes too', async () => {
  await expectForecast(annotated(CANARY, 'v1'), 0);
  await expectForecast(annotated(CANARY, 'v2'), 1);
});

test('check fails for an annotated cluster until the chart value is set', async () => {
  const check = async () =>
    asArray(parseOutput(await run('check -o json')).findings, 'findings').filter(
      (finding) => dig(finding, 'check') === 'kcm-rollouts',
    );
  expect(await check()).toEqual([]);
  await apply(CANARY, { ...annotated(CANARY, 'v1'), spec: plain(CANARY, 'v1').spec });
  expect(await check()).toMatchObject([{ status: 'failed' }, { status: 'failed' }]);
  await installKcmRollouts(s.api);
  expect(await check()).toMatchObject([{ status: 'ok' }, { status: 'ok' }]);
  expect((await run('check')).out).toContain('1 by KCM, 1 rolled out through KCM');
});

test('opting in leaves the HelmReleases unchanged', async () => {
  for (const name of [CANARY, OTHER]) {
    await reference(name, 'v1');
    await steps.waitForRecord(s, name, 'done', V1);
  }
  await expectStatus({ mode: 'kcm', state: 'InPlace', ready: 'True', running: { hash: V1 } });
  await expectMetric({ Succeeded: 2 });
  for (const name of [CANARY, OTHER])
    expect(await s.fleet.release(name)).toHaveProperty('metadata.generation', 1);
});

test('a paused cluster is still in place', async () => {
  await steps.annotate(s, OTHER, 'paused', 'true');
  await expectMetric({ Succeeded: 1, Paused: 1 });
  await expectStatus({ state: 'InPlace' });
  await steps.annotate(s, OTHER, 'paused', null);
});

test('diff and adopt predict an edit, a change of the field, and opting out', async () => {
  await expectForecast(annotated(CANARY, 'v2'), 1);
  await expectForecast({ ...annotated(CANARY, 'v1'), spec: plain(CANARY, 'v2').spec }, 1);
  await expectForecast(plain(CANARY, 'v1'), 0);
  await expectForecast(plain(CANARY), 0);
});

test.each([
  ['undo v1', 2, []],
  ['release --all --yes', 1, []],
  ['diff -f -', 1, [policyManifest('v1', NONE_FOR_BOB)]],
  ['diff -f -', 1, [annotated(CANARY, 'typo')]],
])('%s points to the annotation', async (command, code, files) => {
  const ended = await run(command, ...files);
  expect(ended.out + ended.err).toMatch(/annotation\s+auditpolicy\.dev\/policy/);
  expect(ended.out + ended.err).not.toContain('spec.auditPolicy');
  expect(ended.code).toBe(code);
});

test('render prints the patch of the ClusterDeployment', async () => {
  const stdin = toStream([policyManifest('v2', NONE_FOR_BOB), annotated(CANARY, 'v2')]);
  const { out } = await runOffline(['render', '-'], { stdin });
  expect(parseManifests(out)).toMatchObject([
    { kind: 'ConfigMap' },
    { kind: 'ClusterDeployment', spec: { auditPolicy: 'v2' } },
  ]);
});

test('an edit goes to a canary, and is not shown as delivered before KCM has acted', async () => {
  await kcm.stop();
  await reference(CANARY, 'v2');
  await expectMetric({ RollingOut: 1, Succeeded: 1 });
  await reference(OTHER, 'v2');
  await expectStatus(
    {
      state: 'RollingOut',
      ready: 'Unknown',
      delivered: false,
      configMap: { hash: V1 },
      helmRelease: { hash: V1 },
    },
    { state: 'ChangeQueued', ready: 'False', policy: { hash: V2 }, running: { hash: V1 } },
  );
  kcm = startKcm(s.api, { namespace: 'fleet' });
});

test('a hold keeps the edit from the other cluster, unless that cluster opts out', async () => {
  expect(await run('hold v2')).toMatchObject({ code: 0 });
  await expectMetric({ RollingOut: 1, ChangeHeld: 1 });
  await rollOut(CANARY, V2);
  expect((await run(`approve ${OTHER}`)).out).toContain(`approved revision ${V2}`);
  await expectStatus({ state: 'InPlace' }, { state: 'ChangeHeld', helmRelease: { hash: V1 } });
  expect((await run('get policies v2')).out).toContain(`ChangeHeld on ${OTHER}`);
  await expectForecast(plain(OTHER, 'v1'), 0);
  await expectForecast(plain(OTHER, 'v2'), 1);
  expect(await run('resume v2')).toMatchObject({ code: 0 });
  await rollOut(OTHER, V2);
  await expectStatus({ state: 'InPlace', running: { hash: V2 } });
});

test('a policy that breaks the canary is halted, and status shows the way back', async () => {
  await reference(CANARY, 'bad');
  await rollOut(CANARY, BAD);
  await reference(OTHER, 'bad');
  await restartOperator({ rollDeadlineMs: 300 });
  await expectMetric({ RolloutFailed: 1, ChangeHalted: 1 });
  await restartOperator();
  const message = expect.stringContaining('Set annotation auditpolicy.dev/policy back to "v2"') as unknown;
  await expectStatus(
    { state: 'RollOutFailed', message },
    {
      state: 'ChangeHalted',
      message: expect.stringContaining('back to its previous value') as unknown,
      helmRelease: { hash: V2 },
    },
  );
  expect(parseTable((await run('get clusters')).out)).toMatchObject([{ READY: 'False' }, { READY: 'False' }]);
  expect((await run('status')).out).toContain(`bad, revision ${BAD}\nStatus:  ✗ Halted`);
});

test("records that 0.6.0 left unlabelled join KCM's backup, and nothing rolls", async () => {
  const label = 'k0rdent.mirantis.com/component';
  const resources = 'configmaps,controllerrevisions,clusterauditreports -n fleet';
  const listOmitted = async () =>
    (await reader.run(`kubectl get ${resources} -o name -l '${label}!=kcm'`)).out;
  expect(await listOmitted()).toBe('');
  await s.operator.stop();
  await shell(`kubectl label ${resources} --all ${label}-`);
  expect(await listOmitted()).toContain('controllerrevision');
  await restartOperator();
  await eventually(async () => expect(await listOmitted()).toBe(''), { intervalMs: 1000 });
  expect(s.writesSince(0).filter((write) => write.includes('ClusterDeployment'))).toEqual([]);
});

test('the revert repairs the canary, and status no longer asks for a revert', async () => {
  for (const name of [CANARY, OTHER]) await reference(name, 'v2');
  await rollOut(CANARY, V2);
  await expectStatus({ state: 'InPlace', running: { hash: V2 } });
  await expectMetric({ Succeeded: 2 });
  expect((await run('status')).out).not.toContain('Halted');
});

test('an emergency patch wins until the field is handed back', async () => {
  await s.fleet.setReference(CANARY, 'v1');
  await rollOut(CANARY, V1);
  await expectStatus({ state: 'FieldConflict', running: { hash: V1 } }, { state: 'InPlace' });
  await shell(readShellBlock('docs/reference/kcm.md', 'Remove a policy').replace(/.*\n/, ''));
  await rollOut(CANARY, V2);
  await expectStatus({ state: 'InPlace', running: { hash: V2 } });
});

test('check finds an owner of the field before a change does, and its command removes that owner', async () => {
  await s.api.apply(clusterDeployments('fleet', OTHER), plain(OTHER, 'v2'), { fieldManager: 'restore' });
  await runPrintedCommand((await run('check')).out, 'auditPolicy: null', controlPlane.kubeconfig);
  expect((await run('check')).out).not.toContain('is owned by');
  expect(await s.fleet.deployment(OTHER)).toHaveProperty('spec.auditPolicy', 'v2');
});

test('one cluster opts out, and the documented commands remove the policy of the other', async () => {
  await apply(OTHER, plain(OTHER, 'v2'));
  await shell(readShellBlock('docs/reference/kcm.md', 'Remove a policy'));
  await expectStatus({ mode: 'observer', state: 'Clearing' }, { mode: 'observer', state: 'InPlace' });
  expect(await s.fleet.release(OTHER)).toHaveProperty('metadata.generation', 2);
});

test('the operator has written no HelmRelease and no ClusterDeployment status', () => {
  writes.push(...s.writesSince(0));
  expect(writes).toContain(`apply ClusterDeployment/${OTHER}`);
  expect(writes.filter((write) => /HelmRelease|ClusterDeployment.* status/.test(write))).toEqual([]);
});
