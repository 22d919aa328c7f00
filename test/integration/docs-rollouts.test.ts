import { parseKubectl, splitShellWords } from '../../src/analysis/request-parsing/kubectl-line.ts';
import { METADATA_RULES, REQUEST_RULES } from '../support/fleet.ts';
import { auditPolicies, clusterDeployments } from '../support/kinds.ts';
import { Scenario } from '../support/scenario.ts';
import { readShownCommands } from '../support/shown-commands.ts';

const METADATA = 'da099788';
const REQUEST = '61d03756';
/** The stage of each cluster in the guide. */
const STAGES = { 'edge-1': 'testing', 'edge-2': 'staging', 'edge-4': 'production' };

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('rollouts');
  await s.fleet.createPolicy('baseline', METADATA_RULES);
  for (const [name, stage] of Object.entries(STAGES)) {
    await s.deliver(name, 'baseline');
    await s.api.mergePatch(clusterDeployments(s.namespace, name), { metadata: { labels: { stage } } });
  }
});
afterAll(() => s.stop());

/** Performs the equivalent of the given `kubectl annotate` command. */
async function annotate(command: string): Promise<void> {
  const { args, flags } = parseKubectl(splitShellWords(command));
  const [kind = '', ...words] = args;
  const pathsByKind = { clusterauditpolicy: auditPolicies, clusterdeployment: clusterDeployments }[
    kind.replace(/s$/, '')
  ]!;
  const [key = '', value] = words.pop()!.split('=');
  const [labelSelector] = flags.get('selector') ?? [];
  const selected = labelSelector && (await s.api.list(pathsByKind(s.namespace), { labelSelector }));
  const names = selected ? selected.map(({ metadata }) => metadata.name) : words;
  expect(names).toHaveLength(1);
  for (const name of names)
    await s.api.mergePatch(pathsByKind(s.namespace, name), { metadata: { annotations: { [key]: value } } });
}

test('the annotations in docs/rollouts.md behave as documented', async () => {
  const commands = readShownCommands('docs/rollouts.md').map(({ command }) => command);
  const [staging, production, soak, hold, changeNow, ...others] = commands.filter((command) =>
    command.startsWith('kubectl annotate '),
  );
  expect(others).toEqual([]);

  for (const command of [staging, production, soak]) await annotate(command!);
  await s.fleet.editPolicy('baseline', REQUEST_RULES);
  await s.waitFor('edge-1', 'True', 'Succeeded', REQUEST);
  await s.waitFor('edge-2', 'False', 'ChangeQueued', 'Wave 1 waits');
  await s.waitFor(
    'edge-4',
    'False',
    'ChangeQueued',
    'Wave 2 waits until all lower waves have run this policy for 30 min',
  );

  await annotate(hold!);
  await s.waitFor('edge-2', 'False', 'ChangeHeld');
  await s.waitFor('edge-4', 'False', 'ChangeHeld');

  await annotate(changeNow!);
  await s.waitFor('edge-4', 'True', 'Succeeded', REQUEST);
  expect(await s.hash('edge-2')).toBe(METADATA);
});
