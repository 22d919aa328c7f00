import { ANNOTATION_CHANGES } from '../../../../src/api/names.ts';
import {
  countByState,
  listProblems,
  CLUSTER_STATES,
} from '../../../../src/operator/controllers/cluster-states.ts';
import { errorFromStatus } from '../../../../src/framework/kube/errors.ts';
import type { ExchangeInfo } from '../../../../src/framework/kube/http-transport.ts';
import { getVerb } from '../../../../src/framework/kube/transport.ts';
import { Metrics } from '../../../../src/framework/observability/metrics.ts';
import { readClusterAuditReport } from '../../../../src/operator/plan/objects/audit-report.ts';
import { readCapiCluster } from '../../../../src/operator/plan/objects/capi-cluster.ts';
import { readClusterDeployment } from '../../../../src/operator/plan/objects/cluster-deployment.ts';
import { readPolicyConfigMap } from '../../../../src/operator/plan/objects/config-map.ts';

function cluster(name: string, spec: object, reason?: string) {
  const conditions =
    reason === undefined ? [] : [{ type: 'ClusterAuditPolicyReady', status: 'True', reason }];
  const deployment = readClusterDeployment({
    metadata: { name, namespace: `tenant-${name}`, uid: name, resourceVersion: '1', generation: 1 },
    spec,
    status: { conditions },
  });
  return { kcmPresent: false, deployment };
}

function exchange(name: string, status: number | undefined, error?: unknown): ExchangeInfo {
  const path = `/api/v1/namespaces/tenant-${name}/configmaps/${name}`;
  const verb = getVerb({ method: 'PATCH', path });
  return { method: 'PATCH', verb, path, isStream: false, status, error, durationMs: 1 };
}

/** Returns the metrics of an operator that has reconciled a fleet of this size. */
async function scrape(clusters: number, reason = 'Succeeded'): Promise<string[]> {
  const metrics = new Metrics('1.2.3');
  const names = Array.from({ length: clusters }, (_, index) => `secret-${index}`);
  const deployments = names.map((name, index) =>
    cluster(
      name,
      index % 2 === 0 ? { auditPolicy: `policy-of-${name}` } : {},
      [reason, `Made-up-${name}`][index % 3],
    ),
  );
  metrics.setSources({
    unenrolledClusters: () => ({ new: 1, overdue: 2 }),
    queueDepths: () => ({ clusters: clusters, policies: 0 }),
    unreadableNamespaces: () => [],
    watchAges: () => new Map([['configmaps', 1500]]),
    clusters: () => countByState(deployments),
    problems: () => listProblems(deployments, 0),
    longestWaitSeconds: () => 90,
    clustersAwaitingCanary: () => 0,
    isLeading: () => true,
  });
  metrics.recordCertificateExpiry(new Date('2027-01-01T00:00:00Z'));
  for (const name of names) {
    metrics.recordReconcile('clusters', {
      key: name,
      durationMs: 20,
      outcome: 'done',
      requeueAfterMs: undefined,
    });
    metrics.recordQueueWait('clusters', 3);
    metrics.recordExchange(exchange(name, 200));
  }
  return (await metrics.render()).split('\n').filter((line) => line !== '' && !line.startsWith('#'));
}

const listSeries = (lines: readonly string[]) =>
  lines.map((line) => line.slice(0, line.lastIndexOf(' '))).sort();

test('the number of series does not grow with the fleet, and no healthy cluster is named', async () => {
  const few = await scrape(3);
  const many = await scrape(5_000);
  expect(listSeries(many)).toEqual(listSeries(few));
  expect(many.length).toBeLessThanOrEqual(86);
  expect(many.join('\n')).not.toMatch(/secret|tenant|policy-of|Made-up/);
  expect(many).toContain('audit_policy_reconcile_total{controller="clusters",result="success"} 5000');
});

test.each([
  ['RolloutFailed', 'failed'],
  ['NotConsumed', 'unaudited'],
  ['NothingRecorded', 'unaudited'],
])('100 clusters in state %s are named as %s, and one series counts the rest', async (reason, problem) => {
  const metric = `audit_policy_cluster_problem{problem="${problem}"`;
  const list = async (clusters: number) =>
    (await scrape(clusters, reason)).filter((line) => line.includes('cluster_problem'));
  expect(await list(3)).toEqual([`${metric},cluster_namespace="tenant-secret-0",cluster_name="secret-0"} 1`]);
  expect(await list(300)).toHaveLength(100);
  expect((await list(3000)).slice(100)).toEqual([`${metric}} 900`]);
});

