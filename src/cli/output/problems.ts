import { formatBareProblem, type Position, type Problem } from '../../policy/problem.ts';
import { displayWidth, printable, printableLine } from './terminal.ts';

type Source = Readonly<Record<'name' | 'text', string>>;

/** An excerpt must be wide enough to identify the line, but still fit in a terminal. */
const EXCERPT_COLUMNS = 100;
/** In a long line, this many characters are shown before the problem's column. */
const CONTEXT_CHARACTERS = 50;
const TAB = '    ';
const LINE_BREAK = /\r\n|\r|\n/;
/** The maximum number of problems shown per file. More than this suggests a repeated mistake or malicious input. */
const MAX_SHOWN = 100;

/** Formats each problem as `file:line:column: error: …`, followed by the source line and a caret. */
export function formatProblems(source: Source, problems: readonly Problem[]): string {
  const lines = splitLines(source);
  const shown = problems
    .slice(0, MAX_SHOWN)
    .map((problem) => formatProblem(source.name, problem, lines, `${problem.severity}: `));
  const more = problems.length - shown.length;
  return [...shown, ...(more > 0 ? [`${source.name}: and ${more} more`] : [])]
    .map((text) => `${text}\n`)
    .join('');
}

/** Formats a problem without its severity, for use in a message that already starts with `error:`. */
export function formatUsageProblem(source: Source, problem: Problem): string {
  return formatProblem(source.name, problem, splitLines(source), '');
}

function formatProblem(file: string, problem: Problem, lines: readonly string[], severity: string): string {
  return formatWithExcerpt(
    file,
    problem.position,
    lines,
    `${severity}${printableLine(formatBareProblem(problem))}`,
  );
}

const LINE_CACHE = new WeakMap<Source, readonly string[]>();

/** Splits an input into lines. The result is cached, because a file may contain thousands of policies. */
export function splitLines(source: Source): readonly string[] {
  const lines = LINE_CACHE.get(source) ?? source.text.split(LINE_BREAK);
  LINE_CACHE.set(source, lines);
  return lines;
}

/** Returns `file:line:column: message` followed by the source line and a caret, or just `file: message` if there is no position. */
export function formatWithExcerpt(
  file: string,
  position: Position | undefined,
  lines: readonly string[],
  message: string,
): string {
  if (position === undefined) return `${file}: ${message}`;
  const { line, column } = position;
  const { text, caretAt } = extractExcerpt(lines[line - 1] ?? '', column);
  const gutter = ' '.repeat(String(line).length);
  return [
    `${file}:${line}:${column}: ${message}`,
    ` ${line} | ${text}`,
    ` ${gutter} | ${' '.repeat(caretAt)}^`,
  ].join('\n');
}

/** Returns the part of a line around `column` (1-based, in code points), and the terminal column at which to draw the caret. */
function extractExcerpt(line: string, column: number): { text: string; caretAt: number } {
  const characters = Array.from(line);
  const place = Math.min(column - 1, characters.length);
  const isLong = characters.length > EXCERPT_COLUMNS;
  const start = isLong ? Math.max(0, place - CONTEXT_CHARACTERS) : 0;
  const end = start + EXCERPT_COLUMNS;
  const before = (start > 0 ? '…' : '') + toPrintable(characters.slice(start, place));
  const after = toPrintable(characters.slice(place, end)) + (characters.length > end ? '…' : '');
  return { text: before + after, caretAt: displayWidth(before) };
}

function toPrintable(characters: readonly string[]): string {
  return printable(characters.join('').replaceAll('\t', TAB));
}
