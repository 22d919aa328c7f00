import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, fleet, policyManifest } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, namespaces } from '../../support/kinds.ts';
import { Reader } from '../../support/reader.ts';
import { Scenario } from '../../support/scenario.ts';
import { MINIMUM } from '../../support/webhook-minimum.ts';
import { waitUntilTrusted, WebhookStage } from '../../support/webhook.ts';

/** The incident commands across namespaces, and as tenants. The last two tests change the whole server. */

const NAMESPACES = ['staging', 'prod'];

let stage: WebhookStage;
let reader: Reader;
let s: Scenario;

beforeAll(async () => {
  stage = await WebhookStage.start();
  reader = await Reader.start(stage.kubeconfig);
  for (const name of [...NAMESPACES, 'team']) await stage.api.create(namespaces(), { metadata: { name } });
  s = Scenario.adopt(stage.api, 'prod', {
    kubeconfig: stage.operatorKubeconfig,
    isEverywhere: true,
    settings: { pollIntervalMs: 200 },
  });
  s.resumeFlux({});
  await shell('kubectl apply -f config/rbac/user_roles.yaml -f config/rbac-standalone/user_roles.yaml');
  // No controller aggregates roles here. Like k0rdent's namespace admin, `tenant` can list no HelmRelease. Nor can `admin` without Flux's roles.
  for (const kind of ['clusterauditpolicies', 'clusterdeployments'])
    await shell(
      `kubectl create rolebinding -n staging ${kind} --clusterrole=audit-policy-operator-${kind}-creator --user=tenant --user=admin`,
    );
  await shell(
    'kubectl create rolebinding -n staging view --clusterrole=system:aggregate-to-view --user=admin',
  );
});
afterAll(async () => {
  await reader.stop();
  await s.stop();
  await stage.stop();
});

async function shell(command: string): Promise<void> {
  expect(await reader.run(command)).toMatchObject({ code: 0 });
}

/** Checks the exit code of a command, and returns its output on one line. */
async function run(command: string, expected = 0, options = {}): Promise<string> {
  const { code, err, out } = await runOn(stage.kubeconfig, command.split(' '), options);
  const text = (out + err).replaceAll(/\s+/g, ' ');
  expect({ code, text }).toEqual({ code: expected, text });
  return text;
}

const rules = (name: string, revision: string) => [{ level: 'Metadata', users: [revision, name] }];
const readEach = (name: string, where: string[], ...path: (string | number)[]) =>
  Promise.all(
    where.map(async (namespace) => dig(await stage.api.get(auditPolicies(namespace, name)), ...path)),
  );
const readRevisions = (name: string, where = NAMESPACES) =>
  readEach(name, where, 'spec', 'policy', 'rules', 0, 'users', 0);
const readHolds = (name: string) =>
  readEach(name, NAMESPACES, 'metadata', 'annotations', 'auditpolicy.dev/propagation');

/** Staging soaks the edit `bad` for a day, and production waits. The policy and its clusters share one name. */
async function startIncident(name: string): Promise<void> {
  const { api } = stage;
  for (const [wave, namespace] of NAMESPACES.entries()) {
    await fleet(api, namespace).createPolicy(name, rules(name, 'good'));
    await api.create(
      clusterDeployments(namespace),
      deploymentManifest(name, { auditPolicy: name }, { 'auditpolicy.dev/wave': String(wave) }),
    );
    await fleet(api, namespace).createRelease(name);
  }
  await s.waitFor(name, 'True', 'Succeeded');
  await s.settledWrites();
  for (const namespace of NAMESPACES)
    await api.mergePatch(
      auditPolicies(namespace, name),
      policyManifest(name, rules(name, 'bad'), { 'auditpolicy.dev/soak': '1d' }),
    );
  await s.waitFor(name, 'False', 'ChangeQueued', 'is soaking');
}

test('undo in staging names the copy and keeps production waiting, and adding -A finishes the revert', async () => {
  await startIncident('half');
  const { generation } = (await s.fleet.release('half')).metadata;
  const first = await run('undo -n staging half');
  expect(first).toMatch(/still deliver revision \w+: prod\/half\./);
  expect(first).not.toContain('back and forth');
  await s.waitFor('half', 'False', 'TestAbandoned');
  expect(await run('undo -n staging half --dry-run')).toContain('Repeating undo goes back and forth');

  expect(await run('undo -n staging half -A')).toContain(
    '"staging/half" has another revision, and stays unchanged',
  );
  expect(await readRevisions('half')).toEqual(['good', 'good']);
  await s.waitFor('half', 'True', 'Succeeded');
  expect((await s.fleet.release('half')).metadata.generation).toBe(generation);
});

test('undo -A keeps the edit that production was still waiting for', async () => {
  await startIncident('behind');
  await s.settledWrites();
  for (const namespace of NAMESPACES)
    await fleet(stage.api, namespace).editPolicy('behind', rules('behind', 'worse'));
  await run('undo -A behind');
  expect(await readRevisions('behind')).toEqual(['bad', 'bad']);
});

test('the command in the condition continues an abandoned edit', async () => {
  await startIncident('forced');
  await run('undo -n staging forced');
  const [, command = ''] =
    /"(kubectl [^"]+)"/.exec(await s.waitFor('forced', 'False', 'TestAbandoned')) ?? [];
  await shell(command);
  await s.waitForContent('forced', 'bad');
});

