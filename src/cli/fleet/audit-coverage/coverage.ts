import type { Minimum } from '../../../analysis/minimum/minimum.ts';
import { count, formatNumber, formatTime } from '../../../text/format.ts';
import {
  evaluateRequirements,
  type Finding,
  type RequirementResult,
  type ComplianceResult,
} from '../compliance.ts';
import type { RunningCluster } from '../running-policy.ts';

/** The words that users see, from worst to best. */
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
  /** `R1`, `R2` and so on. Rule numbers are not unique, because the `warn` and `refuse` keys each have their own. */
  id: string;
  minimum: Minimum;
}

/** Why a group of clusters does not pass. */
export interface Reason {
  verdict: Verdict;
  text: string;
  clusters: Set<string>;
  /** The requirements that the revision violates. Empty if the reason applies to the whole cluster. */
  violations: { requirement: Requirement; cause: string; example: string }[];
}

export interface ClusterRow {
  /** `namespace/name` */
  name: string;
  verdict: Verdict;
  /** One verdict per requirement. */
  cells: Verdict[];
  /** The running revisions. */
  policy: string;
  /** Since when all nodes have run the policy (RFC 3339), if known. */
  since: string | null;
  /** Empty if a reason already says the same. */
  note: string;
  /** The worst reason. Undefined if the cluster passes. */
  reason: Reason | undefined;
}

/** The result of `status --minimum`, in the words that the terminal and the HTML report share. All lists have failures first. */
export interface Coverage {
  title: string;
  atMs: number;
  minimums: readonly Minimum[];
  /** The requirements as `-o json` prints them. */
  results: RequirementResult[];
  requirements: Requirement[];
  rows: ClusterRow[];
  reasons: Reason[];
}

export function buildCoverage(
  minimums: readonly Minimum[],
  clusters: readonly RunningCluster[],
  atMs: number,
): Coverage {
  const evaluated = minimums.flatMap((minimum) =>
    evaluateRequirements(minimum, clusters).map((result) => ({ result, minimum })),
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
      return {
        name,
        verdict: reason?.verdict ?? 'Pass',
        cells: findings.map((finding) => VERDICT_BY_RESULT[finding?.result ?? 'kept']),
        policy: describePolicy(cluster),
        since: cluster.since,
        note: findings.some((finding) => finding?.message === cluster.note) ? '' : cluster.note,
        reason,
      };
    })
    .sort(compareVerdicts);
  const passing = rows.filter(({ verdict }) => verdict === 'Pass').length;
  const share = `${formatNumber(passing)} of ${count(rows.length, 'cluster')} ${passing === 1 || rows.length === 1 ? 'meets' : 'meet'}`;
  const [day] = formatTime(atMs).split(' ');
  const title = `Audit coverage, ${day}: ${share} the minimum`;
  return { title, atMs, minimums, results, requirements, rows, reasons };
}

function compareVerdicts(a: { verdict: Verdict }, b: { verdict: Verdict }): number {
  return VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict);
}

/** Maps each cluster to the first group that contains the cluster. */
function indexByCluster<T extends { clusters: Iterable<string> }>(groups: readonly T[]): Map<string, T> {
  return new Map(
    groups.toReversed().flatMap((group) => Array.from(group.clusters, (name) => [name, group] as const)),
  );
}

/** States each reason once, however many clusters and requirements share it. */
function groupReasons(requirements: readonly Requirement[]): Reason[] {
  const reasons = new Map<string, Reason>();
  for (const requirement of requirements)
    for (const finding of requirement.findings) {
      const text = describeFinding(finding);
      const verdict = VERDICT_BY_RESULT[finding.result];
      const reason = reasons.get(text) ?? { verdict, text, clusters: new Set(), violations: [] };
      reasons.set(text, reason);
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

export function formatSince(since: string | null): string {
  return since === null ? 'unknown' : formatTime(Date.parse(since));
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Counts each verdict, in the order of `VERDICTS`. */
export function countVerdicts(verdicts: readonly (Verdict | undefined)[]): [Verdict, string][] {
  return VERDICTS.map((verdict) => [
    verdict,
    formatNumber(verdicts.filter((each) => each === verdict).length),
  ]);
}
