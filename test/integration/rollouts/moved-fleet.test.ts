import { objectPath } from '../../../src/framework/kube/resources.ts';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import type { ControlPlaneKind } from '../../support/control-planes.ts';
import { deploymentManifest, METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import {
  capiClusters,
  clusterDeployments,
  configMaps,
  controllerRevisions,
  helmReleases,
  machines,
} from '../../support/kinds.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { hold, install, METADATA, getControlPlanes, REQUEST, rollOut } from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

/**
 * A fleet moves to a new management cluster, represented by a new namespace. `clusterctl move` copies the Cluster API objects, paused and
 * without status, and the ConfigMaps, but no ControllerRevisions. Everything else comes from Git, so the values have no policy reference.
 */

const KINDS = {
  kubeadm: 'KubeadmControlPlane',
  hosted: 'K0smotronControlPlane',
  k0s: 'K0sControlPlane',
  rke2: 'RKE2ControlPlane',
} as const satisfies Record<string, ControlPlaneKind>;
type Name = keyof typeof KINDS;
const NAMES = Object.keys(KINDS) as Name[];

/** The old management cluster. Its operator is stopped. */
let origin: Scenario;
let s: Scenario;

beforeAll(async () => {
  origin = await Scenario.startWithoutFlux('origin', { settings: { pollIntervalMs: 300 } });
  await origin.fleet.createPolicy('p');
  await Promise.all(NAMES.map((name) => install(origin, name, { kind: KINDS[name] })));
  await origin.settledWrites();
  await origin.operator.stop();
});
afterAll(() => origin.stop());
beforeEach(async () => {
  s = await Scenario.startWithoutFlux('moved', { settings: { pollIntervalMs: 300 } });
});
afterEach(() => s.stop());

const forEachCluster = <T>(action: (name: Name) => Promise<T>) => Promise.all(NAMES.map(action));
const listNodes = async (name: Name) => (await getControlPlanes(s).step(name)).plane.nodes;

/** Creates a paused control plane that runs the policy. Returns a function that writes the status that the move has lost. */
async function moveControlPlane(name: Name): Promise<() => Promise<void>> {
  const { api, namespace } = s;
  await getControlPlanes(s).create(name, KINDS[name], 3, METADATA);
  const ownMachines = await api.list(machines(namespace), {
    labelSelector: `cluster.x-k8s.io/cluster-name=${name}`,
  });
  const paths = [
    ...ownMachines.map(({ metadata }) => machines(namespace, metadata.name)),
    objectPath(getControlPlaneVersions(KINDS[name])[0], { namespace, name }),
    capiClusters(namespace, name),
  ];
  const objects = await Promise.all(paths.map(async (path) => ({ path, object: await api.get(path) })));
  await api.mergePatch(capiClusters(namespace, name), { spec: { paused: true } });
  for (const path of paths) await api.mergePatch(`${path}/status`, { status: null });
  return async () => {
    for (const { path, object } of objects) await api.patchStatus(path, object.status ?? {});
  };
}

async function moveConfigMap(name: Name): Promise<void> {
  const { data, metadata } = await s.api.get(configMaps(origin.namespace, `${name}-audit-policy`));
  const { annotations, labels, ownerReferences } = metadata;
  await s.api.create(configMaps(s.namespace), {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: metadata.name, annotations, labels, ownerReferences },
    data,
  });
}

/** Applies a cluster's objects, with a separate wave for each cluster. */
async function applyFromGit(name: Name, suspend = true): Promise<void> {
  const wave = { 'auditpolicy.dev/wave': String(NAMES.indexOf(name)) };
  await s.api.create(clusterDeployments(s.namespace), deploymentManifest(name, { auditPolicy: 'p' }, wave));
  await s.fleet.createRelease(name, {}, { suspend });
}

const unpause = (name: Name) => s.api.mergePatch(capiClusters(s.namespace, name), { spec: { paused: null } });

/** Simulates Flux and the chart, which renders the control plane from the current values. */
async function runFlux(name: Name): Promise<void> {
  await getControlPlanes(s).followValues(name, KINDS[name], await s.fleet.release(name));
  await s.flux.settle(s.namespace, name);
}

