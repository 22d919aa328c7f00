import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { systemClock } from '../../../src/framework/runtime/clock.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { ControlPlanes } from '../../support/control-planes.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { parseOutput, parseTable, runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { DISPOSABLE_LOG, METADATA_RULES, policyManifest, REQUEST_RULES } from '../../support/fleet.ts';
import { auditPolicies, clusterDeployments, coreEvents } from '../../support/kinds.ts';
import { createNamespace, createServiceAccount, createKubeconfig } from '../../support/namespace.ts';
import { hold, waitForRecord } from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { readShownCommands, readShownOutput, toOutputPattern } from '../../support/shown-commands.ts';

/** A fleet in the middle of a rollout that has broken a cluster. The status is rendered for a 100-column terminal. */
/** The edited policy records every request body. */
const LEAK_WARNING: unknown = expect.stringMatching(
  /^warning: ClusterAuditPolicy \S+: rule 1 writes the content\n( {2}.*\n)+$/,
);

let s: Scenario;
let planes: ControlPlanes;
const METADATA = 'da099788';
const REQUEST = '61d03756';
const KIND = 'K0sControlPlane';
const WAVES: Readonly<Record<string, number>> = {
  'edge-1': 0,
  'edge-2': 0,
  'edge-3': 0,
  'edge-4': 1,
  'edge-5': 1,
};

async function createCluster(name: string, spec: object = {}, nodes = 3): Promise<void> {
  await s.fleet.createRelease(name);
  await s.waitUntilSettled(name);
  await planes.create(name, KIND, nodes);
  await s.fleet.createDeployment(name, { ...spec });
}

async function rollOut(name: string, hash: string, isWhole = true): Promise<void> {
  await s.waitForHash(name, hash);
  await planes.render(name, KIND, hash);
  await (isWhole ? planes.setRolledOut(name, KIND, true) : planes.step(name, { steps: 2 }));
  await s.flux.settle(s.namespace, name);
}

async function rollOutRemoval(name: string): Promise<void> {
  await eventually(async () => expect(await s.hash(name)).toBeUndefined());
  await planes.render(name, KIND, undefined);
  await planes.setRolledOut(name, KIND, true);
  await eventually(async () => expect((await status(name)).code).toBe(0), { intervalMs: 200 });
}

beforeAll(async () => {
  let skippedMs = 0;
  const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + skippedMs };
  s = await Scenario.start('status', { clock, settings: { pollIntervalMs: 300 } });
  planes = new ControlPlanes(s.api, s.namespace);
  await s.api.create(auditPolicies(s.namespace), policyManifest('baseline', METADATA_RULES, DISPOSABLE_LOG));
  await Promise.all(
    [...Object.keys(WAVES), 'cleared'].map(async (name) => {
      await createCluster(name, { auditPolicy: 'baseline' });
      await rollOut(name, METADATA);
      await s.waitFor(name, 'True', 'Succeeded', 'The control plane reads it');
      await s.api.mergePatch(clusterDeployments(s.namespace, name), {
        metadata: { annotations: { 'auditpolicy.dev/wave': String(WAVES[name] ?? 0) } },
      });
    }),
  );
  await Promise.all([
    createCluster('deaf', { auditPolicy: 'baseline' }),
    createCluster('single', { auditPolicy: 'baseline' }, 1),
    createCluster('typo', { auditpolicy: 'baseline' }),
    createCluster('unnamed'),
    s.fleet.createDeployment('waiting', { auditPolicy: 'baseline' }),
    s.fleet.createRelease('legacy').then(() => planes.create('legacy', KIND)),
    s.fleet.setReference('cleared', null),
  ]);
  await s.waitFor('deaf', 'False', 'NotConsumed');
  await rollOutRemoval('cleared');
  await s.waitUntilSettled('cleared');
  await s.pauseFlux();
  // This cluster gets the edit first. Its success lets the others follow.
  await s.api.mergePatch(clusterDeployments(s.namespace, 'edge-1'), {
    metadata: { annotations: { 'auditpolicy.dev/change-now': REQUEST } },
  });
  // Without the hold, another cluster might become the canary meanwhile.
  await hold(s, 'baseline');
  await s.fleet.editPolicy('baseline', REQUEST_RULES);
  await rollOut('edge-1', REQUEST);
  await waitForRecord(s, 'edge-1', 'done', REQUEST);
  await runOn(sharedKubeconfig(), ['resume', '-n', s.namespace, 'baseline']);
  await rollOut('edge-2', REQUEST, false);
  await s.waitForHash('edge-3', REQUEST);
  await planes.render('edge-3', KIND, REQUEST);
  await planes.step('edge-3', { steps: 2, isBad: (hash) => hash === REQUEST });
  await planes.takeDown('edge-3');
  await s.waitFor('edge-3', 'Unknown', 'RollingOut', 'API server has not answered');
  skippedMs += 5 * 60_000;
  await s.waitFor('edge-1', 'True', 'Succeeded', `revision ${REQUEST}`);
  await s.waitFor('edge-2', 'Unknown', 'RollingOut', 'The provider has been waiting for Machine');
  await s.waitFor('edge-3', 'False', 'RolloutFailed');
  for (const name of ['deaf', 'edge-4', 'edge-5']) await s.waitFor(name, 'False', 'ChangeHalted');
});

