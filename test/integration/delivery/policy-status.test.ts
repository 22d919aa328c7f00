import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('policy-status');
});
afterAll(() => s.stop());

const status = async (name: string) => (await s.api.get(auditPolicies(s.namespace, name))).status;

describe('ClusterAuditPolicy status, as read by kstatus', () => {
  test('the status of a valid policy is set to its hash, its rule count and Ready=True in a single write', async () => {
    await s.fleet.createPolicy('good', METADATA_RULES);
    await eventually(async () => {
      expect(await status('good')).toMatchObject({
        observedGeneration: 1,
        hash: 'da099788',
        rules: 1,
        conditions: [
          { type: 'Ready', status: 'True', reason: 'Accepted', observedGeneration: 1 },
          { type: 'RolledOut', status: 'True', reason: 'NoClusters', observedGeneration: 1 },
        ],
      });
    });
    await s.settledWrites();
    expect(s.writesSince(0)).toEqual(['apply ClusterAuditPolicy/good status']);
  });

  test('an invalid policy has Ready=False, Stalled=True and no hash until it is fixed', async () => {
    await s.fleet.editPolicy('good', [{ level: 'Metdt' }]);
    await eventually(async () => {
      const found = await status('good');
      expect(found).toMatchObject({
        observedGeneration: 2,
        conditions: [
          {
            type: 'Ready',
            status: 'False',
            reason: 'Refused',
            message: expect.stringContaining('Metadata') as string,
          },
          { type: 'Stalled', status: 'True' },
          { type: 'RolledOut', status: 'False', reason: 'PolicyRefused' },
        ],
      });
      expect(found).not.toHaveProperty('hash');
    });
    await s.waitForEvents('good', ['Warning PolicyRefused']);
    await s.fleet.editPolicy('good', METADATA_RULES);
    await eventually(async () => {
      const found = await status('good');
      expect(found).toMatchObject({ observedGeneration: 3, hash: 'da099788' });
      expect(dig(found, 'conditions')).toMatchObject([
        { type: 'Ready', status: 'True' },
        { type: 'RolledOut' },
      ]);
    });
  });

  test('a policy with its own apiVersion and kind is accepted with a warning', async () => {
    await s.api.create(auditPolicies(s.namespace), {
      apiVersion: 'k0rdent.mirantis.com/v1beta1',
      kind: 'ClusterAuditPolicy',
      metadata: { name: 'pasted' },
      spec: { policy: { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: METADATA_RULES } },
    });
    await eventually(async () => {
      const message = dig(await status('pasted'), 'conditions', 0, 'message');
      expect(message).toContain('apiVersion');
      expect(dig(await status('pasted'), 'hash')).toBe('da099788');
    });
  });
});

describe('cluster counts', () => {
  const counts = async (name: string) => {
    const found = await status(name);
    return { clusters: found?.clusters, inPlace: found?.clustersInPlace };
  };

  test('the policy status counts the clusters that reference the policy, and needs only a few writes to do so', async () => {
    const own = await Scenario.start('counts', { countIntervalMs: 3_000 });
    const startMs = performance.now();
    try {
      const policy = async () => (await own.api.get(auditPolicies(own.namespace, 'p'))).status;
      await own.fleet.createPolicy('p', METADATA_RULES);
      for (let index = 0; index < 6; index += 1) await own.deliver(`c-${String(index)}`, 'p');
      await own.fleet.createDeployment('without-release', { auditPolicy: 'p' });
      await eventually(async () => expect(await policy()).toMatchObject({ clusters: 7, clustersInPlace: 6 }));
      await own.fleet.setReference('c-0', null);
      await eventually(async () => expect(await policy()).toMatchObject({ clusters: 6, clustersInPlace: 5 }));
      const intervals = Math.floor((performance.now() - startMs) / 3_000);
      await own.writesAfterQuiet(3_500);
      const sent = own.operator.exchanges.filter(
        ({ method, path }) => method === 'PATCH' && path.endsWith('/clusterauditpolicies/p/status'),
      );
      // Allow for the first status, the write that withdraws its success, one write per interval, and one for the last change.
      expect(sent.length).toBeLessThanOrEqual(2 + intervals + 1);
    } finally {
      await own.stop();
    }
  });

  test('an unreferenced policy reports 0 clusters', async () => {
    await eventually(async () => expect(await counts('pasted')).toEqual({ clusters: 0, inPlace: 0 }));
  });
});