test('undo -A shows everything before it asks, and includes a copy without clusters', async () => {
  await startIncident('all');
  await fleet(stage.api, 'team').createPolicy('all', rules('all', 'bad'));
  const everywhere = [...NAMESPACES, 'team'];
  const shown = await run('undo -A all', 2, { isInteractive: true, stdin: 'no\n' });
  expect(shown.match(/\w+\/all as deployed/g)).toEqual(['prod/all as deployed']);
  expect(shown).toMatch(/2 more namespaces: staging\b.* team\b/);
  expect(await readRevisions('all', everywhere)).toEqual(['bad', 'bad', 'bad']);
  await run('undo -A all');
  expect(await readRevisions('all', everywhere)).toEqual(['good', 'good', 'good']);
});

test('undo -A asks which revision is meant if an unrelated policy has the same name', async () => {
  await startIncident('mixed');
  const team = fleet(stage.api, 'team');
  await team.createPolicy('mixed');
  await team.editPolicy('mixed', rules('mixed', 'own'));
  expect(await run('undo -A mixed', 2)).toContain('Add -n with a namespace');
  await run('undo -A mixed -n prod');
  expect(await readRevisions('mixed', [...NAMESPACES, 'team'])).toEqual(['good', 'good', 'own']);
});

test('undo -A restores the other policies if Git manages one, and fails', async () => {
  await startIncident('git');
  await shell('kubectl annotate clusterauditpolicy -n prod git argocd.argoproj.io/tracking-id=fleet:');
  expect(await run('undo -A git', 2)).toMatch(
    /"prod\/git": Argo CD application fleet manages it.*1 of 2 policies/,
  );
  expect(await readRevisions('git')).toEqual(['good', 'bad']);
});

test('hold names its limits and the copies, and the command that hold -A prints lifts all holds', async () => {
  await startIncident('held');
  expect(await run('hold -n staging held')).toMatch(
    /finishes its update.* does not stop a new cluster.* change-now.*: prod\/held\./,
  );
  const text = await run('hold -A held');
  expect(text).not.toContain('still deliver');
  expect(await readHolds('held')).toEqual(['Hold', 'Hold']);
  await shell(`KUBECONFIG=/dev/null ${/"(kubectl [^"]+)"/.exec(text)?.[1] ?? 'false'}`);
  expect(await readHolds('held')).toEqual([undefined, undefined]);
});

test('undo warns that the next server-side apply conflicts, and the advised flag helps', async () => {
  await startIncident('applied');
  const apply = (revision: string) =>
    `echo '${JSON.stringify(policyManifest('applied', rules('applied', revision)))}' | kubectl apply -n prod --server-side -f -`;
  await shell(apply('bad'));
  expect(await run('undo -n prod applied')).toMatch(
    /"kubectl" applies this policy server-side.*--force-conflicts/,
  );
  expect((await reader.run(apply('fixed'))).out).toContain('conflict');
  await shell(`${apply('fixed')} --force-conflicts`);
});

test.each(['tenant', 'admin'])('%s can hold, resume and approve', async (user) => {
  await startIncident(user);
  const flags = `-n staging ${user} --as ${user}`;
  expect(await run(`hold ${flags}`)).toContain('other namespaces could not be listed');
  expect(await readHolds(user)).toEqual(['Hold', undefined]);
  await run(`resume ${flags}`);
  expect(await readHolds(user)).toEqual([undefined, undefined]);
  expect(await run(`approve ${flags}`)).toContain('no change is waiting');
  expect(await run(`approve ${flags} --hash 0123abcd`)).toContain('approved revision 0123abcd');
  expect(await run(`hold -A ${flags}`, 2)).toContain('Run the command with -n');
});

test('a namespace admin can undo without reading HelmReleases', async () => {
  await startIncident('own');
  expect(await run('undo -n staging own --as tenant', 2)).toContain('you cannot read its stored revisions');
  expect(await run('undo -n staging own --as admin')).toContain('The effect on the clusters is unknown');
  expect(await readRevisions('own')).toEqual(['good', 'bad']);
});

test.each(['warn', 'refuse'])(
  "undo --dry-run passes the minimum %s, and shows the webhook's warning",
  async (key) => {
    await startIncident(key);
    const minimumDir = await mkdtemp(join(tmpdir(), 'audit-policy-minimum-'));
    await writeFile(join(minimumDir, key), MINIMUM);
    await stage.installWebhooks();
    const replica = stage.startReplica({ minimumDir });
    try {
      await waitUntilTrusted(stage, replica);
      await eventually(async () =>
        expect(await run(`undo -n staging ${key} --dry-run`)).toMatch(/warning: .*minimum/),
      );
    } finally {
      await stage.removeWebhooks();
      await replica.stop();
      await rm(minimumDir, { recursive: true });
    }
    await eventually(() => run(`undo -n staging ${key} --dry-run`));
  },
);

test('beside KCM, a tenant can hold a policy, and undo gives the way back', async () => {
  await s.operator.stop();
  await installCrds(stage.api, 'kcm');
  await fleet(stage.api, 'staging').createPolicy('v2');
  await stage.api.create(
    clusterDeployments('staging'),
    deploymentManifest('kcm', {}, { 'auditpolicy.dev/policy': 'v2' }),
  );
  const flags = '-n staging --as tenant';
  await eventually(async () => expect(await run(`hold v2 ${flags}`)).toContain('do not switch to it'));
  expect(await run(`resume v2 ${flags}`)).toContain('no longer on hold');
  expect(await run(`approve kcm ${flags}`)).toContain('approved revision');
  expect(await run(`undo v2 ${flags}`, 2)).toContain('Reference the earlier policy in annotation');
});
