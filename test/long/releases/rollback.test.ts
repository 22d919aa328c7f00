import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { ControlPlanes } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, NONE_FOR_BOB, REQUEST_RULES } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { readConfigObjects, installObjects, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, capiClusters, clusterDeployments } from '../../support/kinds.ts';
import { OperatorProcess, unpackReleasedProgram } from '../../support/operator-process.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { Scenario } from '../../support/scenario.ts';
import { TimeLapse } from '../../support/time-lapse.ts';

/**
 * The program and permissions of the first commit with version 0.1.0, which predates consent, waves, halts and ControllerRevision
 * annotations.
 */
const RELEASED = join(REPO_ROOT, 'test/fixtures/released/program/0.1.0-first');
const METADATA = 'da099788';
const REQUEST = '61d03756';
const OTHER = 'df0a4853';
const UNREADABLE = 'has no permission to get k0scontrolplanes';

let controlPlane: ControlPlane;
let api: Api;
let kubeconfig: string;
let s: Scenario;
const time = new TimeLapse();

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api);
  // The API server must never have the current roles. It would still grant their permissions for some time after the test replaces them.
  const objects = [
    ...(await readConfigObjects('rbac')),
    ...(await readDocuments(join(RELEASED, 'role.yaml'))),
  ];
  const byName = new Map(objects.map((object) => [`${String(object.kind)}/${getName(object)}`, object]));
  await installObjects(api, [...byName.values()]);
  kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
  s = await Scenario.start(
    'rollback',
    { kubeconfig, clock: time.clock, settings: { pollIntervalMs: 300 } },
    api,
  );
});
afterAll(async () => {
  await s.stop();
  await controlPlane.stop();
});

const getName = (object: unknown) => String(dig(object, 'metadata', 'name'));

const annotate = (path: string, name: string, value: string | null) =>
  api.mergePatch(path, { metadata: { annotations: { [`auditpolicy.dev/${name}`]: value } } });

/** Creates an installed cluster whose control plane the old role cannot read, so that the current program holds changes back. */
async function createUnreadable(name: string, auditPolicy?: string): Promise<void> {
  if (auditPolicy === undefined) {
    await s.fleet.createRelease(name);
    await s.fleet.createDeployment(name);
    await s.waitUntilSettled(name);
  } else await s.deliver(name, auditPolicy);
  await api.create(capiClusters(s.namespace), {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: { name, labels: { 'helm.toolkit.fluxcd.io/name': name } },
    spec: { controlPlaneRef: { apiGroup: 'controlplane.cluster.x-k8s.io', kind: 'K0sControlPlane', name } },
  });
}

test('without permission to annotate ControllerRevisions, the operator still reports a failed rollout and delivers the fix', async () => {
  await s.fleet.createPolicy('breaking');
  await s.deliver('broken', 'breaking');
  await s.pauseFlux();
  await s.fleet.editPolicy('breaking', REQUEST_RULES);
  await s.waitForHash('broken', REQUEST);
  const planes = new ControlPlanes(api, s.namespace);
  await planes.create('broken', 'OtherControlPlane');
  await planes.takeDown('broken');
  await time.skipUntil(s, 'broken', 'RolloutFailed');
  await s.waitFor('broken', 'False', 'RolloutFailed', 'cannot patch resource "controllerrevisions"');
  await s.fleet.editPolicy('breaking', METADATA_RULES);
  await s.waitForHash('broken', METADATA);
  s.resumeFlux();
});

test('after an operator rollback, the older release does not change paused clusters, and Hold propagation blocks only policy edits', async () => {
  await s.fleet.createPolicy('p');
  await s.fleet.createPolicy('other', NONE_FOR_BOB);
  const clusters = ['edited', 'moved', 'cleared', 'first'];
  const hashes = () => Promise.all(clusters.map((name) => s.hash(name)));
  await Promise.all(clusters.map((name) => createUnreadable(name, name === 'first' ? undefined : 'p')));
  await s.settledWrites();
  await s.fleet.editPolicy('p', REQUEST_RULES);
  await s.fleet.setReference('moved', 'other');
  await s.fleet.setReference('cleared', null);
  await s.fleet.setReference('first', 'other');
  for (const name of clusters) await s.waitFor(name, 'False', 'RollInProgress', UNREADABLE);
  await s.operator.stop();

  for (const name of ['p', 'other']) await annotate(auditPolicies(s.namespace, name), 'propagation', 'Hold');
  for (const name of clusters) await annotate(clusterDeployments(s.namespace, name), 'paused', 'true');
  const program = unpackReleasedProgram('0.1.0-first');
  const released = new OperatorProcess(program, kubeconfig, s.namespace);
  try {
    for (const name of clusters) await s.waitFor(name, 'False', 'Paused');
    expect(await hashes()).toEqual([METADATA, METADATA, METADATA, undefined]);

    for (const name of clusters) await annotate(clusterDeployments(s.namespace, name), 'paused', null);
    await s.waitFor('edited', 'False', 'ChangeHeld');
    await eventually(async () => expect(await hashes()).toEqual([METADATA, OTHER, undefined, OTHER]));

    await annotate(auditPolicies(s.namespace, 'p'), 'propagation', null);
    await s.waitForHash('edited', REQUEST);
  } finally {
    await released.stop();
    program.remove();
  }
});

test('upgrading from the older release does not modify any HelmRelease or ConfigMap content', async () => {
  const clusters = ['cleared', 'edited', 'moved'];
  const contents = () => Promise.all(clusters.map(async (name) => (await s.configMap(name))?.data));
  const before = await contents();
  await s.restartOperator();
  await s.waitFor('edited', 'Unknown', 'RollingOut', UNREADABLE);
  await s.settledWrites();
  const writes = s.writesSince(0).filter((write) => !write.endsWith(' status'));
  const allowed = clusters.map((name) => `mergePatch ConfigMap/${name}-audit-policy`);
  expect(allowed).toEqual(expect.arrayContaining(writes));
  expect(await contents()).toEqual(before);
});
