// What the chart installs without any values, depending on what Helm finds. The tests run in order on one server.
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import {
  CHART,
  findOnly,
  formatId,
  NAMESPACE,
  parseManifests,
  RELEASE,
  renderChart,
  set,
} from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, METADATA_RULES, policyManifest } from '../../support/fleet.ts';
import { createHelmRelease, type HelmRelease } from '../../support/helm-release.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, crds } from '../../support/kinds.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { Reader } from '../../support/reader.ts';
import { runHelm } from '../../support/run-helm.ts';

const CLUSTER_CRD = 'CustomResourceDefinition clusterdeployments.k0rdent.mirantis.com';
const MONITORING = 'monitoring.coreos.com/v1';
const KCM = ['--api-versions', 'k0rdent.mirantis.com/v1beta1/Management'];
const GUESS = { release: 'kube-prometheus-stack' };

let controlPlane: ControlPlane;
let api: Api;
let release: HelmRelease;
let reader: Reader;

/** Renders the chart as an upgrade on this server would. */
async function renderOnServer(flags: string[] = [], helm: 'helm' | 'helm3' = 'helm') {
  const command = ['template', RELEASE, CHART, '-n', NAMESPACE, '--dry-run=server', ...flags];
  if (helm === 'helm3') command.push('--validate');
  return parseManifests(await runHelm(command, controlPlane.kubeconfig, helm));
}

async function serveKind(group: string, version: string, kind: string, plural: string): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: version, served: true, storage: true, schema }];
  await api.create(crds(), {
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  });
  await eventually(() => api.list(`/apis/${group}/${version}/${plural}`));
}

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  release = createHelmRelease(controlPlane.kubeconfig);
  reader = await Reader.start(controlPlane.kubeconfig);
});
afterAll(async () => {
  await reader.stop();
  api.close();
  await controlPlane.stop();
});

describe('the ClusterDeployment CRD', () => {
  test('is left out without a server, and if a value announces KCM', async () => {
    for (const manifests of [
      await renderChart(),
      await renderOnServer(set({ 'kcmRollouts.enabled': true })),
      await renderOnServer(set({ 'crds.k0rdent': 'never' })),
    ])
      expect(manifests.map(formatId)).not.toContain(CLUSTER_CRD);
  });

  test("is installed if it is missing, so that k0rdent's manifests apply, and stays in the release", async () => {
    expect((await renderOnServer([], 'helm3')).map(formatId)).toContain(CLUSTER_CRD);
    await release.install();
    await eventually(() => api.create(auditPolicies(NAMESPACE), policyManifest('p', METADATA_RULES)));
    await eventually(() =>
      api.create(clusterDeployments(NAMESPACE), deploymentManifest('a', { auditPolicy: 'p' })),
    );
    expect((await renderOnServer()).map(formatId)).toContain(CLUSTER_CRD);
  });
});

