import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPORT_DEBOUNCE_MS } from '../../../src/operator/controllers/enqueue.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api, type KubeObject } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { startFaultyScenario } from '../../support/faulty-scenario.ts';
import { deploymentManifest, policyManifest } from '../../support/fleet.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { asArray, dig } from '../../support/json.ts';
import { startKcm, type RunningKcm } from '../../support/kcm-stand-in.ts';
import {
  controllerRevisions,
  auditPolicies,
  auditReports,
  clusterDeployments,
  configMaps,
  crds,
  helmReleases,
} from '../../support/kinds.ts';
import { createScaledClock } from '../../support/scaled-clock.ts';
import { Scenario } from '../../support/scenario.ts';
import { readShownOutput } from '../../support/shown-commands.ts';

/** A management cluster where KCM 1.10 or newer writes the policy, and an operator with its shipped permissions. */
let controlPlane: ControlPlane;
let folder: string;
let kubeconfig: string;
let api: Api;
let s: Scenario;
let kcm: RunningKcm;

const REPORTS_CRD = join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml');
const METADATA = 'da099788';
/** The speed-up factor of the operator's clock. */
const SPEED = 2;
/** The documented delay until an altered ConfigMap is reported: one minute, and up to 10% of jitter. */
const MAX_REFRESH_DELAY_MS = 66_000;

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api, 'kcm');
  await installRbac(api);
  folder = await mkdtemp(join(tmpdir(), 'reports-'));
  kubeconfig = await writeOperatorKubeconfig(api, join(folder, 'kubeconfig'));
  s = await Scenario.start('reports', { kubeconfig, clock: createScaledClock(SPEED) }, api);
  kcm = startKcm(api, { namespace: s.namespace });
  await s.fleet.createPolicy('metadata');
});

afterAll(async () => {
  await kcm.stop();
  await s.stop();
  await controlPlane.stop();
  await rm(folder, { recursive: true });
});

const path = (cluster: string) => auditReports(s.namespace, cluster);
const readFirstCondition = (report: KubeObject | undefined) => dig(report, 'status', 'conditions', 0);

/** Waits until the report has this status and reason, and returns the report. */
const expectReport = (cluster: string, status: string, reason: string, message = '') =>
  eventually(async () => {
    const report = await api.find(path(cluster));
    expect(readFirstCondition(report)).toMatchObject({
      type: 'Agrees',
      status,
      reason,
      message: expect.stringContaining(message) as string,
    });
    return report!;
  });

/** Returns all writes of the operator, including Events, but not the history and its revisions. */
const writes = (from = 0) =>
  s.operator.writes
    .slice(from)
    .filter(({ resource }) => resource.kind !== 'ControllerRevision')
    .map(({ verb, resource, name }) => `${verb} ${resource.kind}/${name.name}`);
const reads = (from = 0) =>
  s.operator.exchanges
    .slice(from)
    .filter(({ method, isStream, path: at }) => method === 'GET' && !isStream && at.includes('/configmaps/'))
    .map(({ path: at }) => at.split('/').at(-1));
const countWritesWhenQuiet = () => s.writesAfterQuiet(600);

test('without the report CRD, KCM delivers the policy and the operator does not write anything', async () => {
  await s.fleet.createDeployment('c', { auditPolicy: 'metadata' });
  await eventually(async () => expect(await s.hash('c')).toBe(METADATA));
  await countWritesWhenQuiet();
  expect(s.operator.writes).toEqual([]);
});