afterAll(() => s.stop());

const withoutAges = (text: string) =>
  text.replaceAll(/(?<= )\d+[smd] +/g, 'now  ').replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d/g, '2026-01-01 00:00');
/** The messages come from the conditions, whose wording other tests check. */
const withoutMessages = (text: string) =>
  text.replaceAll(/(?<=\([A-Z]\w+\): ).*(?:\n {9}(?!single: |\S+ \([A-Z]\w+\): ).*)*/g, '…');
const status = (...args: string[]) => runOn(sharedKubeconfig(), ['status', '-n', s.namespace, ...args]);

test('status for the whole fleet shows the rollout progress and every cluster, and prints each message only once', async () => {
  const { code, out, err } = await status();
  expect({ code, err }).toEqual({ code: 1, err: LEAK_WARNING });
  expect(withoutMessages(withoutAges(out)).replaceAll(s.namespace, 'fleet')).toBe(WHOLE);
  const clusters = parseOutput(await status('waiting', 'typo', 'cleared', 'legacy', '-o', 'json'))
    .clusters as { message: string }[];
  const ofBroken = [
    'its API server has not answered',
    'waiting for Machine "edge-3-',
    'Revert ',
    'gets the fix first',
  ];
  // A command loses its quotes, and gets a line of its own.
  const toWords = (text: string) => text.replaceAll(/[\s".:]+/g, ' ');
  for (const text of [...ofBroken, ...clusters.map(({ message }) => message)])
    expect(toWords(out).split(toWords(text))).toHaveLength(2);
  expect(out.split('\n').filter((line) => line.length > 100)).toEqual([]);
});

test('every Event about the failure agrees with status that the broken cluster gets the fix first', async () => {
  const messages = await eventually(async () => {
    const events = await s.api.list(coreEvents(s.namespace), { fieldSelector: 'involvedObject.name=edge-3' });
    const found = events.map(({ message }) => String(message)).filter((text) => text.includes('has failed'));
    expect(found).not.toEqual([]);
    return found;
  });
  for (const message of messages) expect(message).toContain('This cluster gets the fix first.');
});

test.each([
  ['a terminal', true, {}, true],
  ['a terminal with NO_COLOR', true, { NO_COLOR: '1' }, false],
  ['a pipe', false, {}, false],
])('status has the same words in %s, with or without colour', async (_, isTerminal, env, hasColors) => {
  const terminal = `import tty from 'node:tty'; Object.assign(process.stdout, { isTTY: ${isTerminal}, columns: 200, hasColors: tty.WriteStream.prototype.hasColors })`;
  const args = [
    '--import',
    `data:text/javascript,${terminal}`,
    join(REPO_ROOT, 'bin/audit-policy-operator.mjs'),
    'status',
    '-n',
    s.namespace,
  ];
  const out = await new Promise<string>((resolve) =>
    execFile(
      process.execPath,
      args,
      { env: { TERM: 'xterm', KUBECONFIG: sharedKubeconfig(), ...env } },
      (_error, stdout) => resolve(stdout),
    ),
  );
  expect(out.includes('\u001b[')).toBe(hasColors);
  expect(withoutAges(stripVTControlCharacters(out))).toBe(withoutAges((await status()).out));
});

test('docs/runbooks/recovery.md shows the beginning of the status output', () => {
  const shown =
    readShownCommands('docs/runbooks/recovery.md').find(({ output }) => output.includes('Halted'))?.output ??
    '';
  expect(shown).toContain('\nWave 0: ');
  expect(WHOLE).toMatch(toOutputPattern(withoutAges(shown)));
});

test('the policy history of a single cluster matches the reference', async () => {
  const shown = readShownOutput(
    'docs/reference/rollout-rules.md',
    'kubectl audit-policy status -n fleet edge-7',
  );
  const [, end = ''] = withoutAges(shown).split('…\n');
  expect(end).toContain('on all nodes');
  const { code, out } = await status('edge-1');
  expect(code).toBe(0);
  expect(withoutAges(out).slice(-end.length - 1)).toBe(`\n${end}`);
});

test('status -o json includes the rollouts and the state of each cluster', async () => {
  const json = parseOutput(await status('edge-1', 'edge-2', 'edge-3', 'edge-4', '-o', 'json'));
  expect(json.clusters).toEqual([
    expect.objectContaining({ ok: true, delivered: true, consumed: 'yes', rolledOut: 'yes', wave: 0 }),
    expect.objectContaining({ state: 'RollingOut', delivered: true, consumed: 'yes', rolledOut: 'no' }),
    expect.objectContaining({ state: 'RollOutFailed', delivered: true, consumed: 'yes', rolledOut: 'no' }),
    expect.objectContaining({ state: 'ChangeHalted', delivered: false, consumed: 'yes', wave: 1 }),
  ]);
  expect(json.rollouts).toEqual([
    {
      namespace: s.namespace,
      policy: 'baseline',
      hash: REQUEST,
      clusters: 4,
      done: 1,
      wave: 0,
      lastWave: 1,
      heldUpBy: [
        { cluster: 'edge-3', state: 'RollOutFailed' },
        { cluster: 'edge-2', state: 'RollingOut' },
      ],
    },
  ]);
});

test('get policies shows that a rollout is halted', async () => {
  const get = (...args: string[]) =>
    runOn(sharedKubeconfig(), ['get', 'policies', '-n', s.namespace, ...args]);
  const message = `Halted: broke edge-3; 3 clusters keep ${METADATA}; 2 clusters have no policy`;
  expect(parseTable((await get()).out)).toMatchObject([{ READY: 'True', ROLLOUT: message }]);
  expect(parseOutput(await get('-o', 'json')).policies).toMatchObject([
    { rolledOut: { status: 'False', reason: 'ChangeHalted', message } },
  ]);
});

test('a user without access to control planes sees only what the operator has reported', async () => {
  await createServiceAccount(s.api, s.namespace, 'viewer');
  const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${s.namespace}`;
  const role = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: { name: 'viewer' },
    rules: [
      {
        apiGroups: ['k0rdent.mirantis.com', 'helm.toolkit.fluxcd.io', 'cluster.x-k8s.io', ''],
        resources: ['clusterdeployments', 'clusterauditpolicies', 'helmreleases', 'clusters', 'configmaps'],
        verbs: ['get', 'list'],
      },
    ],
  };
  await s.api.create(`${rbac}/roles`, role);
  await s.api.create(`${rbac}/rolebindings`, {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'viewer' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'viewer' },
    subjects: [{ kind: 'ServiceAccount', name: 'viewer', namespace: s.namespace }],
  });
  const viewer = await createKubeconfig(s.api, s.namespace, 'viewer');
  const runAsViewer = () => runOn(viewer, ['status', '-n', s.namespace, 'edge-1', 'edge-2', '-o', 'json']);
  const facts = [
    expect.objectContaining({ state: 'InPlace', consumed: 'yes', rolledOut: 'yes' }),
    expect.objectContaining({ state: 'RollingOut', consumed: 'unknown', rolledOut: 'no' }),
  ];
  const first = await runAsViewer();
  expect(first.err.split(/^(?=warning)/m)).toEqual([
    expect.stringMatching(/^note: you have no permission to read ControllerRevisions\. [^\n]*\n$/),
    LEAK_WARNING,
  ]);
  expect(parseOutput(first)).toMatchObject({ clusters: facts, halts: null });
  const [rule] = role.rules;
  const resources = rule?.resources.filter((each) => each !== 'clusters');
  await s.api.mergePatch(`${rbac}/roles/viewer`, { rules: [{ ...rule, resources }] });
  await eventually(async () => {
    const ended = await runAsViewer();
    expect(ended.err).toMatch(/^note: you have no permission to read Cluster API Clusters\. /);
    expect(parseOutput(ended).clusters).toEqual(facts);
  });
});

describe('the exit code', () => {
  test('status exits with 0 for a cluster without a policy, and with 1 under --require-policy', async () => {
    expect((await status('unnamed', 'cleared', 'legacy')).code).toBe(0);
    expect((await status('unnamed', '--require-policy')).code).toBe(1);
    expect((await status('legacy', '--require-policy')).code).toBe(1);
    expect((await status('edge-1', '--require-policy')).code).toBe(0);
  });

  test('status exits with 1 if the reference field is misspelled, even though the cluster therefore has no policy', async () =>
    expect((await status('typo')).code).toBe(1));

  test('status exits with 1 for an empty namespace', async () => {
    const empty = await createNamespace(s.api, 'status-empty');
    const { code, out, err } = await runOn(sharedKubeconfig(), ['status', '-n', empty]);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toContain(`no cluster in namespace "${empty}"\nFound in other namespaces: `);
    // Other tests have clusters on the same API server.
    expect(err).toMatch(/ other namespaces: \S+ \(\d+\).* Choose one with -n, or all with -A\.\n$/);
  });

  test('--timeout without --watch is a usage error', async () =>
    expect(await status('--timeout', '1m')).toMatchObject({
      code: 2,
      err: 'error: --timeout needs --watch.\n',
    }));

  test('status -w --timeout exits with 1 when the timeout expires, and reports the reason', async () => {
    const { code, err, out } = await status('edge-3', '-w', '--timeout', '1s');
    expect(err).toMatch(/^error: timed out .*\n$/m);
    expect(code).toBe(1);
    expect(out.replaceAll(/\s+/g, ' ')).toMatch(
      /broke cluster "edge-3" \(its API server has not answered since .* edge-3 \(RolloutFailed\): /,
    );
    expect(out).not.toContain('RollOutFailed');
  });

  test('status -w --timeout exits with 0 as soon as the policy is deployed', async () => {
    const ended = status('edge-2', '-w', '--timeout', '10m');
    await planes.setRolledOut('edge-2', KIND, true);
    expect(await ended).toMatchObject({ code: 0, err: LEAK_WARNING });
  });
});

const WHOLE = `Policy:  baseline, revision 61d03756
Status:  ✗ Halted since 2026-01-01 00:00 UTC.
         1 of 8 clusters done, 1 needs you, 1 in progress, 5 waiting.
         edge-4 and edge-5 keep revision da099788.
Why:     The revision broke cluster "edge-3" (its API server has not answered since
         2026-01-01 00:00 UTC).
         edge-3 (RolloutFailed): …
         single: no policy is deployed, so auditing may be off.
Next:    Save the broken node's logs first, because a revert can delete it.
         Revert the edit in Git. If the policy is not in Git, run:
           kubectl audit-policy undo -n fleet baseline --to da099788
         If the policy is not the cause, repair the broken cluster. The rollout then continues.
Details: waiting (HelmReleaseNotFound): …

CLUSTER    RUNNING            AGE  STATUS
Wave 0: 1 of 6 done, 1 needs you, 1 in progress, 3 waiting
  edge-1   61d03756           now  ✔ Done
  edge-2   da099788→61d03756  now  ► In progress: updating
  edge-3   da099788→61d03756  now  ✗ Needs you: update failed
  deaf     unknown            now  ○ Waiting for the halt to end
  single   -                  -    ○ Waiting for the halt to end
  waiting  -                  -    ○ Waiting for its cluster
Wave 1: 0 of 2 done, 2 waiting
  edge-4   da099788           now  ○ Waiting for the halt to end
  edge-5   da099788           now  ○ Waiting for the halt to end

Policy:  (none)
Status:  ✗ Needs you. 4 clusters without a reference.
Why:     typo: invalid reference.
Next:    typo (InvalidReference): …
Details: cleared (Cleared): …
         legacy (NoClusterDeployment): …

CLUSTER    RUNNING            AGE  STATUS
cleared    none               -    - No policy
unnamed    -                  -    - No policy
legacy     -                  -    - No policy
typo       -                  -    ✗ Needs you: invalid reference

Total:   1 of 12 clusters done, 2 need you, 1 in progress, 5 waiting, 3 without a policy.
         Needs you: edge-3 and typo.
`;
