import { planCluster } from '../../../../src/operator/plan/cluster.ts';
import { toFleetMember } from '../../../../src/operator/plan/rollout/fleet.ts';
import { changesValues, type Observed } from '../../../../src/operator/plan/types.ts';
import {
  capiCluster,
  configMap,
  delivered,
  deployment,
  helmRelease,
  metadata,
  observed,
  others,
  request,
  ROLLING,
  settings,
  type ConfigMapParts,
} from './fixtures.ts';

const plan = (cluster: Observed) => planCluster(cluster, settings);

describe('a HelmRelease that is created again, while 10 other clusters change', () => {
  const recreated = observed({ helmRelease: helmRelease({ status: {} }), fleet: others(10) });

  test('waits if Cluster API knows the cluster', () => {
    expect(plan({ ...recreated, capiCluster: capiCluster() }).actions.filter(changesValues)).toEqual([]);
  });

  test('gets its policy at once if nobody knows the cluster', () => {
    expect(plan(recreated).actions.filter(changesValues)).toMatchObject([{ hash: metadata.hash }]);
  });
});

describe('a rollout whose ConfigMap is deleted', () => {
  const lost = observed({
    helmRelease: delivered(metadata.hash, { status: ROLLING }),
    storedRevisions: [metadata.sha256],
  });

  test('keeps its slot until the ConfigMap is restored', () => {
    expect(toFleetMember(lost)?.takesSlot).toBe(true);
  });

  test('takes no slot in a paused cluster, where nothing is restored', () => {
    const paused = deployment({ auditPolicy: 'p' }, {}, { 'auditpolicy.dev/paused': 'true' });
    expect(toFleetMember({ ...lost, deployment: paused })?.takesSlot).toBe(false);
  });
});

describe('a ConfigMap that the values do not name, and whose ControllerRevision is deleted', () => {
  const record = `${request.hash}/applied/2026-11-01T10:00:00Z`;
  const recorded = { annotations: { 'auditpolicy.dev/changes': record } };
  const cleared = {
    annotations: {
      'auditpolicy.dev/changes': `none/applied/2026-11-01T10:30:00Z ${record}`,
      'auditpolicy.dev/released-at': '2026-11-01T10:30:00Z',
    },
  };
  const cluster = (parts: ConfigMapParts) => observed({ configMap: configMap(request, parts) });

  test.each([
    ['the policy was cleared', cleared],
    ['the HelmRelease was recreated', recorded],
  ])('gets another policy after %s', (_case, parts) => {
    expect(plan(cluster(parts)).actions.filter(changesValues)).toMatchObject([{ hash: metadata.hash }]);
  });

  test('is deleted after its retention', () => {
    const { actions } = plan({ ...cluster(cleared), deployment: deployment({}) });
    expect(actions).toMatchObject([{ type: 'DeleteConfigMap' }]);
  });

  test('is foreign if it has other bytes than its record names', () => {
    const { actions, condition } = plan(cluster({ ...recorded, data: { policy: 'theirs' } }));
    expect(condition).toMatchObject({ reason: 'NameConflict' });
    expect(actions).toEqual([]);
  });
});
