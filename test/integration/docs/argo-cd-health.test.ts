import { LuaFactory } from 'wasmoon';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { asString, dig } from '../../support/json.ts';
import { auditPolicies } from '../../support/kinds.ts';
import { readDocuments } from '../../support/read-documents.ts';
import * as steps from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

const POLL = { pollIntervalMs: 200 };

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.startWithoutFlux('argo', { countIntervalMs: 200, settings: POLL });
});
afterAll(() => s.stop());

/** Runs the health check of examples/argo-cd in a Lua interpreter. */
async function assessHealth(policy: unknown): Promise<string> {
  const [configMap] = await readDocuments('examples/argo-cd/argocd-cm.yaml');
  const script = dig(
    configMap,
    'data',
    'resource.customizations.health.k0rdent.mirantis.com_ClusterAuditPolicy',
  );
  const lua = await new LuaFactory().createEngine({ enableProxy: false });
  lua.global.set('obj', policy);
  const { message, status } = lua.doStringSync(asString(script, 'script')) as {
    message: string;
    status: string;
  };
  lua.global.close();
  return `${status}: ${message}`;
}

test("Argo CD's health check waits for acceptance, passes a hold, and is Degraded for a halted or invalid policy", async () => {
  const path = auditPolicies(s.namespace, 'p');
  const waitForHealth = (health: RegExp) =>
    eventually(async () => expect(await assessHealth(await s.api.get(path))).toMatch(health));
  const setPropagation = (value: string | null) =>
    s.api.mergePatch(path, { metadata: { annotations: { 'auditpolicy.dev/propagation': value } } });

  expect(await assessHealth(await s.fleet.createPolicy('p'))).toMatch(/^Progressing/);
  // A renamed policy has no clusters until the sync continues.
  await waitForHealth(/^Healthy: No cluster/);
  await steps.install(s, 'c');
  await waitForHealth(/^Healthy: In place/);

  await setPropagation('Hold');
  expect(await assessHealth(await s.fleet.editPolicy('p', REQUEST_RULES))).toMatch(/^Progressing/);
  await s.waitFor('c', 'False', 'ChangeHeld');
  await waitForHealth(/^Healthy/);

  await setPropagation(null);
  await s.waitForHash('c', steps.REQUEST);
  await steps.apply(s, 'c', steps.REQUEST);
  await steps.getControlPlanes(s).step('c', { isBad: (hash) => hash === steps.REQUEST });
  await s.restartOperator({ settings: { ...POLL, rollDeadlineMs: 300 } });
  await waitForHealth(/^Degraded: Halted: broke c/);

  await s.fleet.editPolicy('p', METADATA_RULES);
  await waitForHealth(/^Healthy/);
  await s.fleet.editPolicy('p', []);
  await waitForHealth(/^Degraded/);
});
