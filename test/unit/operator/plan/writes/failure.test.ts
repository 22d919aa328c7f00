import { planFailure, REJECTED_RETRY_MS, withRecordError } from '../../../../../src/operator/plan/failure.ts';
import { assessCluster } from '../../../../../src/operator/plan/progress/assess.ts';
import { planCluster } from '../../../../../src/operator/plan/cluster.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import {
  configMap,
  deployment,
  edited,
  metadata,
  observed,
  request,
  settings,
  without,
} from '../fixtures.ts';

const MISSING =
  'ClusterAuditPolicy "p": not found in namespace "ns". Create it, or correct spec.auditPolicy.';

describe('a rejected write', () => {
  const failing = (kind: 'FieldConflict' | 'Forbidden' | 'WriteRefused', owners: string[] = []) =>
    planFailure(assessCluster(observed(), settings), {
      kind,
      target: 'values',
      name: 'HelmRelease "c"',
      message: 'the words',
      fields:
        owners.length > 0 ? ['.spec.values.audit.policyRef.hash', '.spec.values.audit.policyRef.key'] : [],
      owners,
    });

  test.each([
    [
      failing('FieldConflict', ['a', 'b']),
      'HelmRelease "c": spec.values.audit.policyRef.hash, spec.values.audit.policyRef.key are owned by "a", "b". Remove them from their source, such as a manifest in Git.',
    ],
    [
      failing('FieldConflict'),
      'HelmRelease "c": a field is owned by another manager. Remove it from its source, such as a manifest in Git.',
    ],
    [failing('Forbidden'), 'HelmRelease "c": the operator is not allowed to write it. the words'],
    [failing('WriteRefused'), 'HelmRelease "c": the write was rejected. the words'],
  ])(
    'a rejected write is reported in the condition and an Event, and is retried (%#)',
    ({ condition, ...plan }, message) => {
      expect(condition).toMatchObject({ type: 'ClusterAuditPolicyReady', status: 'False', message });
      expect(plan).toEqual({
        waits: ['rejected'],
        actions: [],
        events: [{ reason: 'AuditPolicyConfigMapError', message }],
        requeueAfterMs: REJECTED_RETRY_MS,
      });
    },
  );

  test('the ConfigMap is reverted to the deployed revision if the write to the HelmRelease values is rejected', () => {
    const given = { ...edited, configMap: configMap(metadata) };
    const failure = { kind: 'Forbidden', name: 'x', message: 'm', fields: [], owners: [] } as const;
    const actions = (target: 'values' | 'config-map') =>
      planFailure(assessCluster(given, settings), { ...failure, target }).actions.map((action) =>
        'content' in action ? `${action.type} ${action.content.sha256.slice(0, 8)}` : action.type,
      );
    expect(actions('values')).toEqual([`PatchConfigMap ${request.hash}`]);
    expect(actions('config-map')).toEqual([]);
  });

  test("the error from a rejected ControllerRevision write is appended to the cluster's message and reported in one Event", () => {
    const name = 'ControllerRevision "x"';
    const failure = {
      kind: 'Forbidden',
      target: 'revision',
      name,
      message: 'words',
      fields: [],
      owners: [],
    } as const;
    const report = (given: Observed) => withRecordError(given, planCluster(given, settings), failure);
    const given = without(observed(), 'policy');
    const { condition, events, requeueAfterMs } = report(given);
    const message = `${MISSING} ${name}: the operator is not allowed to write it. words`;
    expect(condition).toMatchObject({ reason: 'PolicyNotFound', message });
    expect(events).toEqual([{ reason: 'ClusterAuditPolicyError', message }]);
    expect(requeueAfterMs).toBe(REJECTED_RETRY_MS);
    const reported = deployment({ auditPolicy: 'p' }, { conditions: [condition] });
    expect(report({ ...given, deployment: reported }).events).toEqual([]);
  });
});
