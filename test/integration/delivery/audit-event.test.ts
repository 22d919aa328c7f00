import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import { configMaps, secrets } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { run } from '../../unit/cli/run.ts';

const cleanUps: (() => unknown)[] = [];
afterAll(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
});

test('an API server that reads the delivered ConfigMap records the requests that the policy selects', async () => {
  const s = await Scenario.start('audit-event');
  const folder = await mkdtemp(join(tmpdir(), 'audit-policy-event-'));
  cleanUps.push(
    () => s.stop(),
    () => rm(folder, { recursive: true }),
  );
  await s.fleet.createPolicy('secrets', [{ level: 'Metadata', resources: [{ resources: ['secrets'] }] }]);
  await s.deliver('shop', 'secrets');
  const auditPolicyFile = join(folder, 'policy.yaml');
  await writeFile(auditPolicyFile, String(dig(await s.waitForContent('shop', 'secrets'), 'data', 'policy')));

  const shop = await startControlPlane({ auditPolicyFile });
  const api = await apiFromKubeconfig(shop.kubeconfig);
  cleanUps.push(
    () => shop.stop(),
    () => api.close(),
  );
  await api.find(configMaps('default', 'password'));
  await api.find(secrets('default', 'password'));

  await eventually(async () => {
    const { out } = await run(['filter', shop.logs.audit, '--name', 'password', '-o', 'table']);
    expect(out).toMatch(/ 404 +get +secrets default\/password$/m);
    expect(out).not.toContain('configmaps');
  });
});
