import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { sharedApi, type Api, type KubeObject } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet, type Fleet } from '../../support/fleet.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { asArray, dig } from '../../support/json.ts';
import type { KcmCondition } from '../../support/kcm-conditions.ts';
import { startKcm, type RunningKcm } from '../../support/kcm-stand-in.ts';
import { capiClusters, clusterDeployments, configMaps, helmReleases } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';

/** Compares the KCM stand-in with recordings of the real KCM. No operator runs. */
let api: Api;
let namespace: string;
let clusters: Fleet;
let kcm: RunningKcm;

const readRecording = (file: string) =>
  readFileSync(join(REPO_ROOT, 'test/fixtures/recordings/kcm', file), 'utf8');
const readObject = (name: string) =>
  JSON.parse(readRecording(`${name}.json`).replaceAll('"t1"', `"${namespace}"`)) as KubeObject;

/** Returns the columns of a timeline that KCM writes, at one moment. */
function readRow(file: string, seconds: string): Record<string, string | undefined> {
  const [header = [], ...rows] = readRecording(file)
    .split('\n')
    .map((line) => line.split('\t'));
  const row = rows.find(([first]) => first === seconds) ?? [];
  const columns = ['Ready', 'ClusterAuditPolicyReady', 'configMap', 'values'];
  return Object.fromEntries(columns.map((column) => [column, row[header.indexOf(column)]]));
}

const listConditions = ({ status }: KubeObject) => (status?.conditions ?? []) as KcmCondition[];
const findConfigMap = (cluster: string) => api.find(configMaps(namespace, `${cluster}-audit-policy`));

/** Waits for a row of a timeline. The policy `bad` was not recorded, so hashes count only as present or absent. */
function expectRow(file: string, seconds: string): Promise<void> {
  return eventually(async () => {
    const conditions = listConditions(await clusters.deployment('git'));
    const findStatus = (name: string) => conditions.find(({ type }) => type === name)?.status ?? '-';
    const { configMap, values, ...recorded } = readRow(file, seconds);
    expect({
      Ready: findStatus('Ready'),
      ClusterAuditPolicyReady: findStatus('ClusterAuditPolicyReady'),
      hasConfigMap: (await findConfigMap('git')) !== undefined,
      hasValues: dig(await clusters.release('git'), 'spec', 'values', 'audit', 'policyRef') !== undefined,
    }).toEqual({ ...recorded, hasConfigMap: configMap !== '-', hasValues: values !== '-' });
  });
}

const LAST_TRANSITION = '2026-12-26T08:00:00Z';
const setClusterAvailable = (status: string) =>
  api.patchStatus(capiClusters(namespace, 'git'), {
    conditions: [
      {
        type: 'ControlPlaneAvailable',
        status,
        reason: 'Test',
        message: '',
        lastTransitionTime: LAST_TRANSITION,
      },
    ],
  });

async function finishUpgrade(): Promise<void> {
  const flux = createFluxStandIn(api).run({ namespace, intervalMs: 50 });
  await flux.poll();
  await flux.stop();
}

const startUpgrade = () =>
  api.patchStatus(helmReleases(namespace, 'git'), {
    conditions: [
      {
        type: 'Ready',
        status: 'Unknown',
        reason: 'Progressing',
        message: '',
        lastTransitionTime: LAST_TRANSITION,
      },
    ],
  });

beforeAll(async () => {
  api = await sharedApi();
  namespace = await createNamespace(api, 'kcm-fidelity');
  clusters = fleet(api, namespace);
  kcm = startKcm(api, { namespace });
  const policy: unknown = parse(readObject('config-map').data?.policy ?? '');
  await clusters.createPolicy('v2', asArray(dig(policy, 'rules'), 'rules'));
  // The stand-in does not read Credentials, and uses the Credential's name as the Secret's name.
  await clusters.createDeployment('git', { ...readObject('cluster-deployment').spec, credential: 'dummy' });
  await api.create(capiClusters(namespace), {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: { name: 'git', labels: { 'helm.toolkit.fluxcd.io/name': 'git' } },
    spec: { paused: false },
  });
  await setClusterAvailable('True');
  await eventually(() => clusters.release('git'));
  await finishUpgrade();
});

afterAll(async () => {
  await kcm.stop();
  api.close();
});

function pickComparable({ metadata, spec, data }: KubeObject): object {
  const { name, labels, annotations, ownerReferences = [], managedFields = [] } = metadata;
  const owners = ownerReferences.map((owner) => ({ ...owner, uid: '' }));
  const writes = managedFields
    .filter(({ manager }) => manager === 'manager')
    .map(({ operation }) => operation);
  return { name, labels, annotations, owners, writes, spec, data };
}

