import { readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { auditPolicies, clusterDeployments } from '../../support/kinds.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { Scenario } from '../../support/scenario.ts';
import { readShownCommands } from '../../support/shown-commands.ts';

const METADATA = 'da099788';
const REQUEST = '61d03756';

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('rollouts');
  await s.fleet.createPolicy('baseline', METADATA_RULES);
  for (const name of ['edge-1', 'edge-2', 'edge-4']) await s.deliver(name, 'baseline');
});
afterAll(() => s.stop());

const follow = (command: string) =>
  runPrintedCommand(`"${command.replace('-n fleet', `-n ${s.namespace}`)}"`, 'kubectl');

test('the annotations and commands in docs/rollouts.md behave as documented', async () => {
  const commands = readShownCommands('docs/rollouts.md').map(({ command }) => command);
  const [hold, lift, undo, changeNow, ...others] = commands.filter((command) =>
    /^kubectl (annotate|audit-policy (hold|resume|undo)) /.test(command),
  );
  expect(others).toEqual([]);

  const [, settings = ''] = /```yaml\n(.*?)```/s.exec(readFileSync('docs/rollouts.md', 'utf8')) ?? [];
  for (const document of parseAllDocuments(settings)) {
    const { kind, metadata } = document.toJS() as { kind: string; metadata: { name: string } };
    const path = kind === 'ClusterDeployment' ? clusterDeployments : auditPolicies;
    await s.api.mergePatch(path(s.namespace, metadata.name), { metadata });
  }
  await s.fleet.editPolicy('baseline', REQUEST_RULES);
  await s.waitFor('edge-1', 'True', 'Succeeded', REQUEST);
  await s.waitFor('edge-2', 'False', 'ChangeQueued', 'Wave 1 waits');
  await s.waitFor(
    'edge-4',
    'False',
    'ChangeQueued',
    'Wave 2 waits until all lower waves have run this policy for 30 min',
  );

  await follow(hold!);
  await s.waitFor('edge-2', 'False', 'ChangeHeld');
  await s.waitFor('edge-4', 'False', 'ChangeHeld');

  await follow(changeNow!);
  await s.waitFor('edge-4', 'True', 'Succeeded', REQUEST);
  expect(await s.hash('edge-2')).toBe(METADATA);

  await follow(lift!);
  await s.waitFor('edge-2', 'False', 'ChangeQueued');

  await follow(`${undo!} --to ${METADATA}`);
  await s.waitFor('edge-1', 'True', 'Succeeded', METADATA);
});
