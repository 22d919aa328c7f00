import { sharedKubeconfig } from '../../support/api.ts';
import { runOn } from '../../support/cli.ts';
import { ControlPlanes } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, policyManifest } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, controllerRevisions } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { run as runProgram, type RunOptions } from '../../unit/cli/run.ts';

/** Tests `undo`, `hold`, `resume` and `approve`. test/long/gitops runs them under the real Flux. */
const PROPAGATION = 'auditpolicy.dev/propagation';
const APPROVED = 'auditpolicy.dev/approved';
const FLUX_LABELS = {
  'kustomize.toolkit.fluxcd.io/name': 'policies',
  'kustomize.toolkit.fluxcd.io/namespace': 'flux-system',
};

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('steer', { settings: { pollIntervalMs: 200 } });
});
afterAll(() => s.stop());

/** Runs a command, and joins the wrapped lines of its output. */
async function run(command: string, options?: RunOptions): Promise<{ code: number; text: string }> {
  const args = [...command.split(' '), '-n', s.namespace];
  const { code, err, out } = await runOn(sharedKubeconfig(), args, options);
  return { code, text: (out + err).replaceAll(/\s+/g, ' ') };
}

async function expectRun(command: string, code: number, text: string, options?: RunOptions): Promise<void> {
  expect(await run(command, options)).toEqual({ code, text: expect.stringContaining(text) as unknown });
}

const getPolicy = (name: string) => s.api.get(auditPolicies(s.namespace, name));
const readPropagation = async (name: string) => (await getPolicy(name)).metadata.annotations?.[PROPAGATION];
const buildRules = (user: string) => [{ level: 'Metadata', users: [`steer-${user}`] }];

function readHash(policy: string): Promise<string> {
  return eventually(async () => {
    const { metadata, status } = await getPolicy(policy);
    expect(status?.observedGeneration).toBe(metadata.generation);
    return String(status?.hash);
  });
}

/** Creates a policy with clusters, and returns its hash. */
async function create(policy: string, ...clusters: string[]): Promise<string> {
  await s.fleet.createPolicy(policy, buildRules(policy));
  for (const cluster of clusters) await s.deliver(cluster, policy);
  return readHash(policy);
}

/** Edits a policy, waits until these clusters run the edit, and returns its hash. */
async function edit(policy: string, user: string, ...clusters: string[]): Promise<string> {
  await s.fleet.editPolicy(policy, buildRules(`${policy}-${user}`));
  const hash = await readHash(policy);
  for (const cluster of clusters) await s.waitFor(cluster, 'True', 'Succeeded', hash);
  return hash;
}

async function applyAsFlux(name: string, annotations = {}): Promise<void> {
  const metadata = { name, annotations, labels: FLUX_LABELS };
  const manifest = { ...policyManifest(name, METADATA_RULES), metadata };
  await s.api.apply(auditPolicies(s.namespace, name), manifest, { fieldManager: 'kustomize-controller' });
}

