import type { MinimumTable } from '../../logs/report/minimum.ts';
import { count, formatTime } from '../../text/format.ts';
import { Table } from '../output/table.ts';
import { printableLine } from '../output/terminal.ts';
import { wrap } from '../output/wrap.ts';
import {
  mergeFindings,
  summarizeCompliance,
  type RequirementResult,
  type Finding,
  type Result,
  type Summary,
} from './compliance.ts';
import { COLUMN_GAP } from './overview.ts';
import type { Revision, RunningCluster } from './running-policy.ts';

const RESULT_LABELS: Readonly<Record<Result, string>> = {
  broken: 'fail',
  noPolicy: 'fail',
  unknown: 'unknown',
  unconfirmed: 'not verified',
  kept: 'pass',
};

/** Builds the table for the terminal and the HTML report. `scope` describes which clusters were read, unless all were. */
export function buildMinimumTable(
  requirements: readonly RequirementResult[],
  clusters: readonly RunningCluster[],
  scope: string,
): MinimumTable {
  // These findings apply to the whole cluster, so they are listed once instead of under every requirement.
  const isGeneral = ({ cause }: Finding) => cause === null;
  const findings = requirements.flatMap((requirement) => requirement.findings);
  const notPassing = new Set(findings.flatMap((finding) => finding.clusters));
  const toKey = ({ namespace, name }: RunningCluster): string => `${namespace}/${name}`;
  const passingWithNotes = clusters.filter(
    (cluster) => cluster.note !== '' && !notPassing.has(toKey(cluster)),
  );
  return {
    headline: formatHeadline(summarizeCompliance(requirements, clusters.length), scope),
    requirements: requirements.map((requirement) => ({
      result: RESULT_LABELS[requirement.result],
      passing: `${requirement.kept} of ${clusters.length}`,
      since: requirement.kept === 0 ? '-' : formatSince(requirement.since),
      reason: `${requirement.reason}${requirement.isWarning ? ' (warn)' : ''}`,
      findings: requirement.findings.flatMap(describeCause),
    })),
    notes: [
      ...mergeFindings(findings.filter(isGeneral)).map(
        (each) =>
          `${each.result === 'noPolicy' ? 'no policy' : RESULT_LABELS[each.result]}: ${each.clusters.join(', ')}${each.message && `: ${each.message}`}`,
      ),
      ...[...Map.groupBy(passingWithNotes, ({ note }) => note)].map(
        ([note, group]) => `${group.map(toKey).join(', ')}: pass, ${note}`,
      ),
    ],
    clusters: clusters.map(({ namespace, name, evidence, revisions, since, note }) => ({
      name: `${namespace}/${name}`,
      policy: revisions.map(formatRevision).join(', ') || (evidence === 'none' ? 'none' : 'unknown'),
      since: evidence === 'none' ? '-' : formatSince(since),
      note,
    })),
  };
}

function formatHeadline(summary: Summary, scope: string): string {
  const { result, clusters, kept, broken, noPolicy, unknown, unconfirmed } = summary;
  const formatClause = (number: number, singular: string, plural: string) =>
    number === 0 ? [] : [`${number} ${number === 1 ? singular : plural}`];
  const others = [
    ...formatClause(broken, 'records too little', 'record too little'),
    ...formatClause(noPolicy, 'has no policy', 'have no policy'),
    ...formatClause(unknown, 'is unknown', 'are unknown'),
    ...formatClause(unconfirmed, 'is not verified', 'are not verified'),
  ];
  const share = `${kept} of ${count(clusters, 'cluster')} ${kept === 1 ? 'meets' : 'meet'} the minimum${scope}`;
  return `${RESULT_LABELS[result].toUpperCase()}: ${share}.${others.length > 0 ? ` ${others.join(', ')}.` : ''}`;
}

function describeCause({ cause, clusters, message }: Finding): string[] {
  if (cause === null) return [];
  const revision = formatRevision({ hash: cause.hash, name: cause.policy });
  const rule = cause.rule === null ? 'no rule matches' : `rule ${cause.rule}`;
  return [`${clusters.join(', ')}: ${revision}, ${rule}${message && `; ${message}`}`, cause.example];
}

function formatRevision({ hash, name }: Omit<Revision, 'policy'>): string {
  return name === null ? `revision ${hash}` : `policy ${name} (hash ${hash})`;
}

function formatSince(since: string | null): string {
  return since === null ? 'unknown' : formatTime(Date.parse(since));
}

export function formatMinimumTable({ headline, requirements, notes }: MinimumTable): string {
  const [header, ...rows] = new Table(['RESULT', 'PASSING', 'SINCE', 'REQUIREMENT'], COLUMN_GAP)
    .withHeader(requirements.map(({ result, passing: kept, since, reason }) => [result, kept, since, reason]))
    .split('\n');
  const body = requirements.map(
    ({ findings }, index) =>
      `${rows[index]}\n${findings.map((line) => `    ${printableLine(line)}\n`).join('')}`,
  );
  const end = notes.map((note) => wrap(note, '  ')).join('');
  return `${headline}\n\n${header}\n${body.join('')}${end && `\n${end}`}`;
}
