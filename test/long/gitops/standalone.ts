import assert from 'node:assert/strict';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { readDependencySnippet } from '../../support/dependency-snippet.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import * as kinds from '../../support/kinds.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { extractAcceptance } from '../acceptance.ts';
import { adoptCluster } from './adoption.ts';
import {
  rebuildRelease,
  replaceRelease,
  waitForDependency,
  waitUntilApplied,
  whileOperatorIsDown,
} from './disruptions.ts';
import { type Management, until } from './management.ts';
import { DEADLY_USER } from './provider.ts';

const GUIDE = 'docs/rollouts.md';
export const POLICY_FILE = 'policies/baseline.yaml';
const POLICY = kinds.auditPolicies('fleet', 'baseline');
/** The Kustomization that waits for the nodes. It applies nothing. */
const ROLLOUT = 'audit-rollout';
/** Without this line, the example's rule for health checks drops every `get`. */
const HEALTH_PATHS = / +nonResourceURLs: .*\n/;
const STAGING = "  annotations: {auditpolicy.dev/wave: '-1'}\n";
const DEPENDENCY = / {2}dependsOn:.*?readyExpr.*?\n/s;

/** A week of commits to examples/gitops. */
export async function runStandalone(m: Management): Promise<void> {
  const steps = [
    install,
    adoptCluster,
    addClusters,
    editPolicy,
    holdAndLift,
    annotatePlainly,
    revertBadEdit,
    forceTypos,
    forceAndAcceptGap,
    revertToGap,
    replaceAndRebuild,
    rebuildAfterEdit,
    removePolicy,
    renamePolicy,
    addAndRemoveOwnPolicy,
    uninstall,
  ];
  for (const step of steps) {
    console.log(step.name);
    await step(m);
    await m.pushUnrelated();
    for (const name of ['edge-1', 'edge-2', 'edge-3'].slice(0, (await m.readHashes()).length))
      assert.deepEqual(m.history.list(name, 'audited'), [true], `a spec of ${name} had no policy`);
  }
}

export async function install(m: Management): Promise<void> {
  m.repository.copyFromProject('examples/gitops');
  await m.bootstrap();
  await m.push();
  await waitUntilRunning(m, 1);
  await m.follow('examples/gitops/README.md', 'status');
}

/** `edge-1` has the example's `dependsOn` entry, `edge-2` has the guide's, and `edge-3` has the alternative from the reference. */
export async function addClusters(m: Management): Promise<void> {
  m.repository.edit('clusters/edge-1.yaml', / {2}annotations: .*wave.*\n/, '');
  for (const name of ['edge-2', 'edge-3']) addCluster(m, name);
  pasteDependency(m, 'edge-2', 'docs/flux.md');
  pasteDependency(m, 'edge-3', 'docs/reference/flux-dependency.md');
  // The last name goes first, so only its wave can make it the canary.
  m.repository.edit('clusters/edge-3.yaml', 'metadata:\n', `$&${STAGING}`);
  await m.push();
  await waitUntilRunning(m, 3);
}

async function editPolicy(m: Management): Promise<void> {
  const [before] = await m.readHashes();
  addRule(m, 'first');
  const commit = await m.push();
  // Flux has waited for the rollout.
  assert.ok(!(await m.readHashes()).includes(before));
  await waitUntilRunning(m, 3);
  for (const command of readSectionCommands('docs/flux.md', 'Wait in a pipeline'))
    await m.run(`COMMIT=${commit}; ${command}`);
}

async function holdAndLift(m: Management): Promise<void> {
  const [before] = await m.readHashes();
  assert.match(await m.follow(GUIDE, 'audit-policy hold'), /is on hold/);
  addRule(m, 'held');
  await m.push(ROLLOUT);
  await m.waitForReason(kinds.clusterDeployments('fleet', 'edge-3'), 'ClusterAuditPolicyReady', 'ChangeHeld');
  await m.pushUnrelated(ROLLOUT);
  assert.deepEqual(await m.readHashes(), [before, before, before]);
  assert.match(await m.follow(GUIDE, 'audit-policy resume'), /no longer on hold/);
  await waitUntilRunning(m, 3);

  await m.follow(GUIDE, 'paused=true');
  await m.follow('docs/quick-start/k0rdent.md', 'kubectl label');
  await m.pushUnrelated(ROLLOUT);
  await m.follow(GUIDE, 'paused-');
}

