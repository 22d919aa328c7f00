// Pastes the guides from `helm install` to "Done", with the real chart, operator and plugin. Cluster API is simulated.
// The long test `machines` runs the quick start's last step, which needs a kubelet.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { ChartNode } from '../../support/chart-node.ts';
import { ControlPlanes, installKubeadmCrd } from '../../support/control-planes.ts';
import { buildControlPlane, kubeadmControlPlanes } from '../../support/injection-server.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { capiClusters, namespaces } from '../../support/kinds.ts';
import { buildCluster } from '../../support/kubeadm-fleet.ts';
import { buildQuickProgram } from '../../support/operator-process.ts';
import { Reader, readSectionCommands } from '../../support/reader.ts';
import { readShownCommands, toOutputPattern } from '../../support/shown-commands.ts';

const KIND = 'KubeadmControlPlane';
const SHOWN = readShownCommands('docs/quick-start/injection.md');
const STEPS = SHOWN.slice(0, SHOWN.findIndex(({ command }) => command.includes('--watch')) + 1);
const README_STEPS = readShownCommands('README.md').slice(0, STEPS.length);
const PRODUCTION = Array.from({ length: 11 }, (_, index) => `edge-${index + 1}`);

const program = buildQuickProgram(1000);
const generations = new Map<string, number | undefined>();
const updates: string[] = [];
let server: ControlPlane;
let api: Api;
let node: ChartNode;
let reader: Reader;

async function createCluster(namespace: string, name: string): Promise<void> {
  if (!(await api.find(namespaces(namespace))))
    await api.create(namespaces(), { metadata: { name: namespace } });
  await api.create(
    kubeadmControlPlanes(namespace),
    buildControlPlane(`${name}-cp`, undefined, { labels: { 'cluster.x-k8s.io/cluster-name': name } }),
  );
  await api.create(capiClusters(namespace), buildCluster(name));
  await new ControlPlanes(api, namespace).setRolledOut(name, KIND, true);
  generations.set(name, 1);
}

/** Finishes the update of each control plane whose spec has changed. */
async function finishUpdates(): Promise<void> {
  for (const { metadata } of await api.list(
    '/apis/controlplane.cluster.x-k8s.io/v1beta2/kubeadmcontrolplanes',
  )) {
    const name = metadata.name.replace(/-cp$/, '');
    if (generations.get(name) === metadata.generation) continue;
    generations.set(name, metadata.generation);
    updates.push(name);
    await new ControlPlanes(api, metadata.namespace ?? '').setRolledOut(name, KIND, true);
  }
}

async function paste(command: string): Promise<{ code: unknown; out: string }> {
  const work = { isOver: false };
  const answer = reader.run(`cd ~; ${command}`).finally(() => (work.isOver = true));
  while (!work.isOver) await Promise.all([finishUpdates(), sleep(500)]);
  return answer;
}

beforeAll(async () => {
  server = await startControlPlane();
  api = await apiFromKubeconfig(server.kubeconfig);
  await installCrdFiles(api, (await fetchUpstreamCrds()).slice(1));
  await installCrdFiles(api, await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-shipping.lock')));
  await installKubeadmCrd(api);
  node = new ChartNode(api, program, 500);
  reader = await Reader.start(server.kubeconfig);
  await createCluster('fleet', 'staging');
  for (const [index, name] of PRODUCTION.entries()) await createCluster(index < 8 ? 'fleet' : name, name);
});
afterAll(async () => {
  await Promise.all([reader.stop(), node.stop()]);
  program.remove();
  api.close();
  await server.stop();
});

test('the installation and seven commands update each of twelve clusters once, staging first', async () => {
  const install =
    readSectionCommands('docs/install.md').find((each) => each.startsWith('helm install')) ?? 'false';
  expect(await reader.run(install)).toMatchObject({ code: 0 });
  expect(STEPS).toHaveLength(7);
  for (const [index, { command, output }] of STEPS.entries()) {
    const answer = await paste(command);
    expect(answer).toEqual({
      code: command.includes('diff') ? 1 : 0,
      out: expect.stringMatching(toOutputPattern(output)) as unknown,
    });
    expect(answer.out).toMatch(toOutputPattern(README_STEPS[index]?.output ?? ''));
  }
  expect([updates[0], ...updates.slice(1).sort()]).toEqual(['staging', ...PRODUCTION.toSorted()]);
}, 600_000);

test('the same commands add a thirteenth cluster', async () => {
  updates.length = 0;
  await createCluster('edge-12', 'edge-12');
  let printed = '';
  for (const { command } of STEPS) printed += (await paste(command)).out;
  expect(printed).toMatch(/Added 1 cluster .* 13 of 13 clusters done/s);
  expect(updates).toEqual(['edge-12']);
});
