import { sharedApi, type Api } from '../../support/api.ts';
import { ControlPlanes } from '../../support/control-planes.ts';
import { asArray, dig } from '../../support/json.ts';
import { capiClusters, machines, statefulSets } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';

/** The provider stand-in writes its model to a real API server, whose CRDs must preserve every status field. */

let api: Api;
let namespace: string;
let planes: ControlPlanes;
beforeAll(async () => {
  api = await sharedApi();
  namespace = await createNamespace(api, 'provider');
  planes = new ControlPlanes(api, namespace);
});
afterAll(() => {
  api.close();
});

const isBad = (hash: string | undefined) => hash === 'deadly';
const controlPlanePath = (plural: string, name: string) =>
  `/apis/controlplane.cluster.x-k8s.io/v1beta2/namespaces/${namespace}/${plural}/${name}`;

function readConditions(object: unknown): Record<string, unknown> {
  const conditions = asArray(dig(object, 'status', 'conditions'), 'conditions');
  return Object.fromEntries(conditions.map((each) => [String(dig(each, 'type')), dig(each, 'status')]));
}

async function listMachines(cluster: string): Promise<string[]> {
  const labelSelector = `cluster.x-k8s.io/cluster-name=${cluster},cluster.x-k8s.io/control-plane`;
  return (await api.list(machines(namespace), { labelSelector })).map(({ metadata, status }) => {
    if (metadata.deletionTimestamp !== undefined) return 'deleting';
    return status?.nodeRef === undefined ? 'no node' : String(readConditions({ status }).Ready);
  });
}

test.each(['KubeadmControlPlane', 'RKE2ControlPlane', 'K0sControlPlane'] as const)(
  '%s: failed Machines are deleted and replaced',
  async (kind) => {
    const name = kind.toLowerCase();
    await planes.create(name, kind, 3, 'one');
    await planes.render(name, kind, 'deadly');
    await planes.step(name, { isBad });
    await planes.render(name, kind, 'two');
    await planes.step(name);
    expect(await listMachines(name)).toEqual(['True', 'True', 'True', 'no node']);
    await planes.deleteNode(name, `${name}-m3`);
    await planes.step(name, { steps: 3 });
    expect((await listMachines(name))[0]).toBe('deleting');
    await planes.step(name);
    expect(await listMachines(name)).toEqual(['True', 'True', 'True']);
  },
);

test('a paused KubeadmControlPlane does not observe changes to its spec', async () => {
  const read = async () => {
    const object = await api.get(controlPlanePath('kubeadmcontrolplanes', 'paused'));
    return {
      lag: Number(object.metadata.generation) - Number(object.status?.observedGeneration),
      ...readConditions(object),
    };
  };
  await planes.create('paused', 'KubeadmControlPlane', 3, 'one');
  await planes.pause('paused', 'control-plane-annotation');
  await planes.render('paused', 'KubeadmControlPlane', 'two');
  await planes.step('paused');
  expect(await read()).toMatchObject({ lag: 1, Paused: 'True', MachinesUpToDate: 'True' });
  await planes.pause('paused', undefined);
  await planes.step('paused', { steps: 1 });
  expect(await read()).toMatchObject({ lag: 0, Paused: 'False', MachinesUpToDate: 'False' });
});

test('after a hosted control plane is unpaused, its StatefulSet is not updated until an annotation on the control plane changes', async () => {
  const read = async () => {
    const { metadata, spec, status } = await api.get(statefulSets(namespace, 'kmc-hosted'));
    const file = dig(spec, 'template', 'spec', 'volumes', 0, 'configMap', 'items', 0, 'path');
    return [
      file,
      metadata.generation,
      status?.observedGeneration,
      status?.updatedReplicas,
      status?.readyReplicas,
    ];
  };
  await planes.create('hosted', 'K0smotronControlPlane', 1, 'one');
  await planes.pause('hosted', 'spec');
  await planes.render('hosted', 'K0smotronControlPlane', 'deadly');
  await planes.pause('hosted', undefined);
  await planes.step('hosted');
  expect(await read()).toEqual(['policy-one.yaml', 1, 1, 1, 1]);
  await api.mergePatch(controlPlanePath('k0smotroncontrolplanes', 'hosted'), {
    metadata: { annotations: { any: 'new' } },
  });
  await planes.step('hosted', { steps: 1 });
  expect(await read()).toEqual(['policy-deadly.yaml', 2, 1, 1, 1]);
  await planes.step('hosted', { isBad });
  expect(await read()).toEqual(['policy-deadly.yaml', 2, 2, 1, undefined]);
  expect(readConditions(await api.get(capiClusters(namespace, 'hosted')))).toMatchObject({
    ControlPlaneAvailable: 'False',
    RemoteConnectionProbe: 'False',
  });
});
