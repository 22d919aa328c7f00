import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { resourcePath } from '../../cluster-api/kinds.ts';
import { FATAL } from '../../cluster-api/kubeadm.ts';
import { deploymentManifest, policyDependency } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { buildContractReference } from '../machines/manifests.ts';
import { backdateCluster } from './backdate.ts';
import { Cluster, findCondition } from './cluster.ts';
import { type Fleet, POLICY } from './fleet.ts';
import { QUIET_MS, until } from './until.ts';

type Commits = 'one commit' | 'two commits';

/** A running cluster, with the annotations of its ClusterDeployment and further fields of its HelmRelease. */
interface Member {
  cluster: Cluster;
  annotations?: Record<string, string>;
  release?: object;
}

const FIRST_WAVE = { 'auditpolicy.dev/wave': '-1' };
const REMEDIATION = { install: { remediation: { retries: 3 } } };

/** A first policy breaks only the canary. After one commit, the policy is then taken back as docs/reference/adoption.md says. */
export async function testBadAdoption(fleet: Fleet, commits: Commits): Promise<void> {
  const [staging, ...production] = await Promise.all([
    startOldCluster(fleet, 'staging', 'kubectl', commits === 'one commit' ? 3 : 1),
    startOldCluster(fleet, 'plain', 'kubectl'),
    startOldCluster(fleet, 'by-helm', 'helm'),
  ]);
  const before = await Promise.all(production.map(listMachineNames));
  const members = [
    ...production.map((cluster) => ({ cluster })),
    { cluster: staging, annotations: FIRST_WAVE },
  ];
  // `diff` sees every namespace, so another scenario's halt of the same revision would change its forecast.
  await fleet.writePolicy(`${FATAL}-${fleet.namespace}`);
  await adopt(fleet, members, commits, members.length);
  const broken = await staging.waitUntilBroken();
  for (const cluster of production) await cluster.waitForCondition('ChangeHalted');
  await fleet.readAdvice();

  if (commits === 'one commit') {
    for (const member of members) await commit(fleet, buildObjects(member, false));
    await staging.waitForCondition('RollingOut', /kubectl delete machine/);
    const [deletion = ''] = (await fleet.readAdvice()).filter((each) => each.includes(' delete '));
    assert.ok(deletion.endsWith(broken.name), deletion);
    await fleet.runTool('kubectl', ...deletion.split(' ').slice(1));
    await staging.waitUntilRunning(undefined);
    await fleet.writePolicy('corrected');
    await fleet.waitForSuccess();
  }
  assert.deepEqual(await Promise.all(production.map(listMachineNames)), before);
}

/** A good first policy obeys the windows, and is never part of an install that Flux would undo. A new cluster waits for neither. */
export async function testGoodAdoption(fleet: Fleet, commits: Commits): Promise<void> {
  const [staging, production] = await Promise.all([
    startOldCluster(fleet, 'staging', 'kubectl'),
    startOldCluster(fleet, 'production', 'kubectl'),
  ]);
  const day = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);
  const canary = { cluster: staging, annotations: FIRST_WAVE };
  const later = { cluster: production, annotations: { 'auditpolicy.dev/window': `${day} 02:00-04:00` } };
  const revision = await fleet.writePolicy('good');
  // After one commit, staging waits for the user, so `diff` expects no proof for production yet.
  await adopt(fleet, [later, { ...canary, release: REMEDIATION }], commits, commits === 'one commit' ? 1 : 2);

  if (commits === 'one commit') {
    await staging.waitForCondition('HelmReleasePending', /Remove spec.install.remediation/);
    const created = await Cluster.install(fleet, 'new', { hasPolicy: true, release: REMEDIATION });
    await created.waitUntilRunning(revision);
    assert.equal(await staging.readValuesHash(), undefined);
    await fleet.readAdvice();
    await commit(fleet, buildObjects(canary, true));
  }
  await staging.waitUntilRunning(revision);
  await staging.waitForStatus('InPlace');
  await sleep(QUIET_MS);
  await production.waitForCondition('OutsideWindow');
  await production.assertMachinesHave(undefined);
  await fleet.readAdvice();

  await production.annotate('auditpolicy.dev/window', null);
  await production.waitUntilRunning(revision);
  await fleet.waitForSuccess();
}

