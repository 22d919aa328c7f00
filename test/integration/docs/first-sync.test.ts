import { join } from 'node:path';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import {
  kustomizeBuild,
  NAMESPACE,
  findOnly,
  manifestPath,
  RELEASE,
  type Manifest,
} from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { policyManifest } from '../../support/fleet.ts';
import { serveChart, type ChartServer } from '../../support/flux-charts.ts';
import { startHelmController, type HelmController } from '../../support/flux-controller.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { asRecord, asString, dig } from '../../support/json.ts';
import {
  auditPolicies,
  configMaps,
  helmReleases,
  namespaces,
  webhookConfigurations,
} from '../../support/kinds.ts';
import { startOperator } from '../../support/operator.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { readSectionCommands, Reader } from '../../support/reader.ts';
import { runHelm } from '../../support/run-helm.ts';

/** Applies examples/gitops like kustomize-controller, in the worst order, to a cluster that has only Flux. */

let controlPlane: ControlPlane;
let api: Api;
let charts: ChartServer;
let controller: HelmController;

beforeAll(async () => {
  [charts, controlPlane] = await Promise.all([
    serveChart('charts/audit-policy-operator'),
    startControlPlane(),
  ]);
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  const [flux, sources] = await Promise.all([
    fetchUpstreamCrds(),
    fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-flux.lock')),
  ]);
  await installCrdFiles(api, [...flux, ...sources]);
  controller = await startHelmController(controlPlane);
  await api.create(namespaces(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'flux-system' } });
});

afterAll(async () => {
  api.close();
  await controller.stop();
  await Promise.all([controlPlane.stop(), charts.close()]);
});

const apply = (object: Manifest) =>
  api.apply(manifestPath(object), object, {
    fieldManager: 'kustomize-controller',
    force: true,
    fieldValidation: 'Strict',
  });

/** The operator's folder has one file, which is read directly to get the checkout's chart. */
const build = async (folder: string): Promise<Manifest[]> =>
  folder === 'operator'
    ? readDocuments('examples/gitops/operator/operator.yaml')
    : kustomizeBuild(`examples/gitops/${folder}`);

async function sync(folder: string): Promise<void> {
  for (const object of await build(folder)) await apply(object);
}

const readReadyCondition = async (policy: string): Promise<unknown> => {
  const conditions = dig(await api.get(auditPolicies('fleet', policy)), 'status', 'conditions');
  return Array.isArray(conditions) ? conditions.find((each) => dig(each, 'type') === 'Ready') : undefined;
};

test('the first sync of examples/gitops succeeds even if policies and clusters are applied before the CRDs', async () => {
  for (const object of await readDocuments(join(REPO_ROOT, 'examples/gitops/flux/sync.yaml')))
    await apply(object);
  await expect(sync('policies')).rejects.toThrow(/404|not find/);
  await expect(sync('clusters')).rejects.toThrow(/404|not find/);

  await sync('operator');
  await eventually(() => charts.fill(api, NAMESPACE, `${NAMESPACE}-${RELEASE}`));
  // Flux retries. By now the webhook is registered, but no Pod serves it.
  await eventually(() => api.get(webhookConfigurations(RELEASE)), { timeoutMs: 60_000 });
  // In a real cluster, a Service without Pods refuses connections immediately. Here the API server would wait for the webhook timeout.
  const patch = [0, 2].map((index) => ({
    op: 'replace',
    path: `/webhooks/${index}/timeoutSeconds`,
    value: 1,
  }));
  await api.jsonPatch(webhookConfigurations(RELEASE), patch);
  await eventually(() => sync('policies'), { timeoutMs: 60_000 });
  await apply({ ...policyManifest('invalid', []), metadata: { name: 'invalid', namespace: 'fleet' } });
  await sync('clusters');
  expect(await readReadyCondition('baseline')).toBeUndefined();

  const kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
  const operator = startOperator({ namespace: 'fleet', kubeconfig });
  try {
    await eventually(async () => {
      expect(await readReadyCondition('baseline')).toMatchObject({ status: 'True' });
      expect(await readReadyCondition('invalid')).toMatchObject({ status: 'False' });
      const values = dig(await api.get(helmReleases('fleet', 'edge-1')), 'spec', 'values');
      expect(values).toMatchObject({ audit: { policyRef: { name: 'edge-1-audit-policy' } } });
    });
    const { data } = await api.get(configMaps('fleet', 'edge-1-audit-policy'));
    expect(data?.policy).toContain('kind: Policy');
    // The next sync keeps the values that the operator has written.
    await sync('clusters');
    const values = dig(await api.get(helmReleases('fleet', 'edge-1')), 'spec', 'values');
    expect(values).toMatchObject({ audit: { policyRef: { name: 'edge-1-audit-policy' } } });
  } finally {
    await operator.stop();
  }
  const reader = await Reader.start(controlPlane.kubeconfig);
  const [sources = '', status = '', ...more] = readSectionCommands('docs/flux.md', 'Set up the repository');
  expect(more).toEqual([]);
  expect((await reader.run(sources)).out).toMatch(/^audit-policies /m);
  expect((await reader.run(status)).out).toMatch(
    /, revision [0-9a-f]{8}\n[^]*^edge-1 .* (In progress: updating|Done)$/m,
  );
  await reader.stop();
});

test('the charts accept the values of both HelmReleases', async () => {
  const all = await Promise.all(['operator', 'clusters'].map(build));
  for (const release of all.map((objects) => findOnly(objects, 'HelmRelease'))) {
    const chart = asString(dig(release, 'spec', 'chart', 'spec', 'chart'), 'chart');
    const values = Object.entries(asRecord(dig(release, 'spec', 'values'), 'values')).flatMap(
      ([name, value]) => ['--set-json', `${name}=${JSON.stringify(value)}`],
    );
    const flags = ['--kube-version', '1.36.0', ...values];
    expect(await runHelm(['template', 'example', join(REPO_ROOT, chart), ...flags])).toContain('kind: ');
  }
});
