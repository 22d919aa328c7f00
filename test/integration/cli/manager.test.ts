import { sharedApi, sharedKubeconfig, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet } from '../../support/fleet.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { dig } from '../../support/json.ts';
import { createNamespace } from '../../support/namespace.ts';
import { buildProgram, Program, type BuiltProgram } from '../../support/operator-process.ts';

let api: Api;
let program: BuiltProgram;
let manager: Program;

beforeAll(async () => {
  api = await sharedApi();
  program = buildProgram();
});
afterEach(() => manager.kill());
afterAll(() => {
  api.close();
  program.remove();
});

/** Creates an installed cluster that waits for its first policy. Flux applies nothing more, so no canary finishes. */
async function createTenant() {
  const objects = fleet(api, await createNamespace(api, 'cli-manager'));
  await objects.createPolicy('p');
  await objects.createRelease('c');
  await createFluxStandIn(api).settle(objects.namespace, 'c');
  await objects.createDeployment('c', { auditPolicy: 'p' });
  return objects;
}

test.each([
  ['--rollout-scope=fleet', ['ChangeQueued', 'Succeeded']],
  ['--rollout-scope=namespace', ['Succeeded', 'Succeeded']],
  ['--max-concurrent-changes=0', ['ChangeQueued', 'Succeeded']],
  ['--canary=false', ['Succeeded', 'Succeeded']],
])('with manager %s, the clusters in two namespaces report the reasons %j', async (option, reasons) => {
  const tenants = await Promise.all([createTenant(), createTenant()]);
  const namespaces = tenants.map(({ namespace }) => `--watch-namespace=${namespace}`);
  const env = { AUDIT_POLICY_KUBECONFIG: sharedKubeconfig() };
  manager = new Program(program, ['manager', option, ...namespaces], env);
  await eventually(async () => {
    const clusters = await Promise.all(tenants.map((each) => each.deployment('c')));
    expect(clusters.map((each) => dig(each, 'status', 'conditions', 0, 'reason')).sort()).toEqual(reasons);
  });
});
