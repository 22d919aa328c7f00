import { readMinimum } from '../../src/analysis/minimum/minimum.ts';
import { buildCoverage } from '../../src/cli/fleet/audit-coverage/coverage.ts';
import { renderCoverageReport } from '../../src/cli/fleet/audit-coverage/report.ts';
import type { Scope } from '../../src/cli/fleet/audit-coverage/scope.ts';
import type { RunningCluster } from '../../src/cli/fleet/state/running-policy.ts';

export const SCOPE: Scope = {
  server: 'https://management.example.com:6443/',
  source: 'minimum.yaml',
  selection: { namespace: 'fleet', names: [] },
  canListClusters: true,
  program: 'audit-policy-operator 0.1.0',
};

const BASELINE = { hash: 'b4dfc723', name: 'baseline', policy: { rules: [{ level: 'Request' }] } };
const QUIET_RULES = [{ level: 'None', resources: [{ resources: ['pods/exec'] }] }, { level: 'Request' }];

export function buildCluster(name: string, parts: Partial<RunningCluster> = {}): RunningCluster {
  const since = '2026-05-01T00:00:00Z';
  return {
    namespace: 'fleet',
    name,
    evidence: 'confirmed',
    since,
    note: '',
    revisions: [BASELINE],
    ...parts,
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
    revisions: [{ hash: '5321b167', name: 'quiet', policy: { rules: QUIET_RULES } }],
  }),
];

/** Repeats `MIXED_FLEET` with numbered names. */
export function buildLargeFleet(size: number, suffix = ''): RunningCluster[] {
  return Array.from({ length: size }, (_, index) => ({
    ...MIXED_FLEET[index % MIXED_FLEET.length]!,
    name: `store-${index}${suffix}`,
  }));
}

export function renderCoverage(minimum: string, clusters: readonly RunningCluster[]): string {
  const coverage = buildCoverage([readMinimum(minimum).minimum!], clusters, Date.UTC(2026, 11, 26, 9, 12));
  return renderCoverageReport(coverage, SCOPE);
}
