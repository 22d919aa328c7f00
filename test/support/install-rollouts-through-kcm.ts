import assert from 'node:assert/strict';
import type { Api } from './api.ts';
import { manifestPath, renderChart, set } from './chart.ts';
import { eventually } from './eventually.ts';
import { deploymentManifest } from './fleet.ts';
import { clusterDeployments } from './kinds.ts';

/** Adds the chart's roles and admission policies for `kcmRollouts.enabled` to config/rbac, and waits until the mutating policy works. */
export async function installKcmRollouts(api: Api): Promise<void> {
  const templates = ['rbac', 'kcm-rollouts', 'keep-policy'].map(
    (name) => `--show-only=templates/${name}.yaml`,
  );
  const args = [
    ...set({ 'kcmRollouts.enabled': true }),
    '--api-versions=k0rdent.mirantis.com/v1beta1/Management',
    ...templates,
  ];
  for (const object of await renderChart(args))
    await api.apply(manifestPath(object), object, { fieldManager: 'helm', force: true });
  const probe = deploymentManifest('probe', {}, { 'auditpolicy.dev/policy': 'p' });
  await eventually(async () => {
    const { spec } = await api.create(clusterDeployments('default'), probe, { dryRun: true });
    assert.equal(spec?.auditPolicy, 'p');
  });
}
