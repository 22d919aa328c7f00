import type { Observed } from '../../../../../src/operator/plan/types.ts';
import type { Plane } from '../../../../support/provider/model.ts';
import { ERRORS } from '../../../../support/provider/objects.ts';
import * as f from '../fixtures.ts';
import {
  FLUX,
  KUBEADM,
  MINUTE,
  NEW,
  OLD,
  OTHER,
  PROMOTED,
  atRest,
  buildCapiCluster,
  cluster,
  fleet,
  givenUp,
  haltedBy,
  healthy,
  planMessage,
  withPolicy,
  evaluatePhase,
  buildPlan,
  planReason,
  type Parts,
} from './fixtures.ts';

const writes = (given: Observed) => buildPlan(given).actions.map(({ type }) => type);

describe('a single kubeadm node whose old Machine cannot be drained', () => {
  const draining = atRest(withPolicy({ ...healthy(KUBEADM, 1), cannotDrain: true }));
  // Observed with Cluster API 1.14.2: the draining Machine counts as an unhealthy etcd member, so the control plane is unavailable.
  const reporting = (isReachable: boolean): Plane => ({
    ...draining,
    clusterReport: { ...draining.clusterReport, available: 'False', isReachable },
  });

  test('the rollout is reported as stuck rather than failed while the API server is reachable', () => {
    const given = cluster(reporting(true), { minutes: 31 });
    expect([evaluatePhase(given), writes(given)]).toEqual(['stuck', ['MarkChange']]);
    expect(planMessage(given)).toContain(ERRORS.drain.message);
    expect(planMessage(given)).not.toContain('API server');
  });

  test('the revision is halted if the API server is down', () =>
    expect(writes(cluster(reporting(false), { minutes: 31 }))).toContain('RecordHalt'));
});

test.each<[string, string, boolean]>([
  ['1/1/old', 'denied by a webhook', true],
  ['1/1/old/failing', 'denied by a webhook', false],
  ['1/1/old/failing', 'context deadline exceeded', true],
])(
  'with the previous Helm release %s, a rollback with the error "%s" halts the revision: %s',
  (release, error, isHalted) => {
    const given = cluster(healthy(), { flux: givenUp(error, true), annotations: { release } });
    expect(writes(given).includes('RecordHalt')).toBe(isHalted);
    expect(planMessage(given).includes('fix the policy')).toBe(isHalted);
  },
);

describe('a running cluster that has no policy yet, when the revision is halted after passing its canary', () => {
  const { halt } = haltedBy('ns/a');
  const created = (minutesAfterHalt: number): Observed => {
    const plane = atRest(withPolicy(healthy(), 'none'));
    const given = cluster(plane, {
      values: 'none',
      desired: NEW,
      fleet: fleet({ desired: { ...PROMOTED, halt } }),
    });
    delete given.configMap;
    return {
      ...given,
      capiCluster: { ...buildCapiCluster(plane), createdMs: halt.sinceMs + minutesAfterHalt * MINUTE },
    };
  };

  test.each([-1, 1])(
    'a cluster that was created %d minutes after the halt waits, and reports that it is not being audited',
    (minutes) => {
      expect(planReason(created(minutes))).toBe('ChangeHalted');
      expect(planMessage(created(minutes))).toContain('so it records nothing');
    },
  );
});

describe('a recreated HelmRelease whose previous revision only exists in the ConfigMap', () => {
  const recreated = (plane: Plane, parts: Parts = {}) =>
    cluster(plane, {
      record: [`${OLD}/done`],
      desired: NEW,
      annotations: { 'helmrelease-before': 'earlier-uid/1' },
      target: f.helmRelease({ status: FLUX.restored }),
      storedRevisions: [],
      ...parts,
    });

  test('the revision in the ConfigMap is restored if the control plane references that revision', () =>
    expect(buildPlan(recreated(healthy())).actions.at(-1)).toMatchObject({
      type: 'SetPolicyRef',
      hash: OLD,
    }));

  test('the revision in the ConfigMap is not trusted unless the control plane references that revision', () =>
    expect(writes(recreated(healthy(OTHER)))).not.toContain('SetPolicyRef'));
});
