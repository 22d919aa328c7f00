import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet } from '../../support/fleet.ts';
import { createHelmRelease } from '../../support/helm-release.ts';
import { auditPolicies } from '../../support/kinds.ts';
import { runHelm } from '../../support/run-helm.ts';

test('with KCM 1.9, the chart notes and the check command recommend --take-ownership, which allows KCM to be upgraded', async () => {
  const chart = await mkdtemp(join(tmpdir(), 'audit-policy-kcm-chart-'));
  const controlPlane = await startControlPlane();
  const { kubeconfig } = controlPlane;
  const api = await apiFromKubeconfig(kubeconfig);
  const addCrds = (set: string) =>
    cp(join(REPO_ROOT, 'test/crds', set), join(chart, 'templates'), { recursive: true });
  const check = async () => (await runOn(kubeconfig, ['check'])).out;
  const advice = /"helm upgrade" of KCM.*Add --take-ownership|Add --take-ownership to "helm upgrade" of KCM/;
  try {
    await writeFile(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: kcm\nversion: 1.9.0\n');
    await addCrds('kcm-any');
    await addCrds('kcm-1.9');
    const kcm = createHelmRelease(kubeconfig, chart, 'kcm', 'kcm-system');
    await kcm.install();
    expect(await check()).not.toMatch(advice);

    expect(await createHelmRelease(kubeconfig).install({ 'webhook.enabled': false })).toMatch(advice);
    await eventually(() => fleet(api, 'default').createPolicy('older'));
    expect(await check()).toMatch(advice);

    await addCrds('kcm');
    await expect(kcm.upgrade()).rejects.toThrow('invalid ownership metadata');
    await runHelm(['upgrade', 'kcm', chart, '--namespace', 'kcm-system', '--take-ownership'], kubeconfig);
    const after = await check();
    expect(after).not.toMatch(advice);
    expect(after).toContain("KCM's schema, which drops misspelt fields, Helm release kcm-system/kcm");
    expect(await api.find(auditPolicies('default', 'older'))).toBeDefined();
  } finally {
    api.close();
    await controlPlane.stop();
    await rm(chart, { recursive: true });
  }
});
