import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { ControlPlanes, installKubeadmCrd } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet } from '../../support/fleet.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { installCrdFiles, installCrds, type CrdSet } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import { startKcm } from '../../support/kcm-stand-in.ts';
import { auditPolicies, auditReports, clusterDeployments } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { unpackQuickRelease, OperatorProcess } from '../../support/operator-process.ts';
import { Scenario } from '../../support/scenario.ts';

/** Helm may upgrade the operator and leave its CRDs as they are. Their schemas prune every field that the release did not know. */

const HASH = 'da099788';

describe.each<CrdSet>(['standalone', 'kcm'])('with the CRD set %s', (set) => {
  const isKcm = set === 'kcm';
  let controlPlane: ControlPlane;
  let api: Api;
  beforeAll(async () => {
    controlPlane = await startControlPlane();
    api = await apiFromKubeconfig(controlPlane.kubeconfig);
    await Promise.all([installCrds(api, set), installKubeadmCrd(api)]);
  });
  afterAll(async () => {
    api.close();
    await controlPlane.stop();
  });

  async function installReleasedCrds(): Promise<void> {
    const all = gunzipSync(readFileSync('test/fixtures/released/crds.yaml.gz')).toString();
    // Alongside KCM, the operator owns only the report CRD.
    const ours = all
      .split(/^---\n/m)
      .filter((text) => text !== '' && (!isKcm || text.includes('kind: ClusterAuditReport')));
    const file = join(controlPlane.dir, 'crds.yaml');
    writeFileSync(file, ours.join('---\n'));
    await installCrdFiles(api, [file]);
  }

  test('after an upgrade, the operator reports RolledOut and goes idle without starting a rollout', async () => {
    await installReleasedCrds();
    const { kubeconfig } = controlPlane;
    const namespace = await createNamespace(api, 'old-crds');
    const f = fleet(api, namespace);
    const program = unpackQuickRelease();
    const old = new OperatorProcess(program, kubeconfig, namespace);
    const others = [
      createFluxStandIn(api).run({ namespace, intervalMs: 50 }),
      ...(isKcm ? [startKcm(api, { namespace })] : []),
    ];
    const conditions = async (path: string) => dig(await api.get(path), 'status', 'conditions');
    let s: Scenario | undefined;
    try {
      await f.createPolicy('p');
      await new ControlPlanes(api, namespace).create('c', 'KubeadmControlPlane', 3, HASH);
      if (!isKcm) await f.createRelease('c');
      await f.createDeployment('c', { auditPolicy: 'p' });
      const cluster = isKcm ? auditReports(namespace, 'c') : clusterDeployments(namespace, 'c');
      const conditionCount = isKcm ? 2 : 1;
      await eventually(async () =>
        expect(await conditions(cluster)).toMatchObject(Array(conditionCount).fill({ reason: 'Succeeded' })),
      );
      await old.stop();
      const { generation } = (await f.release('c')).metadata;

      s = Scenario.adopt(await apiFromKubeconfig(kubeconfig), namespace, {
        kubeconfig,
        countIntervalMs: 300,
      });
      await eventually(async () =>
        expect(await conditions(isKcm ? cluster : auditPolicies(namespace, 'p'))).toMatchObject([
          { status: 'True' },
          { type: 'RolledOut', status: 'True', reason: 'Succeeded' },
        ]),
      );
      // A pruned field would be rewritten every second.
      await s.writesAfterQuiet(1500);
      expect(s.writesSince(0).filter((write) => write.includes('HelmRelease/'))).toEqual([]);
      expect((await f.release('c')).metadata.generation).toBe(generation);
    } finally {
      await Promise.all([old, s, ...others].map(async (each) => each?.stop()));
      program.remove();
    }
  });
});