describe('clusters by state', () => {
  test('each cluster is counted in exactly one state, and unknown reasons count as Other', () => {
    const counts = countByState([
      cluster('a', { auditPolicy: 'p' }, 'Succeeded'),
      cluster('b', { auditPolicy: 'p' }, 'PolicyNotFound'),
      cluster('c', { auditPolicy: 'p' }),
      cluster('d', {}),
      cluster('e', {}, 'toString'),
    ]);
    const counted = Object.fromEntries([...counts].filter(([, count]) => count > 0));
    expect(counted).toEqual({ Succeeded: 1, PolicyNotFound: 1, Pending: 1, Unassigned: 1, Other: 1 });
    expect([...counts.keys()]).toEqual(CLUSTER_STATES);
  });

  test('a managed control plane does not keep the NotConsumed alert firing', () => {
    const capiCluster = readCapiCluster({
      spec: { controlPlaneRef: { kind: 'AWSManagedControlPlane', name: 'eks' } },
    });
    const clusters = [
      { ...cluster('eks', { auditPolicy: 'p' }, 'NotConsumed'), capiCluster },
      { ...cluster('eks-new', { auditPolicy: 'p' }), capiCluster },
      cluster('adopted', { auditPolicy: 'p', template: 'adopted-cluster-1-0-2' }, 'NotConsumed'),
      cluster('deaf', { auditPolicy: 'p' }, 'NotConsumed'),
    ];
    const counts = countByState(clusters);
    const counted = Object.fromEntries([...counts].filter(([, count]) => count > 0));
    expect(counted).toEqual({ Managed: 2, Pending: 1, NotConsumed: 1 });
  });

  test.each([
    ['True/Succeeded', 'True/Succeeded', 'Succeeded'],
    ['True/Succeeded', 'Unknown/Unconfirmed', 'Succeeded'],
    ['True/Succeeded', 'Unknown/RollingOut', 'RollingOut'],
    ['True/Succeeded', 'False/RolloutFailed', 'RolloutFailed'],
    ['False/PolicyUnfit', 'False/RolloutFailed', 'RolloutFailed'],
    ['False/NotWritten', 'Unknown/RollingOut', 'NotWritten'],
    ['False/ConfigMapDiffers', 'False/ConfigMapDiffers', 'ConfigMapDiffers'],
  ])(
    'when KCM is installed, a report with Agrees=%s and RolledOut=%s is counted as %s',
    (agrees, rolledOut, state) => {
      const conditions = Object.entries({ Agrees: agrees, RolledOut: rolledOut }).map(([type, text]) => {
        const [status, reason] = text.split('/');
        return { type, status, reason };
      });
      const report = readClusterAuditReport({ status: { conditions } });
      const observed = { ...cluster('c', { auditPolicy: 'p' }, 'Succeeded'), kcmPresent: true };
      const counts = countByState([observed, { ...observed, report }]);
      expect(Object.fromEntries([...counts].filter(([, count]) => count > 0))).toEqual({
        Pending: 1,
        [state]: 1,
      });
    },
  );

  describe.each([
    ['without KCM', false],
    ['when KCM is installed', true],
  ])('%s', (_mode, kcmPresent) => {
    test.each([
      ['rolling failed done', 'False', 'RolloutFailed'],
      ['stuck failed done', 'False', 'RolloutFailed'],
      ['rolling stuck failed', 'False', 'RolloutFailed'],
      ['failed done', 'False', 'RolloutFailed'],
      ['rolling failed done', 'True', 'RollingOut'],
      ['rolling done failed', 'False', 'RollingOut'],
      ['rolling applied failed', 'False', 'RollingOut'],
      ['rolling', 'False', 'RollingOut'],
    ])('the rollouts "%s" with RemoteConnectionProbe=%s are counted as %s', (phases, status, state) => {
      const entries = phases.split(' ').map((phase, i) => `0000000${i}/${phase}/2026-01-01T00:00:00Z`);
      const metadata = { annotations: { [ANNOTATION_CHANGES]: entries.join(' ') } };
      const conditions = [
        { type: 'Agrees', status: 'True', reason: 'Succeeded' },
        { type: 'RolledOut', status: 'Unknown', reason: 'RollingOut' },
      ];
      const record = kcmPresent
        ? { report: readClusterAuditReport({ metadata, status: { conditions } }) }
        : { configMap: readPolicyConfigMap({ metadata }) };
      const capiCluster = readCapiCluster({
        status: { conditions: [{ type: 'RemoteConnectionProbe', status }] },
      });
      const observed = { ...cluster('c', { auditPolicy: 'p' }, 'RollingOut'), kcmPresent, capiCluster };
      expect(countByState([{ ...observed, ...record }]).get(state)).toBe(1);
    });
  });

  test('when KCM is installed, a change that a dry run is holding back is counted as DryRun', () => {
    const conditions = [
      { type: 'Agrees', status: 'False', reason: 'NotWritten' },
      { type: 'RolledOut', status: 'Unknown', reason: 'RollingOut' },
    ];
    const report = readClusterAuditReport({ status: { conditions } });
    const observed = { ...cluster('c', { auditPolicy: 'p', dryRun: true }), kcmPresent: true, report };
    expect(countByState([observed]).get('DryRun')).toBe(1);
  });
});

