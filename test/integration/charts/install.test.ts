import { join } from 'node:path';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import {
  CHART,
  NAMESPACE,
  RELEASE,
  formatId,
  parseManifests,
  findOnly,
  manifestPath,
  set,
  renderChart,
} from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { createHelmRelease, type HelmRelease } from '../../support/helm-release.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { asArray, asRecord, dig } from '../../support/json.ts';
import {
  auditPolicies,
  configMaps,
  crds,
  deployments,
  namespaces,
  pods,
  webhookConfigurations,
} from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { runHelm } from '../../support/run-helm.ts';

/** Arguments that declare the kinds that the post-install check requires. */
const CHECKED = [
  'k0rdent.mirantis.com/v1beta1/ClusterDeployment',
  'helm.toolkit.fluxcd.io/v2/HelmRelease',
].flatMap((kind) => ['--api-versions', kind]);

const CRDS = ['clusterauditpolicies.k0rdent.mirantis.com', 'clusterauditreports.auditpolicy.dev'];
const BUNDLE = Buffer.from('-----BEGIN CERTIFICATE-----\n').toString('base64');

let controlPlane: ControlPlane;
let api: Api;
let release: HelmRelease;

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  release = createHelmRelease(controlPlane.kubeconfig);
});
afterAll(async () => {
  api.close();
  await controlPlane.stop();
});

function policy(name: string, level = 'Metadata'): object {
  const spec = { policy: { rules: [{ level }] } };
  return { apiVersion: 'k0rdent.mirantis.com/v1beta1', kind: 'ClusterAuditPolicy', metadata: { name }, spec };
}

async function readReplicas(): Promise<unknown> {
  return dig(await api.get(deployments(NAMESPACE, RELEASE)), 'spec', 'replicas');
}

async function readCaBundles(): Promise<unknown[]> {
  const { webhooks } = await api.get(webhookConfigurations(RELEASE));
  return asArray(webhooks, 'webhooks').map((webhook) => dig(webhook, 'clientConfig', 'caBundle'));
}

