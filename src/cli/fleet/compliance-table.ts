import type { MinimumTable } from '../../logs/report/minimum.ts';
import { count, timeText } from '../../text/format.ts';
import { Table } from '../output/table.ts';
import { printableLine } from '../output/terminal.ts';
import { merged, summaryOf, type Demand, type Finding, type Result, type Summary } from './compliance.ts';
import { wrap } from '../output/wrap.ts';
import { GAP } from './overview.ts';
import type { Revision, RunningCluster } from './running-policy.ts';

const WORDS: Readonly<Record<Result, string>> = {
  broken: 'fail',
  noPolicy: 'fail',
  unknown: 'unknown',
  unconfirmed: 'not verified',
  kept: 'pass',
};

/**
 * Words the table, for the terminal and for the page.
 * @param scope says which clusters were read, unless they are all
 */
export function tableOf(
  demands: readonly Demand[],
  clusters: readonly RunningCluster[],
  scope: string,
): MinimumTable {
  // These findings would be repeated under every demand.
  const isGeneral = ({ cause }: Finding) => cause === null;
  const findings = demands.flatMap((demand) => demand.findings);
  const notKept = new Set(findings.flatMap((finding) => finding.clusters));
  const keyOf = ({ namespace, name }: RunningCluster): string => `${namespace}/${name}`;
  const keptWithNotes = clusters.filter((cluster) => cluster.note !== '' && !notKept.has(keyOf(cluster)));
  return {
    headline: formatHeadline(summaryOf(demands, clusters.length), scope),
    demands: demands.map((demand) => ({
      result: WORDS[demand.result],
      kept: `${demand.kept} of ${clusters.length}`,
      since: demand.kept === 0 ? '-' : sinceText(demand.since),
      reason: `${demand.reason}${demand.isWarning ? ' (warn)' : ''}`,
      findings: demand.findings.flatMap(causeLines),
    })),
    notes: [
      ...merged(findings.filter(isGeneral)).map(
        (each) =>
          `${each.result === 'noPolicy' ? 'no policy' : WORDS[each.result]}: ${each.clusters.join(', ')}${each.message && `: ${each.message}`}`,
      ),
      ...[...Map.groupBy(keptWithNotes, ({ note }) => note)].map(
        ([note, some]) => `${some.map(keyOf).join(', ')}: pass, ${note}`,
      ),
    ],
    clusters: clusters.map(({ namespace, name, evidence, revisions, since, note }) => ({
      name: `${namespace}/${name}`,
      policy: revisions.map(revisionText).join(', ') || (evidence === 'none' ? 'none' : 'unknown'),
      since: evidence === 'none' ? '-' : sinceText(since),
      note,
    })),
  };
}

function formatHeadline(summary: Summary, scope: string): string {
  const { result, clusters, kept, broken, noPolicy, unknown, unconfirmed } = summary;
  const clause = (number: number, singular: string, plural: string) =>
    number === 0 ? [] : [`${number} ${number === 1 ? singular : plural}`];
  const others = [
    ...clause(broken, 'records too little', 'record too little'),
    ...clause(noPolicy, 'has no policy', 'have no policy'),
    ...clause(unknown, 'is unknown', 'are unknown'),
    ...clause(unconfirmed, 'is not verified', 'are not verified'),
  ];
  const share = `${kept} of ${count(clusters, 'cluster')} ${kept === 1 ? 'meets' : 'meet'} the minimum${scope}`;
  return `${WORDS[result].toUpperCase()}: ${share}.${others.length > 0 ? ` ${others.join(', ')}.` : ''}`;
}

function causeLines({ cause, clusters, message }: Finding): string[] {
  if (cause === null) return [];
  const revision = revisionText({ hash: cause.hash, name: cause.policy });
  const rule = cause.rule === null ? 'no rule matches' : `rule ${cause.rule}`;
  return [`${clusters.join(', ')}: ${revision}, ${rule}${message && `; ${message}`}`, cause.example];
}

function revisionText({ hash, name }: Omit<Revision, 'policy'>): string {
  return name === null ? `revision ${hash}` : `policy ${name} (hash ${hash})`;
}

function sinceText(since: string | null): string {
  return since === null ? 'unknown' : timeText(Date.parse(since));
}

export function tableText({ headline, demands, notes }: MinimumTable): string {
  const [header, ...rows] = new Table(['RESULT', 'PASSING', 'SINCE', 'REQUIREMENT'], GAP)
    .withHeader(demands.map(({ result, kept, since, reason }) => [result, kept, since, reason]))
    .split('\n');
  const body = demands.map(
    ({ findings }, index) =>
      `${rows[index]}\n${findings.map((line) => `    ${printableLine(line)}\n`).join('')}`,
  );
  const end = notes.map((note) => wrap(note, '  ')).join('');
  return `${headline}\n\n${header}\n${body.join('')}${end && `\n${end}`}`;
}