test('once the report CRD is installed, the operator creates a report that is named after and owned by the ClusterDeployment', async () => {
  await installCrdFiles(api, [REPORTS_CRD]);
  const report = await expectReport('c', 'True', 'Succeeded', 'revision da099788');
  const deployment = await s.fleet.deployment('c');
  expect(report.metadata.ownerReferences).toEqual([
    {
      apiVersion: 'k0rdent.mirantis.com/v1beta1',
      kind: 'ClusterDeployment',
      name: 'c',
      uid: deployment.metadata.uid,
    },
  ]);
  expect(report.metadata).not.toHaveProperty('finalizers');
  const sha256 = dig(report, 'status', 'wanted', 'sha256');
  expect(report.status).toMatchObject({
    observedGeneration: report.metadata.generation,
    policy: { name: 'metadata', generation: 1, hash: METADATA, rules: 1 },
    wanted: { hash: METADATA, sha256: expect.stringMatching(/^da099788[0-9a-f]{56}$/) as string },
    written: { hash: METADATA, configMap: { name: 'c-audit-policy', hash: METADATA, sha256 } },
    kubernetesVersion: '1.34',
    kubernetesVersionAssumed: true,
  });
  await countWritesWhenQuiet();
  expect(writes()).toEqual(['create ClusterAuditReport/c']);
});

test('kubectl get car shows the policy, the verdict and both hashes on one line', async () => {
  const { body } = await api.raw('GET', auditReports(s.namespace), {
    headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
  });
  const columns = asArray(dig(body, 'columnDefinitions'), 'columns').map(
    (column) => `${String(dig(column, 'name'))}${dig(column, 'priority') === 0 ? '' : ' (wide)'}`,
  );
  expect(columns).toEqual([
    'Name',
    'Policy',
    'Agrees',
    'Reason',
    'Desired',
    'Written',
    'Age',
    'Message (wide)',
    'Rolled Out',
    'Status',
  ]);
  const shown = readShownOutput('docs/k0rdent.md', 'kubectl get clusterauditreports -n fleet');
  expect(shown.split('\n')[0]?.split(/ {2,}/)).toEqual(
    columns.filter((name) => !name.endsWith('(wide)')).map((name) => name.toUpperCase()),
  );
  const cells = asArray(dig(body, 'rows', 0, 'cells'), 'cells');
  expect(cells.slice(0, 6)).toEqual(['c', 'metadata', 'True', 'Succeeded', METADATA, METADATA]);
});

const chatter = {
  type: 'Chatter',
  status: 'True',
  reason: 'Chatter',
  lastTransitionTime: '2026-11-01T00:00:00Z',
};

test('unrelated updates by KCM do not cause the operator to write anything or to read ConfigMaps', async () => {
  await countWritesWhenQuiet();
  const [write, read, turns] = [s.operator.writes.length, s.operator.exchanges.length, kcm.turns];
  for (let round = 0; round < 8; round += 1) {
    const flips = { ...chatter, message: String(round) };
    const { conditions } = (await s.fleet.deployment('c')).status ?? {};
    await api.patchStatus(clusterDeployments(s.namespace, 'c'), {
      conditions: [
        ...asArray(conditions, 'conditions').filter((one) => dig(one, 'type') !== 'Chatter'),
        flips,
      ],
    });
    await api.mergePatch(helmReleases(s.namespace, 'c'), {
      metadata: { annotations: { 'reconcile.fluxcd.io/requestedAt': String(round) } },
    });
    await new Promise((resolve) => setTimeout(resolve, 150));
  }
  await countWritesWhenQuiet();
  expect(kcm.turns).toBeGreaterThan(turns + 4);
  expect(writes(write)).toEqual([]);
  expect(reads(read)).toEqual([]);
});