describe('undo', () => {
  test('shows the changes, and restores the last revision that the clusters ran', async () => {
    const first = await create('plain', 'plain-1');
    const second = await edit('plain', 'second', 'plain-1');
    const third = await edit('plain', 'third', 'plain-1');

    const { code, text } = await run('undo plain --dry-run');
    expect(code).toBe(0);
    expect(text).toMatch(
      new RegExp(`revision ${third}.* → .*revision ${second}.*steer-plain-second.*plain-1.*dry run`),
    );
    expect(await readHash('plain')).toBe(third);

    await expectRun('undo plain', 0, `restored to revision ${second}`);
    await s.waitFor('plain-1', 'True', 'Succeeded', second);
    await expectRun(`undo plain --to ${first}`, 0, `restored to revision ${first}`);
    expect(await readHash('plain')).toBe(first);
    await expectRun(`undo plain --to ${first}`, 0, 'already has');
    await expectRun('undo plain --to 00000000', 2, 'is not stored');
  });

  test('skips a halted revision unless --to selects it', async () => {
    const first = await create('halted', 'halted-1');
    const bad = await edit('halted', 'bad', 'halted-1');
    await edit('halted', 'third', 'halted-1');
    const labelSelector = `auditpolicy.dev/hash=${bad}`;
    const [revision] = await s.api.list(controllerRevisions(s.namespace), { labelSelector });
    await s.api.mergePatch(controllerRevisions(s.namespace, revision?.metadata.name), {
      metadata: { annotations: { 'auditpolicy.dev/broke': '{"gone":"its API server is down"}' } },
    });
    await expectRun('undo halted --dry-run', 0, `restored to revision ${first}`);
    await expectRun(`undo halted --to ${bad} --dry-run`, 0, `warning: revision ${bad} is halted`);
  });

  test('goes back one step although a cluster is two steps behind, and status prints the same revision', async () => {
    await create('split', 'split-1', 'split-2');
    await s.suspend('split-2');
    const second = await edit('split', 'second', 'split-1');
    const third = await edit('split', 'third', 'split-1');
    const labelSelector = `auditpolicy.dev/hash=${third}`;
    const [revision] = await s.api.list(controllerRevisions(s.namespace), { labelSelector });
    await s.api.mergePatch(controllerRevisions(s.namespace, revision?.metadata.name), {
      metadata: { annotations: { 'auditpolicy.dev/broke': '{"gone":"its API server is down"}' } },
    });
    await expectRun('status split-2', 1, `split --to ${second}`);
    await expectRun('undo split', 0, `restored to revision ${second}`);
  });

  test('does not take the previous revision from another policy', async () => {
    const old = await create('old', 'moved');
    await expectRun('undo old', 2, 'no previous revision');
    const hash = await create('new');
    await s.fleet.setReference('moved', 'new');
    await s.waitFor('moved', 'True', 'Succeeded', hash);
    await expectRun('undo new', 2, `its clusters ran ${old} (moved). Reference their earlier policy`);
  });

  test('restores a policy whose edit is invalid', async () => {
    const first = await create('invalid', 'invalid-1');
    await s.fleet.editPolicy('invalid', [{ level: 'Metadata', nonResourceURLs: ['healthz'] }]);
    await expectRun('undo invalid', 0, `restored to revision ${first}`);
    expect(await readHash('invalid')).toBe(first);
  });

  test('asks in a terminal, and keeps an edit that is made before the answer', async () => {
    await create('asked', 'asked-1');
    await edit('asked', 'second', 'asked-1');
    await expectRun('undo asked', 2, 'not confirmed', { isInteractive: true, stdin: 'no\n' });
    let third = '';
    async function* editAndConfirm() {
      third = await edit('asked', 'third', 'asked-1');
      yield Buffer.from('yes\n');
    }
    await expectRun('undo asked', 2, 'edited meanwhile', { isInteractive: true, stdin: editAndConfirm() });
    expect(await readHash('asked')).toBe(third);
    await expectRun('undo asked --yes', 0, 'is restored', { isInteractive: true });
  });

  test('changes nothing if Flux manages the policy', async () => {
    await applyAsFlux('synced');
    await expectRun('undo synced', 2, 'Flux Kustomization flux-system/policies manages it');
  });
});

describe('hold and resume', () => {
  test('keep an edit from the clusters, and release it', async () => {
    const first = await create('held', 'held-1');
    await expectRun('hold held', 0, `"kubectl audit-policy resume -n ${s.namespace} held --kubeconfig `);
    await edit('held', 'dropped');
    await s.waitFor('held-1', 'False', 'ChangeHeld');
    await expectRun('undo held', 0, `restored to revision ${first}. The policy is on hold`);
    const second = await edit('held', 'second');
    await expectRun('resume held', 0, 'no longer on hold');
    await s.waitForHash('held-1', second);
    await expectRun('resume held', 0, 'is not on hold');
  });

  test('status and check name a hold that stops nothing yet', async () => {
    await create('idle', 'idle-1');
    await expectRun('hold idle', 0, 'is on hold');
    for (const command of ['status', 'check']) {
      const { err, out } = await runOn(sharedKubeconfig(), [command, '-n', s.namespace]);
      expect((out + err).replaceAll(/\s+/g, ' ')).toContain(
        `kubectl audit-policy resume -n ${s.namespace} idle`,
      );
    }
    await expectRun('resume idle', 0, 'no longer on hold');
  });

  test('hold gives a hold from kubectl an owner that Flux keeps', async () => {
    await applyAsFlux('annotated');
    const metadata = { annotations: { [PROPAGATION]: 'Hold' } };
    await s.api.mergePatch(
      auditPolicies(s.namespace, 'annotated'),
      { metadata },
      { fieldManager: 'kubectl-annotate' },
    );
    await expectRun('hold annotated', 0, 'is on hold');
    expect(dig(await getPolicy('annotated'), 'metadata', 'managedFields')).toContainEqual(
      expect.objectContaining({
        manager: PROPAGATION,
        fieldsV1: { 'f:metadata': { 'f:annotations': { [`f:${PROPAGATION}`]: {} } } },
      }),
    );
    await expectRun('resume annotated', 0, 'no longer on hold');
    expect(await readPropagation('annotated')).toBeUndefined();
  });

  test('resume keeps Immediate, and hold says that it replaces Immediate', async () => {
    const manifest = policyManifest('fast', METADATA_RULES, { [PROPAGATION]: 'Immediate' });
    await s.api.create(auditPolicies(s.namespace), manifest);
    await expectRun('resume fast', 0, 'is not on hold');
    expect(await readPropagation('fast')).toBe('Immediate');
    await expectRun('hold fast', 0, `replaced ${PROPAGATION}=Immediate`);
    expect(await readPropagation('fast')).toBe('Hold');
  });

  test('leave an annotation from Git to Git', async () => {
    await applyAsFlux('git', { [PROPAGATION]: 'Immediate' });
    await expectRun('hold git', 2, 'Set it to Hold in Git');
    await applyAsFlux('git', { [PROPAGATION]: 'Hold' });
    await expectRun('hold git', 0, 'end it in Git');
    await expectRun('resume git', 2, 'Remove it in Git');
    expect(await readPropagation('git')).toBe('Hold');
    await applyAsFlux('git');
    expect(await readPropagation('git')).toBeUndefined();
  });
});