describe('install, upgrade, rollback, uninstall', () => {
  test('an install creates every rendered object, and strict validation finds no unknown field', async () => {
    const notes = await release.install({
      'webhook.timeoutSeconds': 1,
      'crds.standaloneClusterDeployment': false,
    });
    expect(notes).toContain(
      'upgrade this release with --reset-then-reuse-values --set crds.standaloneClusterDeployment=true.',
    );
    expect(await readReplicas()).toBe(2);
    for (const name of CRDS)
      expect(await api.get(crds(name))).toMatchObject({
        metadata: {
          annotations: { 'helm.sh/resource-policy': 'keep', 'meta.helm.sh/release-name': RELEASE },
        },
      });
    const rendered = (await renderChart()).filter(
      (each) => dig(each, 'metadata', 'annotations', 'helm.sh/hook') === undefined,
    );
    expect(rendered.length).toBeGreaterThan(10);
    for (const each of rendered) {
      expect(formatId(await api.get(manifestPath(each)))).toBe(formatId(each));
      // Helm does not request strict validation, so it would silently drop a misspelled field.
      await api.apply(manifestPath(each), each, {
        fieldManager: 'test',
        force: true,
        dryRun: true,
        fieldValidation: 'Strict',
      });
    }
  });

  test('upgrade and rollback preserve the CA bundle that the operator wrote', async () => {
    expect(await readCaBundles()).toEqual([undefined, undefined, undefined]);
    const patch = [0, 1, 2].map((index) => ({
      op: 'add',
      path: `/webhooks/${index}/clientConfig/caBundle`,
      value: BUNDLE,
    }));
    await api.jsonPatch(webhookConfigurations(RELEASE), patch, { fieldManager: RELEASE });

    await release.upgrade({ replicaCount: 3, 'webhook.timeoutSeconds': 2 });
    expect([await readReplicas(), await readCaBundles()]).toEqual([3, [BUNDLE, BUNDLE, BUNDLE]]);
    await release.rollback(1);
    expect([await readReplicas(), await readCaBundles()]).toEqual([2, [BUNDLE, BUNDLE, BUNDLE]]);
    const { webhooks } = await api.get(webhookConfigurations(RELEASE));
    expect(dig(webhooks, 0, 'timeoutSeconds')).toBe(1);
  });

  test('an upgrade with the same values does not change the Deployment or the CRD', async () => {
    const before = await api.get(deployments(NAMESPACE, RELEASE));
    const definition = await api.get(crds(CRDS[0]));
    await release.upgrade({ 'webhook.timeoutSeconds': 1, 'crds.standaloneClusterDeployment': false });
    expect((await api.get(deployments(NAMESPACE, RELEASE))).metadata.resourceVersion).toBe(
      before.metadata.resourceVersion,
    );
    expect((await api.get(crds(CRDS[0]))).metadata.generation).toBe(definition.metadata.generation);
  });

  test("while no operator Pod is running, deletions, Helm commands and policy writes in the operator's namespace still work", async () => {
    const fleet = await createNamespace(api, 'fleet');
    const values = { replicaCount: 0, 'webhook.timeoutSeconds': 1, 'webhook.failurePolicy': 'Fail' };
    await release.upgrade(values);
    expect(await readReplicas()).toBe(0);
    // In other namespaces, no new policy is admitted while the webhook is down.
    await eventually(async () => {
      const create = api.create(auditPolicies(fleet), policy('p'), { dryRun: true });
      await expect(create).rejects.toThrow(/failed calling webhook "policies\.auditpolicy\.dev"/);
    });
    const own = await api.create(auditPolicies(NAMESPACE), policy('own'));
    expect(own.metadata.uid).toBeDefined();
    await api.mergePatch(auditPolicies(NAMESPACE, 'own'), {
      spec: { policy: { rules: [{ level: 'None' }] } },
    });
    await api.delete(auditPolicies(NAMESPACE, 'own'));

    // A policy from before the webhook went down may be labelled and deleted, but not changed.
    await admitObject(fleet, policy('older'));
    const older = auditPolicies(fleet, 'older');
    const labelled = await api.mergePatch(older, {
      metadata: { labels: { team: 'a' }, finalizers: ['example.com/hold'] },
    });
    expect(labelled.metadata.labels).toEqual({ team: 'a' });
    const change = { spec: { policy: { rules: [{ level: 'None' }] } } };
    await expect(api.mergePatch(older, change)).rejects.toThrow(/failed calling webhook "policies/);
    await api.delete(older);
    expect((await api.get(older)).metadata.deletionTimestamp).toBeDefined();
    await api.mergePatch(older, { ...change, metadata: { finalizers: null } });
    expect(await api.find(older)).toBeUndefined();

    await release.upgrade({ ...values, 'manager.logLevel': 'debug' });
    await release.uninstall();
    expect(await api.find(webhookConfigurations(RELEASE))).toBeUndefined();
    await eventually(async () => {
      await api.create(auditPolicies(fleet), policy('after'), { dryRun: true });
    });
  });

  test('an uninstall keeps the CRDs and policies, and removes the webhooks and the Deployment', async () => {
    await release.install();
    await api.create(auditPolicies(NAMESPACE), policy('kept'));
    await release.uninstall();
    expect(await api.find(auditPolicies(NAMESPACE, 'kept'))).toBeDefined();
    for (const name of CRDS) expect(await api.find(crds(name))).toBeDefined();
    expect(await api.find(webhookConfigurations(RELEASE))).toBeUndefined();
    expect(await api.find(deployments(NAMESPACE, RELEASE))).toBeUndefined();
    // The retained objects are still annotated with their Helm release, so the next install adopts them.
    await release.install();
    expect(await api.find(auditPolicies(NAMESPACE, 'kept'))).toBeDefined();
    await release.uninstall();
  });

  test('the cert-manager and Prometheus operator objects are valid against their CRDs', async () => {
    await installCrdFiles(api, await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-chart.lock')));
    await release.install({
      'webhook.certManager.enabled': true,
      'metrics.serviceMonitor.enabled': true,
      'metrics.prometheusRule.enabled': true,
    });
    const text = await runHelm(['get', 'manifest', RELEASE, '-n', NAMESPACE], controlPlane.kubeconfig);
    for (const kind of ['Certificate', 'Issuer', 'ServiceMonitor', 'PrometheusRule']) {
      const made = findOnly(parseManifests(text), kind);
      // Helm does not request strict validation, so it would silently drop an unknown field.
      expect(await api.get(manifestPath(made))).toMatchObject({ spec: made.spec });
    }
    await release.uninstall();
  });

  test('Helm 3: a release can be installed and upgraded, and Helm 4 can then upgrade that release', async () => {
    const runHelm3 = (...args: string[]) =>
      runHelm([...args, RELEASE, CHART, '--no-hooks', '-n', NAMESPACE], controlPlane.kubeconfig, 'helm3');
    await runHelm3('install', '--create-namespace');
    expect(await readReplicas()).toBe(2);
    await runHelm3('upgrade', '--reset-then-reuse-values', '--set=replicaCount=3');
    expect(await readReplicas()).toBe(3);
    await release.upgrade();
    expect(await readReplicas()).toBe(2);
    await release.uninstall();
  });

  test('a release name of maximum length still produces valid object names', async () => {
    const name = 'a'.repeat(53);
    const long = createHelmRelease(controlPlane.kubeconfig, undefined, name, 'long-names');
    // The CRDs belong to the other Helm release.
    const values = {
      'crds.own': false,
      'metrics.grafanaDashboard.enabled': true,
      'watchNamespaces[0]': NAMESPACE,
    };
    await long.install(values);
    expect(await api.find(configMaps('long-names', `${'a'.repeat(52)}-dashboard`))).toBeDefined();
    await long.uninstall();
  });
});

/** Creates an object while the API server ignores a failing webhook, and waits until the webhook is required again. */
async function admitObject(namespace: string, object: object): Promise<void> {
  const setPolicy = (value: string): Promise<unknown> =>
    api.jsonPatch(webhookConfigurations(RELEASE), [
      { op: 'replace', path: '/webhooks/0/failurePolicy', value },
    ]);
  await setPolicy('Ignore');
  await eventually(() => api.create(auditPolicies(namespace), object));
  await setPolicy('Fail');
  await eventually(async () => {
    const create = api.create(auditPolicies(namespace), policy('other'), { dryRun: true });
    await expect(create).rejects.toThrow(/failed calling webhook/);
  });
}

describe('Pod Security "restricted"', () => {
  const namespace = 'restricted';
  beforeAll(async () => {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await api.create(namespaces(), {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: namespace, labels },
    });
  });

  test.each([
    ['Deployment', 'its own certificates', {}],
    ['Deployment', 'cert-manager', { 'webhook.certManager.enabled': true }],
    ['Job', 'the check after an install', {}],
  ])('the Pod of the %s is admitted with %s', async (kind, _, values) => {
    const workload = findOnly(await renderChart([...CHECKED, ...set(values)]), kind);
    const spec = asRecord(dig(workload, 'spec', 'template', 'spec'), formatId(workload));
    const pod = (changed: object): object => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'p', labels: dig(workload, 'spec', 'template', 'metadata', 'labels') },
      spec: { ...spec, ...changed },
    });
    const options = { dryRun: true, fieldValidation: 'Strict' } as const;
    await api.create(pods(namespace), pod({}), options);
    await expect(api.create(pods(namespace), pod({ securityContext: {} }), options)).rejects.toThrow(
      /violates PodSecurity "restricted/,
    );
    expect(spec).toMatchObject({
      containers: [{ securityContext: { readOnlyRootFilesystem: true } }],
      enableServiceLinks: false,
    });
  });
});
