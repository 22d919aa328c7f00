import {
  type DailyOutput,
  type LogSummary,
  type PolicyResult,
  type Simulation,
  type Volume,
} from '../../../logs/simulate/model/result.ts';
import {
  formatBytes,
  count,
  formatCount,
  formatDays,
  formatDuration,
  formatList,
  formatNumber,
  formatTime,
} from '../../../text/format.ts';
import {
  listDailyCaveats,
  listLogDoubts,
  listLogNotes,
  formatLogProblem,
  describeRecordingPolicy,
} from '../../../logs/simulate/evaluate/log-notes.ts';
import {
  getPolicyPrecision,
  choosePrecision,
  type Precision,
  totalBytes,
  totalEvents,
  writesMissingRequests,
} from '../../../logs/simulate/evaluate/reliability.ts';
import { describeBodyCaveats } from '../../../logs/simulate/evaluate/saving-text.ts';
import { printableLine } from '../../output/terminal.ts';
import { formatPolicyComparison, formatLogComparison } from './comparison-text.ts';
import { formatVolumeTables } from './noise.ts';

/** Formats a simulation as text. Inexact figures are prefixed with a symbol; see `Precision`. */
export function formatSimulation(
  { log, policies, comparisons, logComparison }: Simulation,
  maxRows: number,
): string {
  return [
    formatLogSummary(log, policies.length > 0),
    ...(policies.length === 0 ? [formatVolumeTables(log, maxRows)] : []),
    ...policies.map(
      (policy) => `${formatPolicyHeader(policy).join('\n')}\n${formatVolumeTables(log, maxRows, policy)}`,
    ),
    ...comparisons.map((comparison) => formatPolicyComparison(comparison, policies, maxRows)),
    ...(logComparison ? policies.map((policy) => formatLogComparison(logComparison, policy, maxRows)) : []),
    ...(log.bodiesFrom.length === 0 && policies.some(({ usualBodies }) => usualBodies > 0)
      ? [BODIES_ADVICE]
      : []),
  ].join('\n');
}

const BODIES_ADVICE = `To measure body sizes in this cluster, record a few minutes with the single rule "level: RequestResponse", and pass that log to --bodies. Protect that log, because it contains Secret data.
`;

function formatLogSummary(log: LogSummary, hasPolicy: boolean): string {
  const { recorded, files, fromMs, toMs } = log;
  const lines = [
    `Log: ${formatCount(recorded.events, 'event')}, ${formatBytes(recorded.bytes)}, from ${formatList(files)}`,
    fromMs === undefined || toMs === undefined
      ? 'The events have no timestamps, so there are no daily figures.'
      : `${formatTime(fromMs)} to ${formatTime(toMs)}: ${formatDuration(toMs - fromMs)}`,
    ...(hasPolicy ? [] : formatDailyFigures(log, EXACT)),
    ...listLogDoubts(log),
    ...listDailyCaveats(log),
    ...listLogNotes(log),
    ...(hasPolicy ? [describeRecordingPolicy(log)] : []),
  ];
  return `${lines.map(printableLine).join('\n  ')}\n`;
}

/** Describes how much log data the policy produces, what that data costs, and how long it is retained. */
function formatPolicyHeader(policy: PolicyResult): string[] {
  const { title, written, estimated, unknownBodies, usualBodies } = policy;
  const marks = {
    events: choosePrecision(writesMissingRequests(policy), estimated.events > 0),
    bytes: getPolicyPrecision(policy),
    bodies: describeBodyCaveats(usualBodies, unknownBodies),
  };
  const whole = formatVolume({ events: totalEvents(policy), bytes: totalBytes(policy) }, marks);
  const [low, high] = [estimated.lowBytes, estimated.highBytes].map((part) =>
    formatBytes(written.bytes + part),
  );
  const between = low === high ? '' : ` (${low} to ${high})`;
  return [
    `${printableLine(title)}: writes ${whole}${between}${marks.bodies}`,
    ...formatDailyFigures(policy, marks).map((line) => `  ${line}`),
  ];
}

/** The symbols that mark figures as estimates or lower bounds, and a note about assumed body sizes. */
interface PrecisionMarks {
  events: Precision;
  bytes: Precision;
  bodies: string;
}

const EXACT: PrecisionMarks = { events: '', bytes: '', bodies: '' };

function formatVolume({ events, bytes }: Volume, marks: PrecisionMarks): string {
  return `${Math.round(events) === 0 ? '' : marks.events}${formatCount(events, 'event')}, ${marks.bytes}${formatBytes(bytes)}`;
}

function formatDailyFigures(
  { perDay, costPerDay, ...retention }: DailyOutput,
  marks: PrecisionMarks,
): string[] {
  if (perDay === undefined) return [];
  const { retentionDays, retentionLimit, keep } = retention;
  const cost = costPerDay === undefined ? '' : `; costs ${marks.bytes}${costPerDay.toFixed(2)} per day`;
  const lines = [`per day: ${formatVolume(perDay, marks)}${marks.bodies}${cost}`];
  const [most, least] = { '≥ ': ['at most ', 'at least '], '≈ ': ['≈ ', '≈ '], '': ['', ''] }[marks.bytes];
  if (retentionDays !== undefined)
    lines.push(
      `the log is kept for ${most}${formatDays(retentionDays)}, limited by ${retentionLimit === 'age' ? '--max-age' : '--max-size and --max-backup'}`,
    );
  if (keep !== undefined)
    lines.push(
      `to keep ${count(keep.days, 'day')}, set --audit-log-maxsize=${keep.maxSize} --audit-log-maxbackup=${keep.maxBackup} --audit-log-maxage=${keep.maxAge}; each API server needs ${least}${formatBytes(keep.diskBytes)} of disk`,
    );
  return lines;
}

export function formatLogProblems({ problems }: LogSummary): string {
  if (problems.count === 0) return '';
  const first = problems.first.map((one) => `  ${formatLogProblem(one)}\n`).join('');
  const rest = problems.count - problems.first.length;
  return `Skipped ${formatCount(problems.count, 'unreadable line')}:\n${first}${rest > 0 ? `  and ${formatNumber(rest)} more\n` : ''}`;
}