describe('approve', () => {
  const readApproval = async (name: string) =>
    (await s.fleet.deployment(name)).metadata.annotations?.[APPROVED];

  test('releases the change that waits for consent on a single node', async () => {
    const hash = await create('small');
    await s.fleet.createRelease('single');
    await s.waitUntilSettled('single');
    await new ControlPlanes(s.api, s.namespace).create('single', 'K0sControlPlane', 1);
    await s.fleet.createDeployment('single', { auditPolicy: 'small' });
    await s.waitFor('single', 'False', 'ConsentNeeded');
    const { code, text } = await run('approve single');
    expect(code).toBe(0);
    expect(text).toMatch(new RegExp(`approved revision ${hash}\\..*has 1 node, so etcd can lose its quorum`));
    await s.waitForHash('single', hash);
  });

  test('diff counts a cluster that would wait for consent, and does not call it rejected', async () => {
    const hash = await create('asks', 'asks-1');
    await new ControlPlanes(s.api, s.namespace).create('asks-1', 'K0sControlPlane', 1, hash);
    await s.settledWrites();
    const stdin = JSON.stringify(policyManifest('asks', [{ level: 'Request' }]));
    const { text } = await run('diff -f -', { stdin });
    expect(text).toContain('0 would be updated, 1 would wait for consent');
    expect(text).toMatch(
      /after your consent .*destroy the etcd of \S+\. To consent, run: kubectl audit-policy approve /,
    );
    expect(text).not.toContain('rejected');
  });

  test('approves a revision in advance, or a removal', async () => {
    await create('later', 'later-1');
    await expectRun('approve later-1 --hash 0123abcd', 0, 'the approval is for later');
    await expectRun('approve later-1', 0, 'no change is waiting');
    expect(await readApproval('later-1')).toBe('0123abcd');

    await s.api.mergePatch(clusterDeployments(s.namespace, 'later-1'), {
      metadata: { annotations: { 'auditpolicy.dev/paused': 'true' } },
      spec: { auditPolicy: 'missing' },
    });
    await expectRun('approve later-1', 2, 'policy "missing" is missing or invalid');
    await s.fleet.setReference('later-1', null);
    await expectRun(
      'approve later-1',
      0,
      'the removal of the policy. This replaces the approval of revision 0123abcd',
    );
    expect(await readApproval('later-1')).toBe('none');
  });
});

test.each(['undo', 'hold', 'resume', 'approve'])('%s reports an object that does not exist', (verb) =>
  expectRun(`${verb} absent`, 2, `"absent": not found in namespace "${s.namespace}"`),
);

test('shell completion offers one policy or one cluster', async () => {
  await create('offered', 'offered-1');
  const complete = async (verb: string, ...words: string[]) => {
    const args = ['__complete', verb, '--kubeconfig', sharedKubeconfig(), '-n', s.namespace, ...words];
    return (await runProgram(args)).out;
  };
  expect(await complete('undo', 'off')).toBe('offered\n:4\n');
  expect(await complete('approve', 'off')).toBe('offered-1\n:4\n');
  expect(await complete('hold', 'offered', '')).toBe(':4\n');
});