test.each([
  ['helm-release', () => helmReleases(namespace, 'git')],
  ['config-map', () => configMaps(namespace, 'git-audit-policy')],
])('the fake KCM writes the same %s as in the recording of the real KCM', (name, path) =>
  eventually(async () =>
    expect(pickComparable(await api.get(path()))).toEqual(pickComparable(readObject(name))),
  ),
);

test('the ClusterDeployment has the same finalizer, label and status as in the recording of the real KCM', async () => {
  const summarize = (deployment: KubeObject) => ({
    finalizers: deployment.metadata.finalizers,
    labels: deployment.metadata.labels,
    statusFields: Object.keys(deployment.status ?? {}).toSorted(),
    conditions: listConditions(deployment)
      .filter(({ type }) => !['HelmChartReady', 'ServicesInReadyState'].includes(type))
      .map(({ type, status, reason, message }) => [
        type,
        status,
        reason,
        type === 'HelmReleaseReady' ? '' : message,
      ])
      .toSorted(),
  });
  await eventually(async () =>
    expect(summarize(await clusters.deployment('git'))).toEqual(summarize(readObject('cluster-deployment'))),
  );
});

test("with a bad policy, the Ready condition reflects Flux's status and then the Cluster's, while ClusterAuditPolicyReady stays True", async () => {
  await clusters.createPolicy('bad');
  await clusters.setReference('git', 'bad');
  await eventually(async () => expect((await clusters.release('git')).metadata.generation).toBe(2));
  await startUpgrade();
  await expectRow('bad-edit.tsv', '0.5');
  await finishUpgrade();
  await expectRow('bad-edit.tsv', '1.6');
  await setClusterAvailable('False');
  await expectRow('bad-edit.tsv', '25.3');
  await setClusterAvailable('True');
  await expectRow('clear.tsv', 'before');
});

test('when a policy is removed, the ConfigMap, the values and the condition are gone before Flux starts its upgrade', async () => {
  await clusters.setReference('git', null);
  await expectRow('clear.tsv', '0.3');
});

test('a label removed from the HelmRelease is restored', async () => {
  await api.mergePatch(helmReleases(namespace, 'git'), { metadata: { labels: null } });
  await eventually(async () =>
    expect((await clusters.release('git')).metadata.labels).toEqual(
      readObject('helm-release').metadata.labels,
    ),
  );
});

test("a new ConfigMap belongs to the Cluster, and an update keeps others' owners, labels and annotations", async () => {
  const path = configMaps(namespace, 'git-audit-policy');
  await clusters.setReference('git', 'bad');
  const { ownerReferences = [] } = (await eventually(() => api.get(path))).metadata;
  expect(ownerReferences).toMatchObject([{ kind: 'Cluster' }]);
  const other = { apiVersion: 'v1', kind: 'Secret', name: 'other', uid: 'other' };
  const metadata = {
    labels: { a: 'b' },
    annotations: { c: 'd' },
    ownerReferences: [...ownerReferences, other],
  };
  await api.mergePatch(path, { metadata });
  await clusters.setReference('git', 'v2');
  await eventually(async () =>
    expect(await api.get(path)).toMatchObject({ metadata, data: readObject('config-map').data }),
  );
});

test('a new cluster gets no finalizer while its policy is missing', async () => {
  await clusters.createDeployment('new', {
    ...readObject('cluster-deployment').spec,
    auditPolicy: 'missing',
  });
  await eventually(async () => expect(listConditions(await clusters.deployment('new'))).not.toEqual([]));
  expect((await clusters.deployment('new')).metadata.finalizers).toBeUndefined();
});

test('a missing policy blocks the deletion of a cluster until the policy exists', async () => {
  const path = clusterDeployments(namespace, 'git');
  await clusters.setReference('git', 'misspelt');
  await api.delete(path);
  await eventually(async () => {
    const deployment = await api.get(path);
    expect(deployment.status?.observedGeneration).toBe(deployment.metadata.generation);
    const failed = listConditions(deployment).filter(({ status }) => status === 'False');
    expect(failed.map(({ type }) => type).toSorted()).toEqual(['ClusterAuditPolicyReady', 'Ready']);
  });
  expect(await api.find(helmReleases(namespace, 'git'))).toBeDefined();
  await clusters.createPolicy('misspelt');
  await eventually(async () => expect(await api.find(path)).toBeUndefined());
  expect(await api.find(helmReleases(namespace, 'git'))).toBeUndefined();
});