async function annotatePlainly(m: Management): Promise<void> {
  const hold = 'kubectl annotate clusterauditpolicy -n fleet baseline auditpolicy.dev/propagation=Hold';
  const annotate = 'kubectl annotate --overwrite clusterdeployment -n fleet';
  const before = await m.readFleet();
  assert.match(await m.run(hold), /Warning: .*Flux will remove/);
  assert.match(await m.run(`${annotate} edge-3 auditpolicy.dev/wave=5`), /Warning: .*Change it in Git/);
  await m.push();
  assert.deepEqual(await m.readFleet(), before);

  // `hold` also protects a hold that kubectl has already set.
  await m.run(hold);
  await m.follow(GUIDE, 'audit-policy hold');
  await m.pushUnrelated();
  assert.match(await m.follow(GUIDE, 'audit-policy resume'), /no longer on hold/);

  const warnings = await m.run(
    `${hold}; ${annotate} edge-1 auditpolicy.dev/wave=0 auditpolicy.dev/change-now=none`,
  );
  const commands = warnings.match(/(?<=or run: ).*/g) ?? [];
  assert.equal(commands.length, 3, warnings);
  const annotated = await m.readFleet();
  for (const command of commands) await m.run(command);
  await m.push();
  await m.pushUnrelated();
  assert.deepEqual(await m.readFleet(), annotated);
  assert.match(await m.follow(GUIDE, 'audit-policy resume'), /no longer on hold/);
}

async function revertBadEdit(m: Management): Promise<void> {
  const [good] = await m.readHashes();
  addRule(m, DEADLY_USER);
  const commit = await m.push(ROLLOUT);
  assert.match(await m.waitForReason(POLICY, 'RolledOut', 'ChangeHalted'), /broke edge-3/);
  await m.waitForFlux(ROLLOUT, /status: 'Failed'/);
  const { generation } = (await m.api.get(POLICY)).metadata;
  await assert.rejects(m.follow(GUIDE, 'audit-policy undo'), /Flux Kustomization .* Revert the edit in Git/);
  assert.equal((await m.api.get(POLICY)).metadata.generation, generation);
  await m.pushUnrelated(ROLLOUT);
  assert.deepEqual((await m.readHashes()).slice(0, 2), [good, good]);

  addCluster(m, 'new');
  await m.push(ROLLOUT);
  await waitForCluster(m, 'new', 'ChangeHalted');
  // A new cluster starts with the tested revision.
  await until(async () => assert.equal((await m.readHashes()).at(-1), good));

  m.repository.git('revert', '--no-commit', commit);
  await m.push();
  assert.deepEqual(await m.readHashes(), [good, good, good, good]);
  assert.deepEqual(m.history.list('new', 'audited'), [true]);
}

async function forceTypos(m: Management): Promise<void> {
  const before = await m.readFleet();
  m.repository.edit('flux/sync.yaml', / {2}path: \.\/(policies|clusters)\n/g, '$&  force: true\n');
  await m.push();
  for (const [kustomization, file, from, to] of [
    [
      'clusters',
      'clusters/edge-2.yaml',
      'metadata:\n',
      '$&  annotations: {auditpolicy.dev/window: Sat 22-04}\n',
    ],
    ['audit-policies', POLICY_FILE, 'level: Metadata', 'level: Metadta'],
  ] as const) {
    m.repository.edit(file, from, to);
    const commit = m.repository.commit();
    await m.waitForFlux(kustomization, /dry-run failed \(Forbidden\).*denied the request/);
    assert.deepEqual(await m.readFleet(), before);
    m.repository.git('revert', '--no-commit', commit);
    await m.push();
  }
}