test('when a cluster switches policy, KCM delivers it and the operator only updates the report', async () => {
  await s.fleet.createPolicy('request', [{ level: 'Request' }]);
  // A timer left by an earlier test, for a batch or a refresh, could fire between KCM's writes and add a report.
  await s.restartOperator();
  await s.settledWrites();
  await countWritesWhenQuiet();
  const from = s.operator.writes.length;
  const startedAt = performance.now();
  await s.fleet.setReference('c', 'request');
  const report = await expectReport('c', 'True', 'Succeeded', 'policy "request"');
  const tookMs = performance.now() - startedAt;
  expect(dig(report, 'status', 'written', 'hash')).toBe(dig(report, 'status', 'wanted', 'hash'));
  expect(report.status?.observedGeneration).toBe(report.metadata.generation);
  await countWritesWhenQuiet();
  const reported = writes(from);
  expect(new Set(reported)).toEqual(new Set(['mergePatch ClusterAuditReport/c']));
  // KCM keeps no earlier policy, so the operator stores each one that its history names.
  expect(
    (await s.api.list(controllerRevisions(s.namespace))).map(({ metadata }) => metadata.name.slice(13, 21)),
  ).toEqual(expect.arrayContaining(['da099788', '61d03756', 'history-']));
  // The operator batches KCM's simultaneous writes into one report. On a busy machine, the writes may be further apart.
  expect(reported.length).toBeLessThanOrEqual(Math.floor((tookMs * SPEED) / REPORT_DEBOUNCE_MS));
});

test('the report has the reason PolicyRefused if KCM writes a policy that kube-apiserver rejects', async () => {
  await s.fleet.createPolicy('misspelt', [{ level: 'metadata' }]);
  await s.fleet.setReference('c', 'misspelt');
  const report = await expectReport('c', 'False', 'PolicyRefused', 'KCM has written hash');
  expect(report.status).not.toHaveProperty('wanted');
  expect(dig(report, 'status', 'policy')).toEqual({ name: 'misspelt', generation: 1 });
});

test('the report states the Kubernetes version if kube-apiserver 1.34 does not support the policy', async () => {
  await kcm.stop();
  kcm = startKcm(api, { namespace: s.namespace, k8sVersion: 'v1.34.2+k0s.0' });
  await s.fleet.createPolicy('any-group', [{ level: 'Metadata', resources: [{ group: '*' }] }]);
  await s.fleet.setReference('c', 'any-group');
  const report = await expectReport('c', 'False', 'PolicyUnfit', 'KCM has written it');
  expect(dig(readFirstCondition(report), 'message')).toContain('not supported by kube-apiserver 1.34');
  expect(dig(report, 'status', 'kubernetesVersion')).toBe('1.34');
  await kcm.stop();
  kcm = startKcm(api, { namespace: s.namespace, k8sVersion: 'v1.36.1+k0s.0' });
  await expectReport('c', 'True', 'Succeeded', 'Checked for Kubernetes 1.36');
});

test('the report has the reason PolicyNotFound until the policy exists', async () => {
  await s.fleet.setReference('c', 'later');
  await expectReport('c', 'False', 'PolicyNotFound', '"later": not found');
  await s.fleet.createPolicy('later', [{ level: 'Metadata', users: ['a'] }]);
  await expectReport('c', 'True', 'Succeeded', 'policy "later"');
});

test('the next refresh updates the report after another writer changes or deletes the ConfigMap', async () => {
  // KCM does not watch its ConfigMaps.
  const faulty = await startFaultyScenario(
    'look-again',
    {},
    {
      api: await apiFromKubeconfig(controlPlane.kubeconfig),
      operatorKubeconfig: kubeconfig,
      adminKubeconfig: controlPlane.kubeconfig,
    },
  );
  const { clock, scenario: own } = faulty;
  try {
    const other = startKcm(api, { namespace: own.namespace });
    await own.fleet.createPolicy('metadata');
    await own.fleet.createDeployment('c', { auditPolicy: 'metadata' });
    const reason = async () =>
      dig(readFirstCondition(await api.find(auditReports(own.namespace, 'c'))), 'reason');
    await eventually(async () => expect(await reason()).toBe('Succeeded'));
    await other.stop();
    const from = await own.settledWrites();
    await clock.pass(3 * MAX_REFRESH_DELAY_MS);
    expect(own.writesSince(from)).toEqual([]);
    const target = configMaps(own.namespace, 'c-audit-policy');
    await api.mergePatch(target, { data: { policy: 'rules: [{level: None}]' } });
    await clock.pass(MAX_REFRESH_DELAY_MS);
    await eventually(async () => expect(await reason()).toBe('ConfigMapDiffers'));
    await api.delete(target);
    await clock.pass(MAX_REFRESH_DELAY_MS);
    await eventually(async () => expect(await reason()).toBe('ConfigMapNotFound'));
    expect(own.writesSince(from)).toEqual([
      'mergePatch ClusterAuditReport/c',
      'mergePatch ClusterAuditReport/c',
    ]);
  } finally {
    await faulty.stop();
  }
});