/** Halts the policy that the fleet runs, and shows that the halt stops a cluster that does not run it. */
async function halt(): Promise<void> {
  const [revision] = await s.api.list(controllerRevisions(origin.namespace), {
    labelSelector: 'auditpolicy.dev/hash',
  });
  const { name, labels } = revision!.metadata;
  const annotations = {
    'auditpolicy.dev/broke': JSON.stringify({ gone: 'Flux has rolled it back' }),
    'auditpolicy.dev/broke-at': new Date().toISOString(),
  };
  await s.api.create(controllerRevisions(s.namespace), {
    ...revision,
    metadata: { name, labels, annotations },
  });
  await getControlPlanes(s).create('unaudited', KINDS.kubeadm);
  await s.fleet.createRelease('unaudited');
  await s.flux.settle(s.namespace, 'unaudited');
  await s.settledWrites();
  await s.fleet.createDeployment('unaudited', { auditPolicy: 'p' });
  await s.waitFor('unaudited', 'False', 'ChangeHalted');
}

test.each([
  { given: 'a move', hasConfigMaps: true, suspend: true, isHalted: false },
  { given: 'a move during a halt', hasConfigMaps: true, suspend: true, isHalted: true },
  { given: 'a rebuild from Git', hasConfigMaps: false, suspend: false, isHalted: false },
])(
  'after $given, references are restored before Flux runs, regardless of holds and rollout waves, and no node is replaced',
  async ({ hasConfigMaps, isHalted, suspend }) => {
    await s.fleet.createPolicy('p', METADATA_RULES);
    await hold(s, 'p');
    if (isHalted) await halt();
    const statusWriters = await forEachCluster(moveControlPlane);
    if (hasConfigMaps) await forEachCluster(moveConfigMap);
    await forEachCluster((name) => applyFromGit(name, suspend));
    await forEachCluster((name) => s.waitForHash(name, METADATA));
    await forEachCluster((name) => s.waitForContent(name, 'level: Metadata'));

    await forEachCluster(unpause);
    await s.settledWrites();
    await Promise.all(statusWriters.map((write) => write()));
    const nodes = await forEachCluster(listNodes);
    await forEachCluster(async (name) => {
      await s.api.mergePatch(helmReleases(s.namespace, name), { spec: { suspend: false } });
      await runFlux(name);
    });
    await s.settledWrites();
    await forEachCluster((name) => s.waitFor(name, 'True', 'Succeeded', METADATA));
    expect(await forEachCluster(listNodes)).toEqual(nodes);
    expect(await forEachCluster((name) => s.hash(name))).toEqual(NAMES.map(() => METADATA));
  },
);

describe('a policy edit that is on hold', () => {
  let writeStatus: () => Promise<void>;
  beforeEach(async () => {
    await s.fleet.createPolicy('p', REQUEST_RULES);
    await hold(s, 'p');
    writeStatus = await moveControlPlane('kubeadm');
  });

  test('an edit stays on hold after the clusters are moved, and the suggested resume command does not replace any nodes', async () => {
    await moveConfigMap('kubeadm');
    await applyFromGit('kubeadm');
    await s.waitForHash('kubeadm', METADATA);
    await unpause('kubeadm');
    await writeStatus();
    const nodes = await listNodes('kubeadm');

    await s.settledWrites();
    await runPrintedCommand(await s.waitFor('kubeadm', 'False', 'HelmReleaseSuspended'), 'suspend');
    await runFlux('kubeadm');
    await s.waitUntilSettled('kubeadm');
    await s.settledWrites();
    await s.waitFor('kubeadm', 'False', 'ChangeHeld');
    await s.waitForContent('kubeadm', 'level: Metadata');
    expect(await s.hash('kubeadm')).toBe(METADATA);
    expect(await listNodes('kubeadm')).toEqual(nodes);
  });

  test('if a rebuild loses the running revision, an edit on hold is applied only when the suggested change-now command is run', async () => {
    await unpause('kubeadm');
    await writeStatus();
    await applyFromGit('kubeadm');
    const warning = `Do not resume it yet: Flux would remove hash ${METADATA}`;
    const message = await s.waitFor('kubeadm', 'False', 'HelmReleaseSuspended', warning);
    expect(await s.hash('kubeadm')).toBeUndefined();

    await runPrintedCommand(message, 'change-now');
    await s.waitForHash('kubeadm', REQUEST);
    await runPrintedCommand(await s.waitFor('kubeadm', 'Unknown', 'RollingOut', 'Resume it'), 'suspend');
    await rollOut(s, 'kubeadm', REQUEST);
  });
});
