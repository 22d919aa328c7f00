import { readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';
import { sharedKubeconfig } from '../../support/api.ts';
import { kustomizeBuild } from '../../support/chart.ts';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, policyManifest, REQUEST_RULES } from '../../support/fleet.ts';
import { auditPolicies, clusterDeployments, roleBindings } from '../../support/kinds.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import * as steps from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { readShownCommands, readShownOutput, toOutputPattern } from '../../support/shown-commands.ts';

/** Follows the rollout guide on the fleet that it describes. The tests run in order. */
const PAGE = 'docs/rollouts.md';
const READER = 'reader';
const { METADATA, REQUEST } = steps;
const [WAVES = '', WINDOW = ''] = [...readFileSync(PAGE, 'utf8').matchAll(/```yaml\n(.*?)```/gs)].map(
  ([, block]) => block,
);

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.startWithoutFlux('rollouts', { settings: { pollIntervalMs: 200 } });
  await s.fleet.createPolicy('baseline', METADATA_RULES);
  for (const name of ['staging', 'edge-1', 'edge-4']) await steps.install(s, name, { policy: 'baseline' });
  // The window must be closed, even if the test runs on a Saturday night.
  const window = [0, 6].includes(new Date().getUTCDay()) ? WINDOW.replace('Sat', 'Wed') : WINDOW;
  for (const document of parseAllDocuments(`${WAVES}---\n${window}`)) {
    const { kind, metadata } = document.toJS() as { kind: string; metadata: { name: string } };
    const path = kind === 'ClusterDeployment' ? clusterDeployments : auditPolicies;
    await s.api.mergePatch(path(s.namespace, metadata.name), { metadata });
  }
  // Other tests halt the same revision in their namespaces, which this user cannot see.
  await s.api.create(roleBindings(s.namespace), {
    metadata: { name: READER },
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'User', name: READER }],
  });
  await s.settledWrites();
});
afterAll(() => s.stop());

const follow = (command: string) =>
  runPrintedCommand(`"${command.replace('-n fleet', `-n ${s.namespace}`)}"`, 'kubectl');

const withoutTimes = (text: string) =>
  text.replaceAll(/[\d-]{10} [\d:]{5} UTC/g, 'TIME').replaceAll(/ +(AGE|(\d+[ms])+) +/g, ' AGE ');

function expectShownOutput(page: string, command: string, stdin = ''): Promise<void> {
  const shown = toOutputPattern(withoutTimes(readShownOutput(page, `kubectl audit-policy ${command}`)));
  const args = command.replace('fleet', s.namespace).replace('policy.yaml', '-').split(' ');
  return eventually(
    async () => {
      const { out } = await runOn(sharedKubeconfig(), [...args, '--as', READER], { stdin });
      expect(withoutTimes(out.replaceAll(s.namespace, 'fleet'))).toMatch(shown);
    },
    { intervalMs: 200 },
  );
}

test('diff -f and status print what the guides show', async () => {
  const edit = policyManifest('baseline', REQUEST_RULES, { 'auditpolicy.dev/soak': '30m' });
  await expectShownOutput(PAGE, 'diff -f policy.yaml -n fleet', JSON.stringify(edit));

  await s.fleet.editPolicy('baseline', REQUEST_RULES);
  await s.waitForHash('staging', REQUEST);
  await steps.apply(s, 'staging', REQUEST);
  await steps.getControlPlanes(s).step('staging', { steps: 2 });
  await expectShownOutput(PAGE, 'status -n fleet');

  await steps.getControlPlanes(s).step('staging');
  await s.waitFor('staging', 'True', 'Succeeded', REQUEST);
  await expectShownOutput('docs/runbooks/troubleshooting.md', 'status -n fleet edge-1');
});

test('the commands that steer a rollout behave as documented', async () => {
  const [approve, hold, resume, undo, changeNow, cleanUp, ...others] = readShownCommands(PAGE)
    .map(({ command }) => command)
    .filter((command) =>
      /^kubectl (annotate .*-n fleet|audit-policy (approve|hold|resume|undo)) /.test(command),
    );
  expect(others).toEqual([]);
  const readAnnotations = async (name: string) => (await s.fleet.deployment(name)).metadata.annotations;

  await follow(approve!);
  expect(await readAnnotations('edge-1')).toHaveProperty(['auditpolicy.dev/approved'], REQUEST);

  await steps.getControlPlanes(s).takeDown('edge-4');
  await s.waitFor('edge-4', 'False', 'ControlPlaneUnwell');
  await follow(hold!);
  await s.waitFor('edge-1', 'False', 'ChangeHeld');
  await s.waitFor('edge-4', 'False', 'ChangeHeld');

  await follow(changeNow!);
  await s.waitForHash('edge-4', REQUEST);
  expect(await s.hash('edge-1')).toBe(METADATA);
  await follow(cleanUp!);
  expect(await readAnnotations('edge-4')).not.toHaveProperty(['auditpolicy.dev/change-now']);

  await follow(resume!);
  await s.waitFor('edge-1', 'False', 'ChangeQueued');

  await follow(undo!);
  await steps.rollOut(s, 'staging', METADATA);
});

test('the linked example copies one policy into each namespace', async () => {
  const copies = await kustomizeBuild('examples/many-namespaces');
  expect(copies).toMatchObject(
    ['team-a', 'team-b'].map((namespace) => ({
      metadata: { name: 'baseline', namespace },
      spec: copies[0]?.spec,
    })),
  );
});
