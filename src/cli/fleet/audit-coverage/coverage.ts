import type { Minimum } from '../../../analysis/minimum/minimum.ts';
import { capitalize, count, formatNumber, formatTime } from '../../../text/format.ts';
import {
  evaluateRequirements,
  selectPeriods,
  findWorst,
  type Finding,
  type RequirementResult,
  type ComplianceResult,
} from '../state/compliance.ts';
import type { Period } from '../state/periods.ts';
import type { RunningCluster } from '../state/running-policy.ts';

/** The verdicts shown to users, ordered from worst to best. */
export const VERDICTS = ['Fail', 'Not verified', 'Pass'] as const;
export type Verdict = (typeof VERDICTS)[number];

const VERDICT_BY_RESULT: Readonly<Record<ComplianceResult, Verdict>> = {
  broken: 'Fail',
  noPolicy: 'Fail',
  unknown: 'Not verified',
  unconfirmed: 'Not verified',
  kept: 'Pass',
};

export interface Requirement extends RequirementResult {
  /** An ID such as `R1` or `R2`. Rule numbers are not unique, because the `warn` and `refuse` policies are numbered separately. */
  id: string;
  minimum: Minimum;
}

/** The reason why a group of clusters does not pass. */
export interface Reason {
  verdict: Verdict;
  text: string;
  clusters: Set<string>;
  /** The requirements that the policy revision violates. Empty if the reason applies to the cluster as a whole. */
  violations: { requirement: Requirement; cause: string; example: string }[];
}

export interface ClusterRow {
  /** The cluster's key, in the form `namespace/name`. */
  name: string;
  verdict: Verdict;
  /** One verdict per requirement. */
  cells: Verdict[];
  /** A description of the policy revisions that the cluster is running. */
  policy: string;
  /** The time (RFC 3339) since which all nodes have been running the policy, if known. */
  since: string | null;
  /** Empty if the note would only repeat one of the cluster's findings. */
  note: string;
  /** The most severe reason why the cluster does not pass. Undefined if it passes. */
  reason: Reason | undefined;
  /** The periods since `sinceMs`, newest first. A period without a cluster has no result. */
  periods: { period: Period; result?: ComplianceResult; verdict?: Verdict }[];
}

/** The result of `status --minimum`, used by both the terminal output and the HTML report. Failures come first in every list. */
export interface Coverage {
  title: string;
  atMs: number;
  /** Set if the verdicts cover all the time since then. */
  sinceMs?: number | undefined;
  minimums: readonly Minimum[];
  /** The result for each requirement, as printed by `-o json`. */
  results: RequirementResult[];
  requirements: Requirement[];
  rows: ClusterRow[];
  reasons: Reason[];
}

export function buildCoverage(
  minimums: readonly Minimum[],
  clusters: readonly RunningCluster[],
  atMs: number,
  sinceMs?: number,
): Coverage {
  const periodResults = new Map<Period, ComplianceResult>();
  const onPeriod = (period: Period, findings: readonly Finding[]) =>
    periodResults.set(
      period,
      findWorst([periodResults.get(period), ...findings.map(({ result }) => result)]),
    );
  const evaluated = minimums.flatMap((minimum) =>
    evaluateRequirements(minimum, clusters, { onPeriod, sinceMs }).map((result) => ({ result, minimum })),
  );
  const results = evaluated.map(({ result }) => result);
  const requirements = evaluated.map(({ result, minimum }, index) => ({
    ...result,
    minimum,
    id: `R${index + 1}`,
  }));
  const reasons = groupReasons(requirements);
  const columns = requirements.map(({ findings }) => indexByCluster(findings));
  const reasonByCluster = indexByCluster(reasons);
  const rows = clusters
    .map((cluster): ClusterRow => {
      const name = `${cluster.namespace}/${cluster.name}`;
      const findings = columns.map((column) => column.get(name));
      const reason = reasonByCluster.get(name);
      const isMixed = reason === undefined && cluster.revisions.length > 1;
      const note = isMixed ? `${cluster.note}; old and new policy both comply` : cluster.note;
      return {
        name,
        verdict: reason?.verdict ?? 'Pass',
        cells: findings.map((finding) => VERDICT_BY_RESULT[finding?.result ?? 'kept']),
        policy: describePolicy(cluster),
        since: cluster.since,
        note: findings.some((finding) => finding?.message === cluster.note) ? '' : note,
        reason,
        periods: selectPeriods(cluster, sinceMs).map(({ period }) => {
          const result = periodResults.get(period) ?? 'unknown';
          return period.state === 'deleted'
            ? { period }
            : { period, result, verdict: VERDICT_BY_RESULT[result] };
        }),
      };
    })
    .sort(compareVerdicts);
  return {
    title: formatTitle(rows, atMs, sinceMs),
    atMs,
    sinceMs,
    minimums,
    results,
    requirements,
    rows,
    reasons,
  };
}