test('counters are exported, and the certificate expiry metric appears only once a certificate exists', async () => {
  const metrics = new Metrics('1.2.3');
  expect(await metrics.render()).not.toContain('certificate_expiry');
  metrics.recordRepair();
  metrics.recordDroppedEvent();
  metrics.recordConflict();
  metrics.recordExchange(exchange('x', undefined));
  metrics.recordExchange(exchange('x', 409, errorFromStatus(409, undefined)));
  const details = {
    causes: [{ reason: 'FieldManagerConflict', field: '.spec', message: 'conflict with "helm"' }],
  };
  metrics.recordExchange(exchange('x', 409, errorFromStatus(409, { kind: 'Status', details })));
  metrics.recordReconcile('clusters', {
    key: 'x',
    durationMs: 20,
    outcome: 'failed',
    requeueAfterMs: undefined,
  });
  metrics.recordCertificateExpiry(new Date('2027-01-01T00:00:00Z'));
  const text = await metrics.render();
  for (const line of [
    'audit_policy_build_info{version="1.2.3"} 1',
    'audit_policy_leader 0',
    'audit_policy_drift_repairs_total 1',
    'audit_policy_events_dropped_total 1',
    // A 409 caused by a stale resourceVersion does not count as a field conflict.
    'audit_policy_conflicts_total 2',
    'audit_policy_requests_total{verb="patch",code="none"} 1',
    'audit_policy_requests_total{verb="patch",code="409"} 2',
    'audit_policy_reconcile_total{controller="clusters",result="error"} 1',
    'audit_policy_reconcile_duration_seconds_bucket{le="0.1",controller="clusters"} 1',
    'audit_policy_webhook_certificate_expiry_timestamp_seconds 1798761600',
  ])
    expect(text).toContain(`\n${line}\n`);
  expect(text).toMatch(/\nprocess_start_time_seconds \d{10}\n/);
  expect(text).toMatch(/\nprocess_resident_memory_bytes \d{7,}\n/);
});

test.each([
  ['GET', '/api/v1/namespaces/a/configmaps', undefined, 'list'],
  ['GET', '/api/v1/configmaps', undefined, 'list'],
  ['GET', '/api/v1/namespaces', undefined, 'list'],
  ['GET', '/api/v1/namespaces/a', undefined, 'get'],
  ['GET', '/api/v1/namespaces/a/configmaps/b', undefined, 'get'],
  ['GET', '/apis/apps/v1/controllerrevisions', undefined, 'list'],
  ['GET', '/apis/apps/v1/namespaces/a/controllerrevisions/b', undefined, 'get'],
  ['GET', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/x', undefined, 'get'],
  ['POST', '/api/v1/namespaces/a/events', undefined, 'create'],
  ['PUT', '/apis/coordination.k8s.io/v1/namespaces/a/leases/b', undefined, 'update'],
  ['PATCH', '/api/v1/namespaces/a/configmaps/b', 'application/merge-patch+json', 'patch'],
  ['PATCH', '/api/v1/namespaces/a/configmaps/b', 'application/apply-patch+yaml', 'apply'],
  ['DELETE', '/api/v1/namespaces/a/configmaps/b', undefined, 'delete'],
] as const)('%s %s with content type %s maps to the verb %s', (method, path, contentType, verb) => {
  expect(getVerb({ method, path, contentType })).toBe(verb);
});
