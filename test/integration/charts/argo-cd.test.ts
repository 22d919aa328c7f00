import { startControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, sharedApi } from '../../support/api.ts';
import { findOnly, formatId, manifestPath, renderChart, set } from '../../support/chart.ts';
import { runOn } from '../../support/cli.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';

/** Argo CD renders a chart without `lookup`, but passes the served kinds. The long test `argo-cd` runs the real program. */

test.each([
  ['auto', ['Management', 'ClusterAuditPolicy'], false],
  ['auto', ['Management'], true],
  ['auto', ['ClusterAuditPolicy'], true],
  ['always', ['Management', 'ClusterAuditPolicy'], true],
])(
  'with crds.k0rdent=%s and the kinds %j, the policy CRD is rendered: %s',
  async (value, kinds, isRendered) => {
    const served = kinds.map((kind) => `--api-versions=k0rdent.mirantis.com/v1beta1/${kind}`);
    const ids = (await renderChart([...served, ...set({ 'crds.k0rdent': value })])).map(formatId);
    expect(ids.includes('CustomResourceDefinition clusterauditpolicies.k0rdent.mirantis.com')).toBe(
      isRendered,
    );
  },
);

test('the admission policy that outlives the release is exempt from pruning', async () => {
  const chart = await renderChart(set({ 'kcmRollouts.enabled': true }));
  for (const kind of ['MutatingAdmissionPolicy', 'MutatingAdmissionPolicyBinding'])
    expect(dig(findOnly(chart, kind), 'metadata', 'annotations', 'argocd.argoproj.io/sync-options')).toBe(
      'Prune=false',
    );
});

test('the API server adds no default to a mutating admission policy, which Argo CD would take for drift', async () => {
  const api = await sharedApi();
  const chart = await renderChart(set({ 'kcmRollouts.enabled': true, defaultPolicy: 'baseline' }));
  const policies = chart.filter(({ kind }) => kind === 'MutatingAdmissionPolicy');
  expect(policies).toHaveLength(2);
  for (const policy of policies) {
    const stored = await api.apply(manifestPath(policy), policy, { fieldManager: 'argo', dryRun: true });
    expect(stored.spec).toEqual(policy.spec);
  }
});

test("the check command fails after our policy CRD has replaced KCM's", async () => {
  const controlPlane = await startControlPlane();
  const api = await apiFromKubeconfig(controlPlane.kubeconfig);
  const check = async () => (await runOn(controlPlane.kubeconfig, ['check'])).out;
  try {
    await installCrds(api, 'kcm');
    expect(await check()).not.toContain('has replaced');
    await installCrdFiles(api, ['config/crd/k0rdent.mirantis.com_clusterauditpolicies.yaml']);
    expect(await check()).toMatch(/^✗ .* has replaced KCM's/m);
  } finally {
    api.close();
    await controlPlane.stop();
  }
});
