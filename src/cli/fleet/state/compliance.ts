import type { Minimum } from '../../../analysis/minimum/minimum.ts';
import {
  checkMinimum,
  formatShortfallExample,
  type MinimumResult,
} from '../../../analysis/minimum/search.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import type { Evidence } from '../../../operator/plan/objects/history.ts';
import type { Period } from './periods.ts';
import type { RunningCluster } from './running-policy.ts';

/** Ordered from worst to best. */
const RESULTS = ['broken', 'noPolicy', 'unknown', 'unconfirmed', 'kept'] as const;
export type ComplianceResult = (typeof RESULTS)[number];

/** Explains why a group of clusters does not meet a requirement. */
export interface Finding {
  result: Exclude<ComplianceResult, 'kept'>;
  /** Each entry has the form `namespace/name`. */
  clusters: string[];
  message: string;
  /** The revision that violates the requirement. `rule` is 1-based, or null if no rule matches. */
  cause: { policy: string | null; hash: string; rule: number | null; example: string } | null;
}

/** The fleet-wide result for one rule of the minimum policy, as printed by `-o json`. */
export interface RequirementResult {
  rule: number;
  reason: string;
  isWarning: boolean;
  result: ComplianceResult;
  /** The number of clusters that are known to meet the requirement. */
  kept: number;
  /** The time (RFC 3339) since which all compliant clusters have met the requirement. Null if any cluster's time is unknown. */
  since: string | null;
  findings: Finding[];
}

export interface Evaluation {
  /** If set, a cluster must have met the minimum at all times since then, in epoch milliseconds. */
  sinceMs?: number | undefined;
  search?: typeof checkMinimum;
  /** Receives the findings for each period since `sinceMs`, once for each requirement. */
  onPeriod?: (period: Period, findings: readonly Finding[]) => void;
}

export function evaluateRequirements(
  minimum: Minimum,
  clusters: readonly RunningCluster[],
  { onPeriod, search = checkMinimum, sinceMs }: Evaluation = {},
): RequirementResult[] {
  const results = new Map<AuditPolicy, MinimumResult>();
  const check = (policy: AuditPolicy) => results.getOrInsertComputed(policy, () => search(minimum, policy));
  return (minimum.policy.rules ?? []).flatMap(({ level }, index) => {
    if (level === 'None') return [];
    const all = clusters.map((cluster) => {
      const judge = ({ period, revisions }: RunningCluster['periods'][number]) =>
        period.state === 'deleted'
          ? []
          : listFindings(
              { ...cluster, evidence: period.evidence, note: describePast(period), revisions },
              index,
              check,
            );
      const current = listFindings(cluster, index, check);
      const past = selectPeriods(cluster, sinceMs).flatMap((each, age) => {
        const found = judge(each);
        // The objects can show a problem that the operator has not recorded.
        onPeriod?.(each.period, age === 0 ? [...current, ...found] : found);
        return found.filter(({ result }) => age > 0 || current.every((now) => now.result !== result));
      });
      const passed = cluster.periods.findIndex((each) => judge(each).length > 0);
      return { findings: [...current, ...past], since: cluster.periods[passed]?.period.endedBy, passed };
    });
    const times = all
      .filter(({ findings }) => findings.length === 0)
      .map(({ passed, since }) => (passed > 0 ? (since ?? null) : null));
    const findings = mergeFindings(all.flatMap((each) => each.findings));
    return {
      rule: index + 1,
      reason: minimum.reasons[index] ?? '',
      isWarning: minimum.isWarning === true,
      result: clusters.length === 0 ? 'unknown' : (findings[0]?.result ?? 'kept'),
      kept: times.length,
      since: times.includes(null) ? null : (times.sort().at(-1) ?? null),
      findings,
    };
  });
}

/** Returns the periods that may have lasted beyond `sinceMs`, newest first. */
export function selectPeriods({ periods }: RunningCluster, sinceMs = Infinity): RunningCluster['periods'] {
  return periods.filter(({ period }) => Date.parse(period.endedBy) > sinceMs);
}

const PAST_NOTES: Readonly<Record<Evidence, string>> = {
  confirmed: 'it ran during part of the period',
  unconfirmed: 'for part of the period, the policy on its nodes could not be seen',
  unknown: 'for part of the period, the policy on its nodes is not known',
  none: 'that was so for part of the period',
  noLog: 'for part of the period, its API servers had neither a log file nor an audit webhook',
};

function describePast({ evidence, state }: Period): string {
  return state === 'notRecorded' ? 'the time before its first record is not known' : PAST_NOTES[evidence];
}

function listFindings(
  { namespace, name, evidence, note, revisions }: RunningCluster,
  requirement: number,
  check: (policy: AuditPolicy) => MinimumResult,
): Finding[] {
  const finding = (result: Finding['result'], message: string, cause: Finding['cause'] = null) => [
    { result, clusters: [`${namespace}/${name}`], message, cause },
  ];
  const results = revisions.map((each) => ({ ...each, found: each.policy && check(each.policy) }));
  const broken = results.flatMap(({ hash, name: policy, found }) => {
    const shortfall = found?.shortfalls.find((each) => each.requirement === requirement);
    if (shortfall === undefined) return [];
    const rule = shortfall.rule < 0 ? null : shortfall.rule + 1;
    return finding('broken', note, { policy, hash, rule, example: formatShortfallExample(shortfall) });
  });
  if (evidence === 'noLog') return finding('broken', note);
  if (broken.length > 0) return broken;
  if (evidence === 'none') return finding('noPolicy', note);
  if (evidence === 'unknown') return finding('unknown', note);
  for (const { hash, found } of results) {
    if (found === undefined) return finding('unknown', `revision ${hash} cannot be read`);
    if (found.isUndecided) return finding('unknown', `the search in revision ${hash} reached its work limit`);
  }
  return evidence === 'unconfirmed' ? finding('unconfirmed', note) : [];
}

/** Merges identical findings from different clusters, and sorts them from worst to best. */
function mergeFindings(findings: readonly Finding[]): Finding[] {
  const groups = Map.groupBy(findings, ({ result, message, cause }) =>
    JSON.stringify([result, message, cause]),
  );
  return [...groups.values()]
    .flatMap(([first, ...rest]) =>
      first ? { ...first, clusters: [...new Set([first, ...rest].flatMap((each) => each.clusters))] } : [],
    )
    .sort((a, b) => RESULTS.indexOf(a.result) - RESULTS.indexOf(b.result));
}

export function findWorst(results: readonly (ComplianceResult | undefined)[]): ComplianceResult {
  return RESULTS.find((result) => results.includes(result)) ?? 'kept';
}

export type ComplianceSummary = { result: ComplianceResult; clusters: number } & Record<
  ComplianceResult,
  number
>;

/** Counts the clusters by result. Each cluster is counted once, using its worst result. */
export function summarizeCompliance(
  requirements: readonly RequirementResult[],
  clusters: number,
): ComplianceSummary {
  const worst = new Map<string, ComplianceResult>();
  for (const finding of mergeFindings(requirements.flatMap(({ findings }) => findings)).reverse())
    for (const cluster of finding.clusters) worst.set(cluster, finding.result);
  const counts = { kept: clusters - worst.size, broken: 0, noPolicy: 0, unknown: 0, unconfirmed: 0 };
  for (const result of worst.values()) counts[result] += 1;
  return { result: RESULTS.find((result) => counts[result] > 0) ?? 'unknown', clusters, ...counts };
}
