import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api, type KubeObject } from '../../support/api.ts';
import { parseOutput, runOn } from '../../support/cli.ts';
import { ControlPlanes, installControlPlaneCrds } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet, releaseManifest } from '../../support/fleet.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { asArray, dig } from '../../support/json.ts';
import { startKcm, type RunningKcm } from '../../support/kcm-stand-in.ts';
import { auditPolicies, auditReports, clusterDeployments, helmReleases } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { Scenario } from '../../support/scenario.ts';
import { endWithThisProcess } from '../../control-plane/daemon.ts';

/** A separate management cluster with KCM's CRDs, because one server cannot have these and the project's own. */
let controlPlane: ControlPlane;
let api: Api;
let s: Scenario;

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api, 'kcm');
  s = await Scenario.start('kcm', { kubeconfig: controlPlane.kubeconfig }, api);
});

afterAll(async () => {
  await s.stop();
  await controlPlane.stop();
});

test('the operator does not write anything when KCM 1.10 or newer manages the HelmRelease', async () => {
  await s.fleet.createPolicy('p');
  await api.create(
    helmReleases(s.namespace),
    releaseManifest('managed', {}, {}, { 'k0rdent.mirantis.com/managed': 'true' }),
  );
  await s.fleet.createDeployment('managed', { auditPolicy: 'p' });
  await s.fleet.createDeployment('not-yet-released', { auditPolicy: 'p' });
  await s.settledWrites();
  expect(s.operator.writes).toEqual([]);
});

test('the operator neither repairs nor clears values in a HelmRelease that KCM manages', async () => {
  await api.mergePatch(helmReleases(s.namespace, 'managed'), {
    spec: {
      values: { audit: { policyRef: { name: 'managed-audit-policy', key: 'policy', hash: 'da099788' } } },
    },
  });
  await s.settledWrites();
  await s.fleet.setReference('managed', null);
  await s.settledWrites();
  expect(s.operator.writes).toEqual([]);
});

describe('alongside a running KCM', () => {
  let own: Scenario;
  let kcm: RunningKcm;
  beforeAll(async () => {
    own = await Scenario.start('live-kcm', { kubeconfig: controlPlane.kubeconfig }, api);
    kcm = startKcm(api, { namespace: own.namespace });
    await own.fleet.createPolicy('metadata');
    await own.fleet.createPolicy('request', [{ level: 'Request' }]);
  });
  afterAll(async () => {
    await kcm.stop();
    await own.pauseFlux();
    await own.operator.stop();
  });

  const readReady = async () =>
    asArray((await own.fleet.deployment('c')).status?.conditions, 'conditions').map(
      (one) => `${String(dig(one, 'type'))}=${String(dig(one, 'status'))} ${String(dig(one, 'message'))}`,
    );
  const listManagers = (object: KubeObject | undefined) =>
    new Set(object?.metadata.managedFields?.map(({ manager }) => manager));
  /** Waits until KCM is idle. KCM reacts to each event, including its own. */
  const waitUntilSettled = () =>
    eventually(async () => {
      const [turns, { metadata }] = [kcm.turns, await own.fleet.release('c')];
      await sleep(400);
      expect(kcm.turns).toBe(turns);
      expect((await own.fleet.release('c')).metadata.resourceVersion).toBe(metadata.resourceVersion);
    });

  test('the operator does not write anything while KCM deploys, changes and clears a policy', async () => {
    await own.fleet.createDeployment('c', { auditPolicy: 'metadata', config: { workers: 3 } });
    await own.waitForHash('c', 'da099788');
    await own.waitUntilSettled('c');
    await waitUntilSettled();
    expect((await readReady()).toSorted()).toEqual([
      'ClusterAuditPolicyReady=True ',
      'CredentialReady=True ',
      expect.stringMatching(/^HelmReleaseReady=True/),
      'Ready=True Object is ready',
      'TemplateReady=True ',
    ]);
    const before = (await own.fleet.release('c')).metadata.generation ?? 0;
    expect(before).toBe(1);
    for (let poke = 0; poke < 5; poke += 1) {
      await api.mergePatch(helmReleases(own.namespace, 'c'), {
        metadata: { annotations: { poke: String(poke) } },
      });
      await sleep(60);
    }
    await waitUntilSettled();
    expect((await own.fleet.release('c')).metadata.generation).toBe(before);
    await own.fleet.setReference('c', 'request');
    await own.waitForContent('c', 'level: Request');
    await own.waitUntilSettled('c');
    await waitUntilSettled();
    expect((await own.fleet.release('c')).metadata.generation).toBe(before + 1);
    await own.fleet.setReference('c', null);
    await eventually(async () => expect(await own.configMap('c')).toBeUndefined());
    await eventually(async () => expect(await own.hash('c')).toBeUndefined());
    await own.waitUntilSettled('c');
    await waitUntilSettled();
    expect((await own.fleet.release('c')).metadata.generation).toBe(before + 2);
    expect(own.operator.writes).toEqual([]);
  });

  test("the operator does not modify KCM's objects while KCM reports an error and recovers", async () => {
    await own.fleet.setReference('c', 'missing');
    await eventually(async () =>
      expect(await readReady()).toContainEqual(
        expect.stringMatching(/^Ready=False failed to get ClusterAuditPolicy/),
      ),
    );
    await own.restartOperator();
    await own.fleet.setReference('c', 'metadata');
    await eventually(async () => expect(await readReady()).toContain('Ready=True Object is ready'));
    await own.waitForHash('c', 'da099788');
    await waitUntilSettled();
    expect(own.operator.writes).toEqual([]);
    for (const object of [
      await own.fleet.deployment('c'),
      await own.fleet.release('c'),
      await own.configMap('c'),
      await api.find(auditPolicies(own.namespace, 'metadata')),
    ]) {
      expect(listManagers(object)).not.toContain('audit-policy-operator');
    }
  });
});

