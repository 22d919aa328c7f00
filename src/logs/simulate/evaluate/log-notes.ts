import type { InputHint } from '../../audit-log/other-files.ts';
import {
  formatCount,
  formatDuration,
  formatList,
  formatNumber,
  formatShare,
  summarize,
} from '../../../text/format.ts';
import type { Gap } from '../model/gaps.ts';
import { MIN_COVERED_SHARE, type LogProblem, type LogSummary } from '../model/result.ts';
import { clip } from '../model/strings.ts';
import { spansOverlap } from '../count/servers.ts';

const DAY_MS = 86_400_000;

/** Returns the reasons why daily figures may be inaccurate. `hasOptions` is false for the web page, which has no CLI options. */
export function listDailyCaveats(
  log: Pick<
    LogSummary,
    'fromMs' | 'toMs' | 'covered' | 'gaps' | 'joinedFiles' | 'serverSpans' | 'isMeasuredApart'
  >,
  hasOptions = true,
): string[] {
  const { fromMs = NaN, toMs = NaN, covered, gaps = [], joinedFiles = [], serverSpans: spans = [] } = log;
  const isStaggered =
    log.isMeasuredApart === true && spans.some((a) => spans.some((b) => !spansOverlap(a, b)));
  const spanMs = toMs - fromMs;
  const lengthsMs = spans.map((span) => span.toMs - span.fromMs);
  const [shortestMs, longestMs] = [Math.min(...lengthsMs), Math.max(...lengthsMs)];
  return [
    spanMs === 0 && 'All events have the same timestamp, so there are no daily figures.',
    spanMs > 0 &&
      spanMs < DAY_MS * MIN_COVERED_SHARE &&
      `Daily figures are extrapolated from ${formatDuration(spanMs)}.`,
    spanMs >= 0 &&
      covered < MIN_COVERED_SHARE &&
      `The log has gaps: ${formatShare(1 - covered, 1)} of its period has no events. If files are missing or a clock was wrong, daily figures are too low.`,
    gaps.length > 0 &&
      `${summarize(gaps.map(describeGap))} These are separate periods: simulate them separately${hasOptions ? ', or compare them (--compare-with)' : ''}.`,
    joinedFiles.length > 0 &&
      `Time jumps back at ${formatList(joinedFiles.map(({ file, line }) => `${file}:${line}`))}, so one file appears to concatenate the logs of several API servers. If these logs differ in length, daily figures are too low. Save one file for each API server.`,
    log.isMeasuredApart === true &&
      longestMs > 2 * shortestMs &&
      `The logs of the API servers differ in length, from ${formatDuration(shortestMs)} to ${formatDuration(longestMs)}. Each server is measured over its own period.`,
    isStaggered &&
      'The logs of the API servers cover different periods. If one server replaced another, daily figures are too high.',
  ].filter((text) => text !== false);
}

function describeGap({ after, before, fromMs, toMs }: Gap): string {
  return `${after} ends ${formatDuration(toMs - fromMs)} before ${before} begins`;
}

/** Returns notes on what was skipped, converted or assumed while reading a log. */
export function listLogNotes(log: LogSummary, hasOptions = true): string[] {
  const { duplicates, foreign, otherFiles, wrappers, ambiguous, truncated, apiServers, bodiesFrom } = log;
  const fields = Object.keys(wrappers).map((field) => `"${field}"`);
  const skipped = foreign - otherFiles.reduce((sum, { lines }) => sum + lines, 0);
  const counts: readonly [number, string][] = [
    [duplicates, 'repeated an earlier event and did not count'],
    [ambiguous, 'had an objectRef that contradicts the URI. The URI takes precedence'],
    [truncated, 'had no bodies because the bodies were too large for the API server or a collector'],
  ];
  return [
    fields.length > 0 && `Events were extracted from ${formatList(fields)}.`,
    ...otherFiles.map(
      (other) => `${formatList(other.files)}: no audit event found. ${formatHint(other, hasOptions)}`,
    ),
    skipped > 0 && `Skipped ${formatCount(skipped, 'line')} from other programs.`,
    ...counts.map(([events, text]) => events > 0 && `${formatCount(events, 'event')} ${text}.`),
    apiServers > 1 &&
      `Counted as the log of ${apiServers} API servers${hasOptions ? ' (--api-servers)' : ''}.`,
    bodiesFrom.length > 0 && `Sizes of missing bodies are estimated from ${formatList(bodiesFrom)}.`,
  ].filter((text) => text !== false);
}

/** Returns the warnings that make every figure doubtful. They belong beside the headline. */
export function listLogDoubts(log: LogSummary, hasOptions = true): string[] {
  const { count } = log.problems;
  const damage = `The log is damaged or incomplete. The figures exclude ${formatCount(count, 'unreadable part')} of the log.`;
  return [...(count > 0 ? [damage] : []), ...listClusterNotes(log, hasOptions)];
}

/** Returns a warning if the log has several clusters. */
export function listClusterNotes({ clusters, apiServers }: LogSummary, hasOptions = true): string[] {
  if (clusters === undefined) return [];
  const names = formatList(clusters.map((name) => clip(name)));
  const action = hasOptions ? 'Select one with filter --cluster first' : 'Export each cluster separately';
  return [
    `The log has events from several clusters (${names}), but they count as one ${apiServers > 1 ? 'cluster' : 'API server'}. ${action}.`,
  ];
}

export function describeRecordingPolicy({ recordedWith, recorded }: LogSummary, hasOptions = true): string {
  if (recordedWith === undefined)
    return `All figures are lower bounds, because the log is missing what its policy omitted.${hasOptions ? ' Specify that policy with --recorded-with.' : ''}`;
  const { title, disagreeing, example } = recordedWith;
  if (disagreeing === 0) return `Recorded with ${title}.`;
  const where = example === undefined ? '' : `, the first at ${example.file}:${example.line}`;
  return `Not recorded with ${title}, which would write ${formatNumber(disagreeing)} of ${formatCount(recorded.events, 'event')} differently${where}. All figures are lower bounds.`;
}

export function formatLogProblem({ file, line, message }: LogProblem): string {
  return `${file}:${line}: ${message}`;
}

export interface NonEventLines {
  /** The position and message of the first damaged event. */
  damaged: string | undefined;
  others: number;
  hint: InputHint | undefined;
}

/** Explains why a log has no audit events and what to do. The result is appended to another sentence and may be empty. */
export function explainMissingEvents({ damaged, others, hint }: NonEventLines, hasOptions = true): string {
  const found = others > 0 ? `It has ${formatCount(others, 'line')} from other programs.` : undefined;
  return [damaged && `${damaged}.`, hint ? formatHint(hint, hasOptions) : found]
    .map((text) => (text ? ` ${text}` : ''))
    .join('');
}

function formatHint({ answer, code }: InputHint, hasOptions: boolean): string {
  return code === 'policy' && !hasOptions ? 'This is an audit policy. Open it in the other tab.' : answer;
}