describe('the alerts', () => {
  const readLabels = async (kind: string) =>
    (await api.get(`/apis/${MONITORING}/namespaces/${NAMESPACE}/${kind}/${RELEASE}`)).metadata.labels;
  const createPrometheus = (name: string, spec: object) =>
    api.create(`/apis/${MONITORING}/namespaces/default/prometheuses`, {
      apiVersion: MONITORING,
      kind: 'Prometheus',
      metadata: { name },
      spec,
    });

  test("are added by the first upgrade after Prometheus' CRDs, with the usual label", async () => {
    await serveKind('monitoring.coreos.com', 'v1', 'Prometheus', 'prometheuses');
    await serveKind('monitoring.coreos.com', 'v1', 'PrometheusRule', 'prometheusrules');
    await serveKind('monitoring.coreos.com', 'v1', 'ServiceMonitor', 'servicemonitors');
    await release.upgrade();
    for (const kind of ['prometheusrules', 'servicemonitors'])
      expect(await readLabels(kind)).toMatchObject(GUESS);
  });

  test('get the labels of the Prometheus that searches their namespace', async () => {
    const selectBoth = (selector: object) => ({ ruleSelector: selector, serviceMonitorSelector: selector });
    await createPrometheus('a-selects-nothing', {});
    await createPrometheus('b-own-namespace', selectBoth({ matchLabels: { release: 'team' } }));
    await createPrometheus('c-all-namespaces', {
      ruleSelector: { matchLabels: { release: 'monitoring' } },
      serviceMonitorSelector: { matchExpressions: [{ key: 'scrape', operator: 'In', values: ['yes'] }] },
      ruleNamespaceSelector: {},
      serviceMonitorNamespaceSelector: {},
    });
    await release.upgrade();
    expect(await readLabels('prometheusrules')).toMatchObject({ release: 'monitoring' });
    expect(await readLabels('servicemonitors')).toMatchObject({ scrape: 'yes' });
    const rule = findOnly(await renderOnServer([], 'helm3'), 'PrometheusRule');
    expect(dig(rule, 'metadata', 'labels')).toMatchObject({ release: 'monitoring' });
  });

  test.each([
    [{ 'rbac.create': false }, GUESS],
    [{ 'metrics.prometheusRule.labels.a': 'b', 'metrics.serviceMonitor.labels.a': 'b' }, { a: 'b' }],
  ])('need no permission to list Prometheus objects with %j', async (values, labels) => {
    const resources = 'crd,deployments,clusterroles';
    await reader.run(`kubectl create clusterrole installer --verb get --resource ${resources}
      kubectl create clusterrolebinding installer --clusterrole installer --user installer`);
    const served = ['Prometheus', 'PrometheusRule', 'ServiceMonitor'].map((kind) => `${MONITORING}/${kind}`);
    const flags = ['--kube-as-user', 'installer', '--api-versions', served.join(), ...set(values)];
    const rule = findOnly(await eventually(() => renderAsInstaller(flags)), 'PrometheusRule');
    expect(dig(rule, 'metadata', 'labels')).toMatchObject(labels);
  });

  /** Without --validate, Helm 3 runs "lookup" but does not read the rendered objects. */
  async function renderAsInstaller(flags: string[]) {
    const command = ['template', RELEASE, CHART, '-n', NAMESPACE, '--dry-run=server', ...flags];
    command.push('--kube-version', '1.36.0');
    return parseManifests(await runHelm(command, controlPlane.kubeconfig, 'helm3'));
  }

  test('get the usual label from Argo CD, which passes the served kinds but has no lookup', async () => {
    const served = `${MONITORING}/Prometheus,${MONITORING}/PrometheusRule`;
    const rule = findOnly(await renderChart(['--api-versions', served]), 'PrometheusRule');
    expect(dig(rule, 'metadata', 'labels')).toMatchObject(GUESS);
  });
});

describe('beside KCM', () => {
  const path = (name?: string) => clusterDeployments(NAMESPACE, name);
  const clear = (name: string, metadata = {}, dryRun = false) =>
    api.mergePatch(path(name), { metadata, spec: { auditPolicy: null } }, { dryRun });

  test('the ClusterDeployment CRD leaves the release, and a dropped reference is denied', async () => {
    await clear('a', {}, true);
    await serveKind('k0rdent.mirantis.com', 'v1beta1', 'Management', 'managements');
    expect((await renderOnServer()).map(formatId)).not.toContain(CLUSTER_CRD);
    await release.upgrade();
    await eventually(() => expect(clear('a', {}, true)).rejects.toThrow('auditpolicy.dev/default: "false"'));
  });

  test('a forced apply that drops the reference leaves the object alone', async () => {
    const apply = (spec: Record<string, string>, flags = '') =>
      reader.run(
        `echo '${JSON.stringify(deploymentManifest('forced', spec))}' | kubectl apply -n ${NAMESPACE} ${flags} -f -`,
      );
    await apply({ auditPolicy: 'p' });
    const stored = await api.get(path('forced'));
    expect((await apply({}, '--force')).out).toContain('Error from server (Forbidden)');
    expect(await api.get(path('forced'))).toEqual(stored);
  });

  test('a cluster can be created and edited without a policy, opt out, and be deleted', async () => {
    await api.create(path(), deploymentManifest('new'));
    await api.mergePatch(path('new'), { spec: { template: 'other' } });
    await clear('forced', { annotations: { 'auditpolicy.dev/default': 'false' } });
    await api.mergePatch(path('a'), { metadata: { finalizers: ['example.com/cleanup'] } });
    await api.delete(path('a'));
    await clear('a', { finalizers: null });
    expect(await api.find(path('a'))).toBeUndefined();
  });

  test('kustomize installs the same admission policy', async () => {
    const chart = (await renderChart(KCM)).filter((each) => formatId(each).endsWith('-keep-reference'));
    const config = await readDocuments('config/beside-kcm/keep-reference.yaml');
    expect(config.map((each) => dig(each, 'spec'))).toEqual(chart.map(({ spec }) => spec));
  });
});