function formatTitle(rows: readonly ClusterRow[], atMs: number, sinceMs: number | undefined): string {
  const passing = rows.filter(({ verdict }) => verdict === 'Pass').length;
  const share = `${formatNumber(passing)} of ${count(rows.length, 'cluster')}`;
  const [day] = formatTime(atMs).split(' ');
  if (sinceMs !== undefined)
    return `Audit coverage, ${day}: ${share} met the minimum at all times since ${formatTime(sinceMs)}`;
  return `Audit coverage, ${day}: ${share} ${passing === 1 || rows.length === 1 ? 'meets' : 'meet'} the minimum`;
}

function compareVerdicts(a: { verdict: Verdict }, b: { verdict: Verdict }): number {
  return VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict);
}

/** Maps each cluster to the first group that it belongs to. */
function indexByCluster<T extends { clusters: Iterable<string> }>(groups: readonly T[]): Map<string, T> {
  return new Map(
    groups.toReversed().flatMap((group) => Array.from(group.clusters, (name) => [name, group] as const)),
  );
}

/** Groups the findings by reason, so that a reason shared by several clusters or requirements is listed only once. */
function groupReasons(requirements: readonly Requirement[]): Reason[] {
  const reasons = new Map<string, Reason>();
  for (const requirement of requirements)
    for (const finding of requirement.findings) {
      const text = describeFinding(finding);
      const verdict = VERDICT_BY_RESULT[finding.result];
      const reason = reasons.getOrInsert(text, { verdict, text, clusters: new Set(), violations: [] });
      for (const name of finding.clusters) reason.clusters.add(name);
      if (finding.cause === null) continue;
      const { rule, example } = finding.cause;
      const cause =
        rule === null ? 'no rule of the policy matches' : `violated by rule ${rule} of the policy`;
      reason.violations.push({ requirement, cause, example });
    }
  return [...reasons.values()].sort((a, b) => compareVerdicts(a, b) || b.clusters.size - a.clusters.size);
}

function describeFinding({ result, message, cause }: Finding): string {
  const parts = [
    result === 'noPolicy' && 'no audit policy is delivered to the cluster',
    cause !== null && `${formatRevision(cause)} records too little`,
    message,
  ];
  return `${capitalize(parts.filter(Boolean).join('; '))}.`;
}

function describePolicy({ evidence, revisions }: RunningCluster): string {
  if (revisions.length === 0) return evidence === 'none' ? 'no policy' : 'policy unknown';
  return revisions.map(({ name, hash }) => `${name ?? 'revision'} (${hash})`).join(', ');
}

function formatRevision({ hash, policy }: NonNullable<Finding['cause']>): string {
  return policy === null ? `revision ${hash}` : `policy ${policy} (${hash})`;
}

/** Counts how often each verdict occurs, in the order of `VERDICTS`. */
export function countVerdicts(verdicts: readonly (Verdict | undefined)[]): [Verdict, string][] {
  return VERDICTS.map((verdict) => [
    verdict,
    formatNumber(verdicts.filter((each) => each === verdict).length),
  ]);
}
