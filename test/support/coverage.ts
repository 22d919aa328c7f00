import { readMinimum } from '../../src/analysis/minimum/minimum.ts';
import { buildCoverage } from '../../src/cli/fleet/audit-coverage/coverage.ts';
import { renderCoverageReport } from '../../src/cli/fleet/audit-coverage/report.ts';
import type { Scope } from '../../src/cli/fleet/audit-coverage/scope.ts';
import { parseHistory } from '../../src/operator/plan/objects/history.ts';
import { listPeriods } from '../../src/cli/fleet/state/periods.ts';
import type { RunningCluster } from '../../src/cli/fleet/state/running-policy.ts';

export const SCOPE: Scope = {
  server: 'https://management.example.com:6443/',
  source: 'minimum.yaml',
  selection: { namespace: 'fleet', names: [] },
  canListClusters: true,
  program: 'audit-policy-operator 0.1.0',
};

const NOW_MS = Date.UTC(2026, 11, 26, 9, 12);
const BASELINE = { hash: 'b4dfc723', name: 'baseline', policy: { rules: [{ level: 'Request' }] } };
const QUIET_RULES = [{ level: 'None', resources: [{ resources: ['pods/exec'] }] }, { level: 'Request' }];
const QUIET = { hash: '5321b167', name: 'quiet', policy: { rules: QUIET_RULES } };

export function buildCluster(name: string, parts: Partial<RunningCluster> = {}): RunningCluster {
  const since = '2026-05-01T00:00:00Z';
  return withHistory({
    namespace: 'fleet',
    name,
    evidence: 'confirmed',
    since,
    note: '',
    revisions: [BASELINE],
    ...parts,
  });
}

/** Gives a cluster the history in which its current state began at its `since` time, unless it has periods already. */
export function withHistory(
  cluster: Omit<RunningCluster, 'periods'> & Partial<RunningCluster>,
): RunningCluster {
  const { evidence, revisions, since } = cluster;
  const entry = {
    state: 'done',
    evidence,
    hashes: revisions.map(({ hash }) => hash),
    isStartUnknown: false,
  } as const;
  const periods = listPeriods(since === null ? [] : [{ ...entry, sinceMs: Date.parse(since) }], NOW_MS);
  return {
    periods: periods.map((period) => ({ period, revisions: period.from ? revisions : [] })),
    ...cluster,
  };
}

/** Three clusters that pass, two that are not verified and two that fail, in that order. */
export const MIXED_FLEET = [
  buildCluster('edge-1'),
  buildCluster('edge-2'),
  buildCluster('shop-2', { note: 'on the previous revision (rollout halted)' }),
  buildCluster('hosted', {
    evidence: 'unconfirmed',
    since: null,
    note: 'the policy on its nodes cannot be seen (run verify)',
  }),
  buildCluster('shop-1', {
    evidence: 'unknown',
    since: null,
    note: 'Cluster API reports that its API server is down',
  }),
  buildCluster('lab', { evidence: 'none', since: null, revisions: [] }),
  buildCluster('payments', {
    revisions: [QUIET],
  }),
];

const REBUILT_HISTORY = `2026-11-02T10:12:00Z done confirmed b4dfc723
2026-11-02T10:00:00Z rolling unknown b4dfc723
2026-11-01T18:00:00Z deleted unknown none
2026-08-14T09:30:00Z done confirmed b4dfc723
<2026-08-14T09:30:00Z rolling confirmed b4dfc723,5321b167
2026-02-01T08:00:00Z done confirmed 5321b167`;

/** A cluster that once recorded too little, and was later rebuilt. */
export const REBUILT_CLUSTER = buildCluster('staging', {
  since: '2026-11-02T10:12:00Z',
  periods: listPeriods(parseHistory(REBUILT_HISTORY), NOW_MS).map((period) => ({
    period,
    revisions: [BASELINE, QUIET].filter(({ hash }) => period.hashes.includes(hash)),
  })),
});

/** Repeats `MIXED_FLEET` with numbered names. */
export function buildLargeFleet(size: number, suffix = ''): RunningCluster[] {
  return Array.from({ length: size }, (_, index) => ({
    ...MIXED_FLEET[index % MIXED_FLEET.length]!,
    name: `store-${index}${suffix}`,
  }));
}

export function renderCoverage(
  minimum: string,
  clusters: readonly RunningCluster[],
  sinceMs?: number,
): string {
  const coverage = buildCoverage([readMinimum(minimum).minimum!], clusters, NOW_MS, sinceMs);
  return renderCoverageReport(coverage, SCOPE);
}
