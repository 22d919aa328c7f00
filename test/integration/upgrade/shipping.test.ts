// Today's program opens the shipping that each release has left. One API server stands for both clusters.
import { appendFileSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { evaluateReceipt, findAppliedReceipt } from '../../../src/operator/plan/objects/shipping.ts';
import { readFiles, readSavedShipping, writeFiles } from '../../fixtures/released/shipping.ts';
import { startFleet, type Fleet } from '../../shipper/fleet.ts';
import { addNode } from '../../shipper/node.ts';
import { OtlpStore } from '../../shipper/store.ts';
import { parseManifests } from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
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
    expect(evaluateReceipt(findAppliedReceipt(binding) ?? '', workloads, proof, log)).toBe('shipped');
  });

  test("running enrol again upgrades the manifests, keeps the user's edits and the login, and moves the shipping once Flux cannot prune it", async () => {
    const folder = join(root, 'audit');
    const workloads = join(folder, 'shipping/workloads.yaml');
    const sync = `kubectl apply -k ${folder}
      kubectl label clusterresourceset -n fleet --all kustomize.toolkit.fluxcd.io/name=audit --overwrite`;
    const edited = saved.folder['shipping/workloads.yaml']!.replace(
      'kind: ServiceAccount\nmeta',
      'kind: ServiceAccount\nimagePullSecrets: [{name: own}]\nmeta',
    );
    writeFiles(folder, { ...saved.folder, 'shipping/workloads.yaml': edited });
    await fleet.create('fleet/edge-1');
    await fleet.shell(sync);
    const before = readFiles(folder);
    const enrol = async (...args: string[]) => {
      expect(await fleet.run('enrol', folder, '-A', ...args)).toMatchObject({ code: 0 });
      return (await fleet.shell(`kubectl kustomize ${folder}`)).includes('kind: ClusterResourceSet');
    };
    const [, store = ''] = /--store=(\S+)/.exec(edited) ?? [];
    for (let run = 0; run < 2; run++) expect(await enrol()).toBe(true);
    await fleet.shell(sync);
    expect(await enrol()).toBe(false);
    expect(await fleet.shell(`kubectl apply -k ${folder}/shippers`)).not.toContain('created');
    expect(await fleet.shell('kubectl get clusterresourcesets -A -o yaml')).not.toContain('prune');
    const upgraded = readFiles(folder);
    expect([await enrol(), readFiles(folder), upgraded['base/policy.yaml']]).toEqual([
      false,
      upgraded,
      before['base/policy.yaml'],
    ]);

    const text = readFileSync(workloads, 'utf8');
    expect(text.match(/imagePullSecrets/g)).toHaveLength(2);
    expect(text).toMatch(/secretName: audit-store,/);
    await fleet.create('other/edge-2');
    await fleet.run('enrol', join(root, 'new'), '-n', 'other', '--first', 'edge-2', '--store', store);
    const listParts = (path: string) =>
      ['set.yaml', 'workloads.yaml']
        .flatMap((file) => parseManifests(readFileSync(join(path, 'shipping', file), 'utf8')))
        .flatMap(({ kind, metadata, spec }) => {
          const pod = dig(spec, 'template', 'spec');
          const {
            args = [],
            image,
            resources,
          } = (dig(pod, 'containers', 0) ?? {}) as Record<string, string[]>;
          return [
            [
              kind,
              dig(metadata, 'name'),
              dig(metadata, 'namespace'),
              dig(pod, 'serviceAccountName'),
              image,
              resources,
            ],
            ...args,
          ];
        })
        .map((part) => JSON.stringify(part))
        .sort();
    expect(listParts(folder)).toEqual(listParts(join(root, 'new')));
  });

  test("the API server accepts the upgraded shipper with the user's large memory request", async () => {
    const folder = join(root, 'large');
    const text = saved.folder['shipping/workloads.yaml']!.replace('memory: 128Mi', 'memory: 2Gi');
    writeFiles(folder, { ...saved.folder, 'shipping/workloads.yaml': text });
    expect((await fleet.run('enrol', folder, '-n', 'fleet')).out).toContain('store-login');
    const path = join(folder, 'shipping/workloads.yaml');
    const shipper = parseManifests(readFileSync(path, 'utf8')).find(({ kind }) => kind === 'DaemonSet');
    const moved = { ...shipper, metadata: { name: 'large', namespace: 'default' } };
    const file = files.write('large.json', JSON.stringify(moved));
    expect(await fleet.shell(`kubectl create --dry-run=server -o yaml -f ${file}`)).toMatch(
      /--login-for.*2Gi/s,
    );
  });

  test('with an image from another registry, enrol keeps the manifests until it is given an image', async () => {
    const folder = join(root, 'mirror');
    const text = saved.folder['shipping/workloads.yaml']!.replaceAll('image: ', 'image: mirror.example/');
    writeFiles(folder, { ...saved.folder, 'shipping/workloads.yaml': text });
    const isUpgraded = async (...args: string[]) => {
      await fleet.run('enrol', folder, '-n', 'fleet', ...args);
      return readFiles(folder)['shipping/workloads.yaml']?.includes('--login-for');
    };
    expect([await isUpgraded(), await isUpgraded('--image', 'mirror.example/operator:latest')]).toEqual([
      false,
      true,
    ]);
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