test('the operator soon stops rewriting its condition if KCM keeps removing it and has not marked the HelmRelease with a label or owner', async () => {
  const own = await Scenario.start('unlabelled', { kubeconfig: controlPlane.kubeconfig }, api);
  await own.fleet.createPolicy('metadata');
  const kcm = startKcm(api, { namespace: own.namespace, labels: false });
  try {
    await own.fleet.createDeployment('c', { auditPolicy: 'metadata' });
    await own.waitForHash('c', 'da099788');
    await own.waitUntilSettled('c');
    await own.writesAfterQuiet(1000);
    const words = own.writesSince(0).filter((write) => write.endsWith('ClusterDeployment/c status'));
    expect(words.length).toBeGreaterThan(1);
    expect(words.length).toBeLessThanOrEqual(9);
    const [from, puts] = [own.operator.exchanges.length, kcm.statusPuts('c')];
    await sleep(1500);
    // The operator periodically checks whether the API server has started to serve reports.
    const asked = own.operator.exchanges
      .slice(from)
      .filter(({ isStream, path }) => !isStream && !path.endsWith('/clusterauditreports'));
    expect(asked).toEqual([]);
    expect(kcm.statusPuts('c')).toBe(puts);
    const release = await own.fleet.release('c');
    expect(release.metadata.generation).toBe(1);
  } finally {
    await kcm.stop();
    await own.pauseFlux();
    await own.operator.stop();
  }
});

test("a HelmRelease that KCM does not manage gets the policy, and KCM's conditions are preserved", async () => {
  const ready = {
    type: 'Ready',
    status: 'True',
    reason: 'Succeeded',
    message: 'as KCM says',
    lastTransitionTime: '2026-11-01T00:00:00Z',
  };
  const template = { ...ready, type: 'TemplateReady' };
  await s.fleet.createRelease('own');
  await s.fleet.createDeployment('own');
  await api.patchStatus(clusterDeployments(s.namespace, 'own'), { conditions: [ready, template] });
  await s.fleet.setReference('own', 'p');
  await s.waitFor('own', 'True', 'Succeeded');
  const conditions = async () => (await s.fleet.deployment('own')).status?.conditions;
  expect(await conditions()).toEqual([
    ready,
    template,
    expect.objectContaining({ type: 'ClusterAuditPolicyReady' }),
  ]);
  await s.waitUntilSettled('own');
  await s.fleet.setReference('own', null);
  await s.waitForNoCondition('own');
  expect(await conditions()).toEqual([ready, template]);
});

test("a ClusterDeployment without conditions gets the operator's condition", async () => {
  await s.fleet.createRelease('first');
  await s.fleet.createDeployment('first', { auditPolicy: 'p' });
  await s.waitFor('first', 'True', 'Succeeded');
  expect((await s.fleet.deployment('first')).status?.conditions).toHaveLength(1);
});