/** A Cluster that exists before its HelmRelease and its control plane is new, although Cluster API reports that it is unavailable. */
export async function testClusterFirst(fleet: Fleet): Promise<void> {
  const name = 'early';
  const revision = await fleet.writePolicy('good');
  await fleet.apply('DevCluster', name, { backend: { inMemory: {} } });
  await fleet.apply('Cluster', name, {
    controlPlaneRef: buildContractReference('KubeadmControlPlane', name),
    infrastructureRef: buildContractReference('DevCluster', name),
  });
  await until(async () => {
    const object = await fleet.api.get(resourcePath('Cluster', fleet.namespace, name));
    assert.deepEqual(
      ['ControlPlaneInitialized', 'ControlPlaneAvailable'].map((type) =>
        dig(findCondition(object, type), 'reason'),
      ),
      ['ObjectDoesNotExist', 'ObjectDoesNotExist'],
    );
  });
  const cluster = await Cluster.install(fleet, name, {
    hasPolicy: true,
    release: { dependsOn: [policyDependency(name)] },
  });
  await cluster.waitUntilRunning(revision);
  assert.equal(fleet.kubeadm.nodes.size, 1);
}

async function startOldCluster(
  fleet: Fleet,
  name: string,
  tool: 'helm' | 'kubectl',
  replicas = 1,
): Promise<Cluster> {
  const cluster = await Cluster.installWithoutFlux(fleet, name, tool, { replicas });
  await until(async () => {
    await cluster.assertMachinesHave(undefined);
    await cluster.assertLooksHealthy();
  });
  await backdateCluster(fleet.management.controlPlane.etcdUrl, fleet.namespace, name);
  const { metadata } = await fleet.api.get(resourcePath('Cluster', fleet.namespace, name));
  fleet.record(`${name}: runs since ${metadata.creationTimestamp}`);
  return cluster;
}

async function adopt(fleet: Fleet, members: Member[], commits: Commits, updates: number): Promise<void> {
  if (commits === 'two commits') {
    await commit(
      fleet,
      members.flatMap((member) => buildObjects(member, false)),
    );
    for (const { cluster } of members) await cluster.waitUntilRunning(undefined);
  }
  const objects = members.flatMap((member) => buildObjects(member, true));
  const file = fleet.writeFile('forecast.yaml', ...objects);
  for (const command of [['diff'], ['adopt', '--check']]) {
    const { code, output } = await fleet.command(...command, '-f', file);
    fleet.record(`$ ${command.join(' ')}\n${output}`);
    const expected = command[0] === 'diff' ? updates : `${members.length} control planes`;
    assert.match(output, new RegExp(` ${expected} would be updated`));
    assert.equal(code, 1);
  }
  await commit(fleet, objects);
}

function buildObjects({ annotations, cluster, release }: Member, hasPolicy: boolean): object[] {
  const { name } = cluster;
  return [
    deploymentManifest(name, hasPolicy ? { auditPolicy: POLICY } : {}, annotations),
    cluster.buildRelease({ ...release, ...(hasPolicy && { dependsOn: [policyDependency(name)] }) }),
  ];
}

async function commit(fleet: Fleet, objects: object[]): Promise<void> {
  fleet.record(
    await fleet.runTool(
      'kubectl',
      'apply',
      '--server-side',
      '-f',
      fleet.writeFile('commit.yaml', ...objects),
    ),
  );
}

async function listMachineNames(cluster: Cluster): Promise<string[]> {
  return (await cluster.listMachines()).map(({ name }) => name);
}
