import { HELM_RELEASES } from '../../../src/api/kinds.ts';
import { isKubeError } from '../../../src/framework/kube/errors.ts';
import type { Api } from '../../support/api.ts';
import { sharedApi, sharedKubeconfig, sharedOperatorKubeconfig } from '../../support/api.ts';
import { deploymentManifest, releaseManifest } from '../../support/fleet.ts';
import { clusterDeployments, configMaps, helmReleases } from '../../support/kinds.ts';
import {
  createTestClient,
  startReflector,
  stopReflectors,
  withoutWatchList,
} from '../../support/kube-client.ts';
import { createNamespace } from '../../support/namespace.ts';
import { buildProgram, OperatorProcess, type BuiltProgram } from '../../support/operator-process.ts';

const OBJECTS = 15;
/**
 * A heap size that is enough for the operator, but less than the 54 MB that the test writes. Under the chart's memory limit the heap is 384
 * MiB, which corresponds to 300 objects.
 */
const HEAP_MIB = 40;

let api: Api;
let program: BuiltProgram;
let namespace: string;
beforeAll(async () => {
  program = buildProgram();
  api = await sharedApi();
  namespace = await createNamespace(api, 'memory');
  for (let i = 0; i < OBJECTS; i += 1) await createLargeObject(`c${i}`);
}, 120_000);
afterAll(() => {
  api.close();
  program.remove();
});

const LABELS = { 'app.kubernetes.io/managed-by': 'audit-policy-operator' };
const TEXT = 'x'.repeat(1_200_000);

/** Creates one object of each kind, with a megabyte in a field that the operator reads. */
function createLargeObject(name: string): Promise<unknown> {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Secret', name, uid: TEXT }];
  const metadata = { name: `${name}-audit-policy`, labels: LABELS, ownerReferences };
  const values = { audit: { policyRef: { hash: TEXT } } };
  return Promise.all([
    api.create(configMaps(namespace), { apiVersion: 'v1', kind: 'ConfigMap', metadata }),
    api.create(clusterDeployments(namespace), deploymentManifest(name, { auditPolicy: TEXT })),
    api.create(helmReleases(namespace), releaseManifest(name, values)),
  ]);
}

test('the operator starts with a small heap even if every object is a megabyte in size', async () => {
  const operator = new OperatorProcess(program, sharedOperatorKubeconfig(), namespace, [], {
    NODE_OPTIONS: `--max-old-space-size=${HEAP_MIB}`,
  });
  try {
    const ended = operator.ended.then(() => operator.err);
    expect(await Promise.race([operator.waitForLog('ready'), ended])).toHaveProperty('msg');
  } finally {
    await operator.kill();
  }
});

test('the operator retries an oversized list request with a smaller page size', async () => {
  const connected = createTestClient(sharedKubeconfig());
  const listWatcher = connected.client.listWatcher(HELM_RELEASES, { namespace });
  const { reflector, store } = startReflector({ listWatcher: withoutWatchList(listWatcher) });
  await reflector.ready;
  await stopReflectors();
  connected.close();
  expect(store.size).toBe(OBJECTS);
  const lists = connected.exchanges.filter(({ verb }) => verb === 'list');
  expect(lists.map(({ error }) => isKubeError(error, 'TooLarge'))).toEqual([true, true, false, false]);
});
