import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { parseTable, runOn } from '../../support/cli.ts';
import { ControlPlanes } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { asArray, dig } from '../../support/json.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { auditPolicies, clusterDeployments } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

/** Two clusters whose policy is delivered but not rolled out yet. The operator can observe the nodes of only one cluster. */
let s: Scenario;
const HASH = 'da099788';
const KIND = 'K0sControlPlane';
const K0S_CRD = 'test/crds/control-planes/controlplane.cluster.x-k8s.io_k0scontrolplanes.yaml';

beforeAll(async () => {
  s = await Scenario.startWithoutFlux('words', { countIntervalMs: 200, settings: { pollIntervalMs: 300 } });
  await installCrdFiles(s.api, [join(REPO_ROOT, K0S_CRD)]);
  const planes = new ControlPlanes(s.api, s.namespace);
  await s.fleet.createPolicy('p');
  await s.api.mergePatch(auditPolicies(s.namespace, 'p'), {
    metadata: { annotations: { 'auditpolicy.dev/propagation': 'Immediate' } },
  });
  for (const name of ['seen', 'unseen']) {
    await s.fleet.createRelease(name);
    await s.flux.settle(s.namespace, name);
  }
  await planes.create('seen', KIND);
  for (const name of ['seen', 'unseen']) {
    await s.fleet.createDeployment(name, { auditPolicy: 'p' });
    await s.waitForHash(name, HASH);
    await s.flux.begin(s.namespace, name);
  }
  await planes.setRolledOut('seen', KIND, false);
  await planes.render('seen', KIND, HASH);
  await s.waitFor('seen', 'Unknown', 'RollingOut', 'is delivered.');
  await s.waitFor('unseen', 'True', 'Succeeded', 'is delivered by ConfigMap');
});
afterAll(() => s.stop());

/** Returns a column of `kubectl get`, as the API server prints it. */
async function kubectlGet(path: string, column: string): Promise<unknown[]> {
  const headers = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };
  const { body } = await s.api.raw('GET', path, { headers });
  const names = asArray(dig(body, 'columnDefinitions'), 'columns').map((each) => dig(each, 'name'));
  return asArray(dig(body, 'rows'), 'rows').map((row) => dig(row, 'cells', names.indexOf(column)));
}

async function readPluginColumn(args: readonly string[], column: string): Promise<(string | undefined)[]> {
  const { out } = await runOn(sharedKubeconfig(), [...args, '-n', s.namespace]);
  return parseTable(out).map((row) => row[column]);
}

test('kubectl and the plugin report the same readiness', async () => {
  const ready = ['Unknown', 'True'];
  expect(await kubectlGet(clusterDeployments(s.namespace), 'Audit Ready')).toEqual(ready);
  expect(await readPluginColumn(['get', 'clusters'], 'READY')).toEqual(ready);
  await eventually(async () => expect(await kubectlGet(auditPolicies(s.namespace), 'In Place')).toEqual([1]));
  expect(await readPluginColumn(['get', 'policies'], 'IN PLACE')).toEqual(['1']);
});

test('delivery and rollout are shown in separate columns', async () => {
  expect(await readPluginColumn(['status', '-o', 'wide'], 'DELIVERED')).toEqual(['yes', 'yes']);
  expect(await readPluginColumn(['status', '-o', 'wide'], 'ROLLED OUT')).toEqual(['no', 'no']);
  expect(await readPluginColumn(['get', 'clusters'], 'STATE')).toEqual(['RollingOut', 'RollingOut']);
});
