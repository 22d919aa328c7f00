import { type QuotedPolicy, quotePolicy } from '../../analysis/embedded/quote.ts';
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

/** Formats each problem as `file:line:column: error: …`, followed by the source line and a caret. `policy` limits what is quoted. */
export function formatProblems(source: Source, problems: readonly Problem[], policy?: QuotedPolicy): string {
  if (problems.length === 0) return '';
  const lines = createLineLookup(source, policy);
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
  return formatProblem(source.name, problem, createLineLookup(source, {}), '');
}

function formatProblem(file: string, problem: Problem, lines: LineLookup, severity: string): string {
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
  return LINE_CACHE.getOrInsertComputed(source, ({ text }) => text.split(LINE_BREAK));
}

/** Returns the text to quote for a 1-based line, or undefined if the line may have a secret. */
export type LineLookup = (line: number) => string | undefined;

const SECRET = /\bkind["']? *: *["']?Secret\b/;

/** A line without a part of the policy is quoted whole, because a problem at that line concerns the enclosing object. */
export function createLineLookup(source: Source, policy?: QuotedPolicy): LineLookup {
  const lines = splitLines(source);
  if (policy === undefined) return (line) => lines[line - 1] ?? '';
  // After a syntax error, it is unknown which lines belong to the policy.
  const isUnparsed = policy.text === undefined && policy.locate?.([], 'value') === undefined;
  if (isUnparsed && SECRET.test(source.text)) return () => undefined;
  const quote = quotePolicy(lines, policy);
  return (line) => {
    const whole = lines[line - 1] ?? '';
    const part = quote(line) ?? whole;
    return part.trim() === '' && part !== whole ? undefined : part;
  };
}

/** Returns `file:line:column: message` followed by the source line and a caret, or just `file: message` if there is no position. */
export function formatWithExcerpt(
  file: string,
  position: Position | undefined,
  lines: LineLookup,
  message: string,
): string {
  if (position === undefined) return `${file}: ${message}`;
  const { line, column } = position;
  const heading = `${file}:${line}:${column}: ${message}`;
  const quoted = lines(line);
  if (quoted === undefined) return heading;
  const { text, caretAt } = extractExcerpt(quoted, column);
  const gutter = ' '.repeat(String(line).length);
  return [heading, ` ${line} | ${text}`, ` ${gutter} | ${' '.repeat(caretAt)}^`].join('\n');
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
