import { capitalize, formatList, joinSentences } from '../../../text/format.ts';
import { COLUMN_GAP, Table } from '../../output/table.ts';
import { printableLine } from '../../output/terminal.ts';
import { wrap } from '../../output/wrap.ts';
import { formatSince } from '../state/periods.ts';
import { formatPeriods } from './periods.ts';
import { countVerdicts, type Coverage, type Reason, VERDICTS } from './coverage.ts';
import { describeScope, type Scope } from './scope.ts';

/** A terminal is too narrow for the matrix, so this shows the counts for each requirement and then the clusters grouped by reason. */
export function formatCoverage(coverage: Coverage, scope: Scope): string {
  const { title, rows, reasons } = coverage;
  const counts = countVerdicts(rows.map(({ verdict }) => verdict)).map((pair) => pair.join(': '));
  const retired =
    coverage.sinceMs === undefined ? undefined : 'Clusters that were retired in this period are missing.';
  return [
    `${title}\n${wrap(joinSentences(`${counts.join(', ')}.`, describeScope(scope) || undefined, retired))}`,
    formatRequirements(coverage),
    ...reasons.map(formatReason),
    ...formatPassingClusters(coverage),
    ...(coverage.sinceMs === undefined || rows.length === 0 ? [] : [formatPeriods(rows)]),
  ].join('\n');
}

function formatRequirements({ requirements, rows }: Coverage): string {
  const headers = [...VERDICTS.map((verdict) => verdict.toUpperCase()), 'PASSING SINCE', 'REQUIREMENT'];
  return new Table(headers, COLUMN_GAP).withHeader(
    requirements.map(({ id, reason, isWarning, kept, since }, column) => [
      ...countVerdicts(rows.map(({ cells }) => cells[column])).map(([, number]) => number),
      kept === 0 ? '-' : formatSince(since),
      `${id} ${reason}${isWarning ? ' (warn)' : ''}`,
    ]),
  );
}

function formatReason({ verdict, text, clusters, violations }: Reason): string {
  const details = violations.map(
    ({ requirement, cause, example }) =>
      `  ${requirement.id}: ${cause}. For example:\n    ${printableLine(example)}\n`,
  );
  return `${wrap(`${verdict}: ${[...clusters].join(', ')}`, '    ')}${formatDetail(text)}${details.join('')}`;
}

function formatPassingClusters({ rows }: Coverage): string[] {
  const passing = rows.filter(({ verdict }) => verdict === 'Pass');
  return [...Map.groupBy(passing, ({ note }) => note)].map(([note, group]) => {
    const names = group.map(({ name }) => name);
    if (note === '') return wrap(`Pass: ${formatList(names)}`, '    ');
    return `${wrap(`Pass: ${names.join(', ')}`, '    ')}${formatDetail(`${capitalize(note)}.`)}`;
  });
}

function formatDetail(text: string): string {
  return wrap(`  ${text}`, '  ');
}
