import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, fleet, policyManifest } from '../../support/fleet.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { installKcmRollouts } from '../../support/install-rollouts-through-kcm.ts';
import { asArray, dig } from '../../support/json.ts';
import { startKcm, type RunningKcm } from '../../support/kcm-stand-in.ts';
import * as kinds from '../../support/kinds.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { Scenario } from '../../support/scenario.ts';
import { type Replica, waitUntilTrusted, WebhookStage } from '../../support/webhook.ts';

/** Follows a policy that AccessManagement copies into two namespaces, each of which is a wave with one cluster. */

const SYSTEM = 'kcm-system';
const NAMESPACES = ['staging', 'prod'];
const distributed: string[] = [];

let stage: WebhookStage;
let replica: Replica;
let s: Scenario;
let kcms: RunningKcm[];

async function publish(name: string, annotations = {}): Promise<void> {
  await stage.api.create(
    kinds.auditPolicies(SYSTEM),
    policyManifest(name, [{ level: 'Metadata', users: [name] }], annotations),
  );
  distributed.push(name);
  for (const namespace of NAMESPACES)
    await eventually(() => stage.api.get(kinds.auditPolicies(namespace, name)));
}

async function reference(policy: string, namespaces = NAMESPACES): Promise<void> {
  for (const [wave, namespace] of namespaces.entries()) {
    const annotations = { 'auditpolicy.dev/policy': policy, 'auditpolicy.dev/wave': String(wave) };
    await stage.api.apply(
      kinds.clusterDeployments(namespace, 'c'),
      deploymentManifest('c', {}, annotations),
      { fieldManager: 'git' },
    );
  }
}

function expectReport(namespace: string, policy: string, pattern: RegExp, type = 'ClusterAuditPolicyReady') {
  return eventually(async () => {
    const { status } = await stage.api.get(kinds.auditReports(namespace, 'c'));
    const condition = asArray(status?.conditions, 'conditions').find((each) => dig(each, 'type') === type);
    const text = ['reason', 'message'].map((key) => dig(condition, key)).join(': ');
    expect([dig(status, 'policy', 'name'), text]).toEqual([policy, expect.stringMatching(pattern)]);
    return text;
  });
}

async function run(command: string): Promise<string> {
  const { code, err, out } = await runOn(stage.kubeconfig, command.split(' '));
  return `${code} ${out}${err}`.replaceAll(/\s+/g, ' ');
}

const tryDeletion = (namespace: string, name: string) =>
  stage.api.delete(`${kinds.auditPolicies(namespace, name)}?dryRun=All`);

beforeAll(async () => {
  stage = await WebhookStage.start('kcm');
  const { api, operatorKubeconfig: kubeconfig } = stage;
  await installCrdFiles(api, ['config/crd/auditpolicy.dev_clusterauditreports.yaml']);
  for (const name of [SYSTEM, ...NAMESPACES]) await api.create(kinds.namespaces(), { metadata: { name } });
  await installKcmRollouts(api);
  await stage.installWebhooks(stage.port, (webhook) => ({
    ...webhook,
    failurePolicy: 'Fail',
    timeoutSeconds: 30,
  }));
  replica = stage.startReplica();
  await waitUntilTrusted(stage, replica);
  s = Scenario.adopt(api, 'prod', { kubeconfig, isEverywhere: true, settings: { pollIntervalMs: 200 } });
  s.resumeFlux({});
  await eventually(() => fleet(api, 'default').createPolicy('probe'));
  kcms = NAMESPACES.map((namespace) =>
    startKcm(api, { namespace, distributed: () => distributed, intervalMs: 200 }),
  );
  await publish('v1');
  await reference('v1');
  for (const namespace of NAMESPACES) await expectReport(namespace, 'v1', /^Succeeded/);
});

afterAll(async () => {
  for (const each of [...kcms, s, replica, stage]) await each.stop();
});

test('a hold of the source stops the copies, and only the source can be resumed', async () => {
  await publish('v2', { 'auditpolicy.dev/soak': '1d' });
  const held = await run(`hold -n ${SYSTEM} v2`);
  expect(held).toMatch(/^0 .*KCM's copies/);
  expect(held).not.toContain('still deliver');
  await reference('v2');
  await expectReport('prod', 'v2', /^ChangeHeld/);
  const message = await expectReport('staging', 'v2', /^ChangeHeld/);
  expect(await run('get policies -n prod v2 -o json')).toContain('"propagation": "Hold"');
  expect(await run('resume -n prod v2')).toMatch(/^2 .*still on hold.*resume -n kcm-system v2/);
  await run('hold -n prod v2');
  expect(await run('resume -n prod v2')).toMatch(/^2 /);
  await runPrintedCommand(message, 'resume', stage.kubeconfig);
  expect(await run('resume -n prod v2')).toMatch(/^0 .*no longer on hold/);
});

test("the source's soak time delays the next wave", async () => {
  await expectReport('staging', 'v2', /^Succeeded/);
  await expectReport('prod', 'v2', /^ChangeQueued.*is soaking/);
});

test('the old policy and its source cannot be deleted until the rollout has finished', async () => {
  for (const namespace of [SYSTEM, 'staging'])
    await expect(tryDeletion(namespace, 'v1')).rejects.toThrow(
      'needed to revert the unfinished rollout of "v2"',
    );
});

test('the commit that reverts can delete the new policy while Flux is still working', async () => {
  await s.pauseFlux();
  await reference('v1');
  for (const namespace of [SYSTEM, ...NAMESPACES]) await eventually(() => tryDeletion(namespace, 'v2'));
  s.resumeFlux({});
  await expectReport('staging', 'v1', /^Succeeded/);
});

test("a tenant's own policy of the same name inherits nothing, and frees the old policy when it has arrived", async () => {
  await fleet(stage.api, 'staging').createPolicy('own');
  await publish('own', { 'auditpolicy.dev/propagation': 'Hold' });
  await reference('own', ['staging']);
  await expectReport('staging', 'own', /^Succeeded/);
  await eventually(() => tryDeletion('staging', 'v1'));
});

test('without a source, a change waits, a return does not, and check and the report say why', async () => {
  expect(await run('check')).toContain('the operator can read their sources');
  expect(await run('check --service-account default/other')).toContain(
    'add "kcm-system" to the chart value watchNamespaces',
  );
  await publish('v3');
  for (const name of ['v3', 'v1']) await stage.api.delete(kinds.auditPolicies(SYSTEM, name));
  await expectReport('prod', 'v1', /cannot read its source/, 'RolledOut');
  expect(await run('check')).toMatch(/restore the sources.*kcm-system\/v1/);
  await reference('v3', ['staging']);
  await expectReport('staging', 'v3', /^ChangeHeld.*cannot read its source/);
  await reference('v1', ['staging']);
  await expectReport('staging', 'v1', /^Succeeded/);
});

test('the policy that a revert needs does not block the deletion of its namespace', async () => {
  await publish('v4', { 'auditpolicy.dev/soak': '1d' });
  await reference('v4', ['staging']);
  await expectReport('staging', 'v4', /^Succeeded/);
  await eventually(() => expect(tryDeletion('staging', 'v1')).rejects.toThrow('needed to revert'));
  await stage.api.delete(kinds.namespaces('staging'));
  await tryDeletion('staging', 'v1');
});