/** `force` is still on. */
async function forceAndAcceptGap(m: Management): Promise<void> {
  const { repository } = m;
  const [before] = await m.readHashes();
  repository.git('tag', 'without-gap');
  repository.edit(POLICY_FILE, HEALTH_PATHS, '');
  const acceptance = extractAcceptance(
    await m.pushDenied('audit-policies', /rule \d+ drops access to secrets, kubectl exec/),
  );
  repository.edit(POLICY_FILE, 'metadata:\n', `$&  annotations: {${acceptance}}\n`);
  const accepted = await m.push();
  await waitUntilRunning(m, 4);
  assert.ok(!(await m.readHashes()).includes(before));

  // The annotation does not accept the next slip.
  for (const [from, to, cause] of [
    ['[get, head]', '[get, head, list]', /drops access to secrets/],
    ['- level: Metadata', '- level: Request', /writes the content of/],
    ['    rules:\n', '$&      - level: None\n', /records nothing/],
  ] as const) {
    repository.edit(POLICY_FILE, from, to);
    await m.pushDenied('audit-policies', cause);
    repository.git('checkout', accepted, POLICY_FILE);
  }
  await m.push();
}

/** The annotation goes first, so the revert brings back exactly the file that was denied. */
async function revertToGap(m: Management): Promise<void> {
  const { repository } = m;
  const withGap = await m.readHashes();
  const closeGap = async () => {
    repository.git('checkout', 'without-gap', POLICY_FILE);
    const commit = await m.push();
    assert.ok(!(await m.readHashes()).includes(withGap[0]));
    return commit;
  };
  repository.edit(POLICY_FILE, /.*accepted-gaps.*\n/, '');
  await m.push();
  repository.git('revert', '--no-commit', await closeGap());
  await m.push();
  assert.deepEqual(await m.readHashes(), withGap);
  await closeGap();
}

async function replaceAndRebuild(m: Management): Promise<void> {
  const names = ['edge-2', 'edge-3'];
  const readGenerations = () =>
    m.run('kubectl get k0smotroncontrolplanes -n fleet -o jsonpath={..metadata.generation}');
  const before = await readGenerations();
  for (const loseReference of [replaceRelease, rebuildRelease]) {
    for (const name of names) await loseReference(m, name);
    await waitUntilApplied(m, names);
    await whileOperatorIsDown(m, async () => {
      for (const name of names) await loseReference(m, name);
      for (const name of names) await waitForDependency(m, name);
    });
    await waitUntilApplied(m, names);
  }
  assert.equal(await readGenerations(), before);
  await m.push();
}

/** The running revision is gone, so the cluster keeps its spec until its turn comes. */
async function rebuildAfterEdit(m: Management): Promise<void> {
  await whileOperatorIsDown(m, async () => {
    addRule(m, 'rebuilt');
    m.repository.commit();
    await m.waitForFlux('audit-policies', /baseline status: 'InProgress'/);
    await m.run('kubectl delete controllerrevisions -n fleet --all');
    await rebuildRelease(m, 'edge-1');
    await waitForDependency(m, 'edge-1');
  });
  await m.push();
  await waitUntilApplied(m, ['edge-1']);
}

async function removePolicy(m: Management): Promise<void> {
  const { repository } = m;
  repository.edit('clusters/new.yaml', 'auditPolicy: baseline', "auditPolicy: ''");
  await m.push('audit-rollout');
  await waitForCluster(m, 'new', 'PolicyRequired');
  assert.deepEqual(m.history.list('new', 'audited'), [true]);
  repository.edit(
    'clusters/new.yaml',
    'metadata:\n',
    "$&  annotations: {auditpolicy.dev/default: 'false'}\n",
  );
  await m.push('audit-rollout');
  await until(async () =>
    assert.match(await waitForCluster(m, 'new', 'PolicyRequired'), /First remove its dependsOn entry/),
  );
  await assert.rejects(
    m.run('kubectl audit-policy release -n fleet new --yes'),
    /First remove its dependsOn entry/,
  );
  assert.deepEqual(m.history.list('new', 'audited'), [true]);
  repository.edit('clusters/new.yaml', DEPENDENCY, '');
  await m.push();
  await until(async () => assert.deepEqual((await m.readHashes()).at(-1), undefined));
  await eventually(() => assert.deepEqual(m.history.list('new', 'audited'), [true, false]));
  repository.edit('clusters/kustomization.yaml', '  - new.yaml\n', '');
  repository.git('rm', 'clusters/new.yaml');
  await m.push();
  await m.waitUntilDeleted(kinds.helmReleases('fleet', 'new'));
}