describe("a user removes KCM's label from a HelmRelease", () => {
  const [A, B] = ['da099788', '61d03756'];
  const KIND = 'K0smotronControlPlane';
  let own: Scenario;
  let kcm: RunningKcm;
  let planes: ControlPlanes;

  beforeAll(async () => {
    await installCrdFiles(api, [join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml')]);
    await installControlPlaneCrds(api);
    const settings = { pollIntervalMs: 200 };
    own = await Scenario.start('label', { kubeconfig: controlPlane.kubeconfig, settings }, api);
    kcm = startKcm(api, { namespace: own.namespace });
    planes = new ControlPlanes(api, own.namespace);
    await planes.create('c', KIND, 3, A);
    await own.fleet.createPolicy('a');
    await own.fleet.createPolicy('b', [{ level: 'Request' }]);
    await own.fleet.createDeployment('c', { auditPolicy: 'a' });
    await expectRolledOut('a', 'True');
  });
  afterAll(async () => {
    await kcm.stop();
    await own.pauseFlux();
    await own.operator.stop();
  });

  const expectRolledOut = (policy: string, status: string) =>
    eventually(async () =>
      expect((await api.get(auditReports(own.namespace, 'c'))).status).toMatchObject({
        policy: { name: policy },
        conditions: [
          { type: 'Agrees', status: 'True' },
          { type: 'RolledOut', status },
        ],
      }),
    );
  const listWritesToKcmObjects = () =>
    own.writesSince(0).filter((write) => !/ClusterAuditReport\/|ControllerRevision\//.test(write));

  async function switchPolicy(policy: string, hash: string): Promise<void> {
    await own.fleet.setReference('c', policy);
    await own.waitForHash('c', hash);
    await planes.render('c', KIND, hash);
    await own.waitUntilSettled('c');
  }

  test("the operator does not write anything while KCM's label is missing", async () => {
    await kcm.stop();
    await api.mergePatch(helmReleases(own.namespace, 'c'), { metadata: { labels: null } });
    await own.settledWrites();
    expect(listWritesToKcmObjects()).toEqual([]);
    await expectRolledOut('a', 'True');
    kcm = startKcm(api, { namespace: own.namespace });
    await eventually(async () => expect((await own.fleet.release('c')).metadata.labels).toBeDefined());
  });

  test('switching to policy B and back to A is not reported as done while the pods still run B', async () => {
    await switchPolicy('b', B);
    await planes.setRolledOut('c', KIND, true);
    await expectRolledOut('b', 'True');
    await planes.setIdle('c');
    await switchPolicy('a', A);
    await own.settledWrites();
    await expectRolledOut('a', 'Unknown');
    const ended = await runOn(controlPlane.kubeconfig, ['status', '-n', own.namespace, '-o', 'json']);
    expect([ended.code, parseOutput(ended).clusters]).toMatchObject([1, [{ state: 'RollingOut' }]]);
    await planes.setIdle('c', false);
    await planes.setRolledOut('c', KIND, true);
    await expectRolledOut('a', 'True');
    expect(listWritesToKcmObjects()).toEqual([]);
  });
});

test('when KCM older than 1.10 prunes the reference, the operator recommends an upgrade in its log and does not write anything', async () => {
  const older = await startControlPlane();
  const admin = await apiFromKubeconfig(older.kubeconfig);
  const operator = spawn(process.execPath, ['src/main.ts', 'manager', '--kubeconfig', older.kubeconfig]);
  endWithThisProcess(operator);
  try {
    await installCrds(admin, 'kcm-1.9');
    const own = fleet(admin, await createNamespace(admin, 'kcm-1-9'));
    await own.createPolicy('p');
    await own.createRelease('c');
    await own.createDeployment('c', { auditPolicy: 'p' });
    let log = '';
    operator.stdout.on('data', (chunk: Buffer) => (log += chunk.toString()));
    await eventually(() => expect(log).toContain('Upgrade KCM to 1.10 or newer'));
    expect((await own.deployment('c')).spec).not.toHaveProperty('auditPolicy');
    expect((await own.deployment('c')).status).toBeUndefined();
    expect((await own.release('c')).spec?.values).toEqual({});
  } finally {
    operator.kill();
    admin.close();
    await older.stop();
  }
});
