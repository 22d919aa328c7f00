// The forecast and the check, on a real API server. The steps build on each other.
import { parseOutput, runOn } from '../../support/cli.ts';
import { deploymentManifest, METADATA_RULES, policyManifest, POD_BODY_RULES } from '../../support/fleet.ts';
import { startInjectionServer, type InjectionServer } from '../../support/injection-server.ts';
import { clusterDeployments, namespaces } from '../../support/kinds.ts';
import { KubeadmFleet } from '../../support/kubeadm-fleet.ts';

const STAGING = deploymentManifest('staging', { auditPolicy: 'p' }, { 'auditpolicy.dev/wave': '-1' });
const EDIT = policyManifest('p', POD_BODY_RULES);

let server: InjectionServer;
let fleet: KubeadmFleet;
const diff = async (...objects: object[]) =>
  (await fleet.run('diff', '-f', fleet.writeObjects(EDIT, ...objects))).out.replaceAll(/\s+/g, ' ');
async function listWarnings(): Promise<string[]> {
  const { findings } = parseOutput(await runOn(server.server.kubeconfig, ['check', '-A', '-o', 'json']));
  return (findings as { check: string; message: string }[]).flatMap(({ check, message }) =>
    check === 'waves' ? message : [],
  );
}

beforeAll(async () => {
  server = await startInjectionServer();
  fleet = await KubeadmFleet.start(server, 'fleet');
  await fleet.scenario.fleet.createPolicy('p', METADATA_RULES);
  await fleet.createLabelled('prod');
  await fleet.scenario.fleet.createDeployment('prod', { auditPolicy: 'p' });
  await fleet.finishWhen('prod', true);
  await fleet.scenario.waitFor('prod', 'True', 'Succeeded');
});
afterAll(async () => {
  await fleet.stop();
  await server.stop();
});

test('neither one wave nor a healthy first wave gets a warning', async () => {
  expect(await listWarnings()).toEqual([]);
  await fleet.createLabelled('dev');
  expect(
    await diff(STAGING, deploymentManifest('dev', { auditPolicy: 'p' }, { 'auditpolicy.dev/wave': '-1' })),
  ).not.toContain('Warning');
});

test('diff and check warn if the policy of an earlier wave is missing in another namespace', async () => {
  await server.admin.create(namespaces(), { metadata: { name: 'stage' } });
  await server.admin.create(clusterDeployments('stage'), STAGING);
  const warning =
    'Later waves do not wait for stage/staging, because ClusterAuditPolicy "p" is missing in namespace "stage".';
  expect(await diff()).toMatch(new RegExp(`^Warning: ${warning}`));
  expect(await listWarnings()).toEqual([expect.stringContaining(warning)]);
  await server.admin.delete(clusterDeployments('stage', 'staging'));
});

test('diff says first that production would stall, and check names the annotation', async () => {
  expect(await diff(STAGING)).toMatch(
    /^Warning: fleet\/prod would not get revision \w+, .* fleet\/staging \(HelmReleaseNotFound\)/,
  );
  await server.admin.create(clusterDeployments('fleet'), STAGING);
  expect(await listWarnings()).toEqual([expect.stringContaining('auditpolicy.dev/canary-wave')]);
});
