const MAX_LINES = 20;
const MAX_COLUMNS = 120;

/**
 * Returns the source lines of each rule with the comments directly above, without common indentation. If several
 * rules share a line, as in JSON, each gets that line. Long rules are cut.
 * @param starts the line of each rule, from 1; undefined if unknown
 */
export function extractRuleSources(text: string, starts: readonly (number | undefined)[]): string[][] {
  const all = text.split(/\r\n|\n|\r/);
  const findFirstLine = (start: number): number => {
    let first = start - 1;
    while (all[first - 1]?.trimStart().startsWith('#')) first -= 1;
    return first;
  };
  return starts.map((start, index) => {
    if (start === undefined) return [];
    return truncateSource(all.slice(findFirstLine(start), findLastRuleLine(all, start, starts[index + 1])));
  });
}

const BLANK_OR_COMMENT = /^\s*(?:#|$)/;

/**
 * Returns the last line of a rule, from 1, without the comments that follow it.
 * @param next the line of the next rule, if there is one
 */
export function findLastRuleLine(lines: readonly string[], start: number, next?: number): number {
  let last = next === undefined ? findListEnd(lines, start) : Math.max(start, next - 1);
  while (last > start && BLANK_OR_COMMENT.test(lines[last - 1] ?? '')) last--;
  return last;
}

/** Returns the last line before what follows the list of rules. */
function findListEnd(lines: readonly string[], start: number): number {
  const indent = measureIndent(lines[start - 1] ?? '');
  const end = lines.findIndex(
    (line, index) => index >= start && !BLANK_OR_COMMENT.test(line) && measureIndent(line) <= indent,
  );
  if (end < 0) return lines.length;
  const line = lines[end] ?? '';
  // A closing bracket below the start of the rule belongs to it.
  return /^\s*[\]}]/.test(line) && measureIndent(line) === indent ? end + 1 : end;
}

function truncateSource(lines: readonly string[]): string[] {
  const own = lines.filter((line) => line.trim() !== '');
  const shown = own.slice(0, MAX_LINES);
  const indent = Math.min(...shown.map(measureIndent));
  const isCut = shown.some((line) => line.length > MAX_COLUMNS);
  return [
    ...shown.map((line) => line.slice(indent, MAX_COLUMNS)),
    ...(own.length > MAX_LINES ? [`… ${own.length - MAX_LINES} more lines`] : []),
    ...(isCut ? [`… lines are cut after ${MAX_COLUMNS} characters`] : []),
  ];
}

function measureIndent(line: string): number {
  return line.length - line.trimStart().length;
}
