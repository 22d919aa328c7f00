// The operator runs as in a Pod, against a real API server whose CA is signed by a company's root.
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { type Authority, createAuthority } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet, METADATA_RULES } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { configMaps } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { buildProgram, Program } from '../../support/operator-process.ts';
import { simulatePod } from '../../support/pod.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const root = createAuthority('company');
const intermediate = root.createIntermediate('kubernetes');
const folder = new TestFolder();
const program = buildProgram();
let controlPlane: ControlPlane;
let api: Api;
let operator: Program;

beforeAll(async () => {
  controlPlane = await startControlPlane({ authority: { ...intermediate, ca: intermediate.ca + root.ca } });
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api);
});
afterEach(() => operator.kill());
afterAll(async () => {
  api.close();
  await controlPlane.stop();
  program.remove();
  folder.remove();
});

/** Creates a cluster, and starts an operator that trusts this CA. Returns the path of the cluster's ConfigMap. */
async function startDelivery({ ca }: Authority): Promise<string> {
  const namespace = await createNamespace(api, 'ca');
  const objects = fleet(api, namespace);
  await objects.createPolicy('metadata', METADATA_RULES);
  await objects.createRelease('edge', {});
  await objects.createDeployment('edge', { auditPolicy: 'metadata' });
  const env = simulatePod(folder, { server: controlPlane.url, ca, token: controlPlane.token });
  operator = new Program(program, ['manager', '--watch-namespace', namespace], env);
  return configMaps(namespace, 'edge-audit-policy');
}

test('the operator delivers a policy if it trusts only the intermediate CA', async () => {
  const configMap = await startDelivery(intermediate);
  await eventually(async () => expect((await api.get(configMap)).data?.policy).toContain('Metadata'));
});

test('the operator rejects the API server if it trusts a sibling CA with the same name', async () => {
  const configMap = await startDelivery(root.createIntermediate('kubernetes'));
  await eventually(() => expect(operator.out).toMatch(/not reachable \([^)]*certificate/));
  expect(await api.find(configMap)).toBeUndefined();
});
