// The annotation from `generate` to the printed way out, on a real API server. The steps build on each other.
import { runOn } from '../../support/cli.ts';
import { deploymentManifest } from '../../support/fleet.ts';
import { startInjectionServer, type InjectionServer } from '../../support/injection-server.ts';
import { clusterDeployments } from '../../support/kinds.ts';
import { KubeadmFleet } from '../../support/kubeadm-fleet.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { run } from '../../unit/cli/run.ts';

const ANNOTATION = 'auditpolicy.dev/canary-wave';

let server: InjectionServer;
let fleet: KubeadmFleet;
const kubectl = (args: string) =>
  runPrintedCommand(` kubectl -n fleet ${args}`, '', server.server.kubeconfig);
const diff = async (file: string) => (await fleet.run('diff', '-f', file)).out.replaceAll(/\s+/g, ' ');
async function generate(preset: string, edit = (text: string) => text): Promise<string> {
  const { out } = await run(['generate', preset, '--name', 'p', '--canary-wave', '-1']);
  return fleet.folder.write('policy.yaml', edit(out));
}

beforeAll(async () => {
  server = await startInjectionServer();
  fleet = await KubeadmFleet.start(server, 'fleet');
  await kubectl(`apply -f ${await generate('minimal')}`);
  for (const name of ['staging', 'prod-1', 'prod-2']) await fleet.createLabelled(name);
});
afterAll(async () => {
  await fleet.stop();
  await server.stop();
});

test('a first policy waits while no cluster is in the canary wave, and check says so', async () => {
  for (const name of ['prod-1', 'prod-2'])
    await fleet.scenario.fleet.createDeployment(name, { auditPolicy: 'p' });
  await fleet.scenario.waitFor('prod-1', 'False', 'ChangeQueued', 'has not passed');
  const { out } = await runOn(server.server.kubeconfig, ['check', '-A']);
  expect(out.replaceAll(/\s+/g, ' ')).toContain('every edit of policy "p" would stall');
});

test('production follows once staging has passed', async () => {
  await fleet.scenario.api.create(
    clusterDeployments('fleet'),
    deploymentManifest('staging', { auditPolicy: 'p' }, { 'auditpolicy.dev/wave': '-1' }),
  );
  await fleet.scenario.waitFor('staging', 'Unknown', 'RollingOut');
  expect(await fleet.readInjected('prod-1')).toBeUndefined();
  for (const name of ['staging', 'prod-1', 'prod-2']) await fleet.finishWhen(name, true);
  await fleet.scenario.waitFor('prod-2', 'True', 'Succeeded');
});

test('diff -f warns about an edit that removes or misspells the annotation', async () => {
  expect(await diff(await generate('minimal'))).not.toContain('Warning');
  const removed = await diff(
    await generate('minimal', (text) => text.replace(ANNOTATION, 'example.com/note')),
  );
  expect(removed).toContain(`this change removes annotation ${ANNOTATION}`);
  const misspelt = await diff(
    await generate('minimal', (text) => text.replace('canary-wave', 'canary_wave')),
  );
  expect(misspelt).toContain(`Did you mean annotation ${ANNOTATION}?`);
});

test('behind a paused staging cluster, the printed command tests on one cluster, and that releases the other', async () => {
  await kubectl('annotate clusterdeployment --all auditpolicy.dev/log=disposable');
  await kubectl('annotate clusterdeployment staging auditpolicy.dev/paused=true');
  const file = await generate('baseline');
  expect(await diff(file)).toMatch(
    /^Warning: fleet\/prod-1 and fleet\/prod-2 would not get .*staging \(Paused\)/,
  );
  await kubectl(`apply -f ${file}`);
  for (const name of ['prod-1', 'prod-2'])
    await fleet.scenario.waitFor(name, 'False', 'ChangeQueued', 'has not passed');
  await runPrintedCommand((await fleet.run('status')).out, 'change-now', server.server.kubeconfig);
  await fleet.scenario.waitFor('prod-1', 'Unknown', 'RollingOut');
  await fleet.scenario.waitFor('prod-2', 'False', 'ChangeQueued');
  await fleet.finishUpdate('prod-1');
  await fleet.scenario.waitFor('prod-2', 'Unknown', 'RollingOut');
});

test.each([
  [['minimal', '--canary-wave', '-1'], '--canary-wave needs --name'],
  [['minimal', '--name', 'p', '--canary-wave', 'staging'], 'Use a whole number'],
])('generate %j is a usage error', async (args, message) =>
  expect(await run(['generate', ...args])).toMatchObject({
    code: 2,
    err: expect.stringContaining(message) as unknown,
  }),
);
