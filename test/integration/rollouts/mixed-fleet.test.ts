import { setTimeout as sleep } from 'node:timers/promises';
import { HELM_RELEASES } from '../../../src/api/kinds.ts';
import { readIdentity } from '../../../src/framework/runtime/object-identity.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments } from '../../support/kinds.ts';
import { createTestClient, startReflector, stopReflectors } from '../../support/kube-client.ts';
import { asObject } from '../../support/kube-object.ts';
import { Providers, type Shape } from '../../support/providers.ts';
import { Scenario } from '../../support/scenario.ts';

const KINDS = [
  'K0sControlPlane',
  'K0smotronControlPlane',
  'KubeadmControlPlane',
  'RKE2ControlPlane',
  'AWSManagedControlPlane',
] as const;
const OF_EACH = 8;

/** The last cluster of each kind has one node. */
const shapes = new Map<string, Shape>(
  KINDS.flatMap((kind) =>
    Array.from({ length: OF_EACH }, (_, index) => {
      const nodes = index === OF_EACH - 1 ? 1 : 3;
      return [`${kind.replace('ControlPlane', '').toLowerCase()}-${index}`, { kind, nodes }] as const;
    }),
  ),
);

test('one policy reaches 40 clusters of five kinds, each cluster reports its result, and the operator goes idle', async () => {
  const s = await Scenario.startWithoutFlux('trial', {
    settings: { pollIntervalMs: 300, maxConcurrentChanges: 0, canary: false },
    countIntervalMs: 100,
  });
  const direct = createTestClient(sharedKubeconfig(), 'witness');
  try {
    const getShape = (name: string) => shapes.get(name) ?? { kind: KINDS[0], nodes: 3 };
    const providers = new Providers(s.api, s.namespace, getShape);
    startReflector({
      listWatcher: direct.client.listWatcher(HELM_RELEASES, { namespace: s.namespace }),
      project: (raw) => {
        providers.record(asObject(raw));
        return readIdentity(raw);
      },
    });
    await s.fleet.createPolicy('p', METADATA_RULES);
    const names = [...shapes.keys()];
    await Promise.all(
      names.map(async (name) => {
        await providers.create(name);
        await s.fleet.createRelease(name);
        await s.flux.settle(s.namespace, name);
        await s.fleet.createDeployment(name, { auditPolicy: 'p' });
      }),
    );
    const found = new Map<string, string[]>();
    await eventually(async () => {
      found.clear();
      for (const deployment of await s.api.list(clusterDeployments(s.namespace))) {
        const { name } = deployment.metadata;
        const reason = String(dig(deployment, 'status', 'conditions', 0, 'reason'));
        const message = String(dig(deployment, 'status', 'conditions', 0, 'message'));
        const answer = message.includes('has 1 node') ? `${reason}, one node` : reason;
        found.set(answer, [...(found.get(answer) ?? []), name]);
      }
      expect(found.get('Succeeded')).toHaveLength(29);
    });
    found.delete('Succeeded');
    expect(Object.fromEntries(found)).toEqual({
      NotConsumed: names.filter((name) => name.startsWith('awsmanaged')),
      'ConsentNeeded, one node': ['k0s-7'],
      'Succeeded, one node': ['kubeadm-7', 'rke2-7'],
    });
    await eventually(async () => {
      const { status } = await s.api.get(auditPolicies(s.namespace, 'p'));
      expect(status).toMatchObject({ clusters: 40, clustersInPlace: 31 });
    });
    await s.settledWrites();
    const from = s.operator.exchanges.length;
    await sleep(1000);
    const idle = s.operator.exchanges.slice(from).filter(({ isStream }) => !isStream);
    expect(idle.map(({ method, path }) => `${method} ${path}`)).toEqual([]);
  } finally {
    await stopReflectors();
    direct.close();
    await s.stop();
  }
});
