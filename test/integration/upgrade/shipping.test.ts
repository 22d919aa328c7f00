// Today's program opens the shipping that each release has left. One API server stands for both clusters.
import { appendFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { evaluateProof, findAppliedProof } from '../../../src/operator/plan/objects/shipping.ts';
import { readFiles, readSavedShipping, writeFiles } from '../../fixtures/released/shipping.ts';
import { startFleet, type Fleet } from '../../shipper/fleet.ts';
import { addNode } from '../../shipper/node.ts';
import { OtlpStore } from '../../shipper/store.ts';
import { eventually } from '../../support/eventually.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const files = new TestFolder();
afterAll(() => files.remove());

describe.each(readSavedShipping())('the shipping of $version', (saved) => {
  const root = join(dirname(files.write('README', '')), saved.version);
  let fleet: Fleet;
  beforeAll(async () => {
    fleet = await startFleet();
  });
  afterAll(() => fleet.stop());

  test('the operator still finds that the cluster has shipped', () => {
    const [workloads, proof, , binding] = Object.values(saved.managementCluster);
    const log = '/var/log/audit-policy-operator/audit.log';
    expect(evaluateProof(findAppliedProof(binding) ?? '', workloads, proof, log)).toBe('shipped');
  });

  test('running enrol again changes no file', async () => {
    const folder = join(root, 'audit');
    writeFiles(folder, saved.folder);
    await fleet.create('fleet/edge-1');
    await fleet.shell(`kubectl apply -k ${folder}`);
    expect(await fleet.run('enrol', folder, '-A')).toMatchObject({ code: 0 });
    expect(readFiles(folder)).toEqual(saved.folder);
  });

  test('with the applied arguments and roles, a guard holds the drain until each unsent event has shipped once', async () => {
    // The proof is left out, so that the shipper must create it again.
    for (const [path, object] of Object.entries(saved.workloadCluster).slice(0, -2))
      await fleet.admin.create(dirname(path), {
        ...object,
        metadata: { ...object.metadata, resourceVersion: undefined },
      });
    writeFiles(root, saved.node);
    const [node, store] = await Promise.all([addNode(fleet.admin, fleet.server, root), OtlpStore.start()]);
    for (const name of ['shipper', 'guard'] as const) await node.createPod(name);
    store.reply = () => ({ status: 503 });
    const shipper = await node.startShipper(`--store=${store.url}`);
    try {
      const event = '{"kind":"Event"}';
      appendFileSync(node.log, `${event}\n`);
      await node.cordon(true);
      const guard = await node.evictGuard();
      await guard.hold();
      store.reply = () => ({ status: 200 });
      expect(await guard.ended).toBe(0);
      expect(store.bodies).toEqual([...saved.unsent, event]);
      await eventually(() => fleet.admin.get(Object.keys(saved.workloadCluster).at(-2)!));
    } finally {
      await shipper.stop();
      store.close();
    }
  });
});