async function renamePolicy(m: Management): Promise<void> {
  const hashes = await m.readHashes();
  const deletePolicy = () => m.follow('examples/gitops/README.md', 'delete clusterauditpolicy');
  for (const file of m.repository.git('grep', '-lE', '(name|auditPolicy): baseline').split('\n'))
    m.repository.edit(file, /(name|auditPolicy): baseline/, '$1: standard');
  await assert.rejects(deletePolicy, /still referenced/);
  await m.push();
  await deletePolicy();
  assert.deepEqual(await m.readHashes(), hashes);
}

async function addAndRemoveOwnPolicy(m: Management): Promise<void> {
  const { api, repository } = m;
  repository.write('policies/own.yaml', repository.read(POLICY_FILE).replace('name: standard', 'name: own'));
  repository.edit('policies/kustomization.yaml', /$/, '  - own.yaml\n');
  addCluster(m, 'edge-4');
  repository.edit('clusters/edge-4.yaml', 'standard', 'own');
  let commit = '';
  await whileOperatorIsDown(m, async () => {
    commit = repository.commit();
    // Without the operator, the policy is not accepted, and its cluster must wait.
    await m.waitForFlux('audit-policies', /own status: 'InProgress'/);
    assert.equal(await api.find(kinds.helmReleases('fleet', 'edge-4')), undefined);
  });
  await m.waitForReason(kinds.auditPolicies('fleet', 'own'), 'RolledOut', 'Succeeded');
  await m.follow(GUIDE, 'change-now=');
  await m.pushUnrelated();

  repository.git('revert', '--no-commit', commit);
  await m.push();
  for (const path of [kinds.capiClusters, kinds.helmReleases])
    await m.waitUntilDeleted(path('fleet', 'edge-4'));
}

async function uninstall(m: Management): Promise<void> {
  const { repository } = m;
  const before = await m.readFleet();
  const [, policies = '', clusters] = repository.read('flux/sync.yaml').split('---\n');
  const independent = policies.replace(/ {2}dependsOn:\n.*\n/, '').replace('  wait: true\n', '');
  repository.write('flux/sync.yaml', [independent, clusters].join('---\n'));
  repository.git('rm', '-r', 'operator', 'rollout');
  await m.push();
  await m.waitUntilDeleted(kinds.helmReleases(NAMESPACE, RELEASE));
  await m.waitUntilDeleted(kinds.webhookConfigurations(RELEASE));
  await m.follow('docs/install.md', 'delete namespace');
  assert.deepEqual(await m.readFleet(), before);

  // The charts still have a source, and a policy that nobody accepts blocks nothing.
  addRule(m, 'undelivered');
  addCluster(m, 'edge-5');
  pasteDependency(m, 'edge-5', 'docs/reference/flux-dependency.md');
  await m.push();
  assert.match(await waitForDependency(m, 'edge-5'), /audit-policy-operator.* not found/);
  const hashes = await m.readHashes();
  for (const file of repository.git('grep', '-l', 'readyExpr', 'clusters').split('\n'))
    repository.edit(file, DEPENDENCY, '');
  await m.push();
  assert.deepEqual(await m.readHashes(), hashes);
  await m.waitForReason(kinds.helmReleases('fleet', 'edge-5'), 'Ready', 'InstallSucceeded');
}

function addCluster({ repository }: Management, name: string): void {
  repository.write(
    `clusters/${name}.yaml`,
    repository.read('clusters/edge-1.yaml').replaceAll('edge-1', name),
  );
  repository.edit('clusters/kustomization.yaml', /$/, `  - ${name}.yaml\n`);
}

function pasteDependency({ repository }: Management, name: string, page: string): void {
  repository.edit(
    `clusters/${name}.yaml`,
    DEPENDENCY,
    readDependencySnippet(page, name).replace(/^(?=.)/gm, '  '),
  );
}

export function addRule({ repository }: Management, user: string): void {
  repository.edit(POLICY_FILE, '    rules:\n', `$&      - {level: Metadata, users: [${user}]}\n`);
}

export async function waitUntilRunning(m: Management, clusters: number): Promise<void> {
  await until(async () => {
    const hash = dig(await m.api.get(POLICY), 'status', 'hash');
    assert.deepEqual(await m.readHashes(), Array(clusters).fill(hash));
  });
  await m.waitForReason(POLICY, 'RolledOut', 'Succeeded');
}

export function waitForCluster(m: Management, name: string, reason: string): Promise<string> {
  return m.waitForReason(kinds.clusterDeployments('fleet', name), 'ClusterAuditPolicyReady', reason);
}