test('the operator restores a forged or deleted report with one write', async () => {
  await expectReport('c', 'True', 'Succeeded');
  await countWritesWhenQuiet();
  const from = s.operator.writes.length;
  await api.mergePatch(path('c'), {
    metadata: { ownerReferences: null, annotations: { mine: 'stays' } },
    status: { written: { hash: '00000000' }, wanted: null, conditions: [] },
  });
  const report = await eventually(async () => {
    const found = await expectReport('c', 'True', 'Succeeded');
    expect(found.metadata.ownerReferences).toHaveLength(1);
    return found;
  });
  expect(report.metadata.annotations).toEqual({
    mine: 'stays',
    'auditpolicy.dev/changes': expect.any(String) as string,
  });
  expect(dig(report, 'status', 'written', 'hash')).toBe(dig(report, 'status', 'wanted', 'hash'));
  await countWritesWhenQuiet();
  expect(writes(from)).toHaveLength(1);
  await api.delete(path('c'));
  await expectReport('c', 'True', 'Succeeded');
  await countWritesWhenQuiet();
  expect(writes(from)).toHaveLength(2);
});

test('after a restart, the operator does not rewrite a report that is up to date', async () => {
  await countWritesWhenQuiet();
  await s.restartOperator();
  await new Promise((resolve) => setTimeout(resolve, 1500));
  expect(writes()).toEqual([]);
});

test("after a cluster's policy reference is removed, the report is kept until KCM has deleted the ConfigMap", async () => {
  await kcm.stop();
  await s.fleet.setReference('c', null);
  await expectReport('c', 'False', 'LeftBehind', 'ConfigMap "c-audit-policy"');
  kcm = startKcm(api, { namespace: s.namespace });
  await eventually(async () => expect(await api.find(path('c'))).toBeUndefined());
  expect(await s.configMap('c')).toBeUndefined();
});

test('a report is created for a cluster that is waiting for KCM, but not for a cluster without a policy', async () => {
  await api.create(clusterDeployments(s.namespace), deploymentManifest('bare'));
  await kcm.stop();
  await s.fleet.createDeployment('waits', { auditPolicy: 'metadata' });
  await expectReport('waits', 'False', 'NotWritten', 'not found');
  expect(await api.find(path('bare'))).toBeUndefined();
  kcm = startKcm(api, { namespace: s.namespace });
  await expectReport('waits', 'True', 'Succeeded');
});

test("the operator sets the condition and removes the report when a HelmRelease loses KCM's label and owner", async () => {
  await kcm.stop();
  await api.mergePatch(helmReleases(s.namespace, 'waits'), {
    metadata: { labels: null, ownerReferences: null },
  });
  await eventually(async () => expect(await api.find(path('waits'))).toBeUndefined());
  await s.waitFor('waits', 'True', 'Succeeded');
  await api.mergePatch(helmReleases(s.namespace, 'waits'), {
    metadata: { labels: { 'k0rdent.mirantis.com/managed': 'true' } },
  });
  await expectReport('waits', 'True', 'Succeeded');
});

test('the operator removes all reports when KCM is removed', async () => {
  await api.create(auditPolicies(s.namespace), policyManifest('last', [{ level: 'Metadata' }]));
  await api.delete(crds('managements.k0rdent.mirantis.com'));
  await eventually(async () => expect(await api.list(auditReports(s.namespace))).toEqual([]));
});
