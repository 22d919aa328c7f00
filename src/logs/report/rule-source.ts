const MAX_LINES = 20;
const MAX_COLUMNS = 120;

/**
 * Returns the dedented source lines of each rule, including the comments directly above it. Rules that share a line, as in compact JSON,
 * each get that line. Long rules are truncated.
 * @param starts the 1-based line number of each rule, or undefined if unknown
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

/** Returns the 1-based number of a rule's last line, excluding trailing comments. `next` is the first line of the next rule. */
export function findLastRuleLine(lines: readonly string[], start: number, next?: number): number {
  let last = next === undefined ? findListEnd(lines, start) : Math.max(start, next - 1);
  while (last > start && BLANK_OR_COMMENT.test(lines[last - 1] ?? '')) last--;
  return last;
}

/** Returns the number of the last line in the list of rules. */
function findListEnd(lines: readonly string[], start: number): number {
  const indent = measureIndent(lines[start - 1] ?? '');
  const end = lines.findIndex(
    (line, index) => index >= start && !BLANK_OR_COMMENT.test(line) && measureIndent(line) <= indent,
  );
  if (end < 0) return lines.length;
  const line = lines[end] ?? '';
  // A closing bracket with the same indentation as the rule's first line is part of the rule.
  return /^\s*[\]}]/.test(line) && measureIndent(line) === indent ? end + 1 : end;
}

function truncateSource(lines: readonly string[]): string[] {
  const content = lines.filter((line) => line.trim() !== '');
  const shown = content.slice(0, MAX_LINES);
  const indent = Math.min(...shown.map(measureIndent));
  const isCut = shown.some((line) => line.length > MAX_COLUMNS);
  return [
    ...shown.map((line) => line.slice(indent, MAX_COLUMNS)),
    ...(content.length > MAX_LINES ? [`… ${content.length - MAX_LINES} more lines`] : []),
    ...(isCut ? [`… lines are cut after ${MAX_COLUMNS} characters`] : []),
  ];
}

function measureIndent(line: string): number {
  return line.length - line.trimStart().length;
}
