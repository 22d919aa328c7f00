import type { PositionMapper } from '../../policy/yaml/text-location.ts';

/** The text between `<<EOF` and `EOF` in a shell script or a Terraform file. */
interface HereDocument {
  text: string;
  /** The one-based line number of `<<EOF`. */
  line: number;
  place: PositionMapper;
}

const LINE_BREAK = /\r\n|\r|\n/;
const OPENING_MARKER = /(?<!<)<<([-~]?)[ \t]*\\?(["']?)([A-Z_][\w-]*)\2/i;

/** @param scriptPlace maps positions in the script to positions in the enclosing file */
export function findHereDocuments(
  script: string,
  scriptPlace: PositionMapper = (position) => position,
): HereDocument[] {
  if (!OPENING_MARKER.test(script)) return [];
  const lines = script.split(LINE_BREAK);
  const lastLines = new Map(lines.map((line, index) => [line.trim(), index]));
  const found: HereDocument[] = [];
  for (let start = 1; start <= lines.length; start++) {
    const [, dash = '', , mark = ''] = OPENING_MARKER.exec(lines[start - 1] ?? '') ?? [];
    if (mark === '' || (lastLines.get(mark) ?? 0) < start) continue;
    const first = start;
    let end = first;
    while (lines[end]?.trim() !== mark) end++;
    const body = lines.slice(first, end);
    const removed = dash === '' ? [] : measureIndents(body);
    const text = body.map((line, index) => line.slice(removed[index])).join('\n');
    const place: PositionMapper = ({ line, column }) =>
      scriptPlace({ line: first + line, column: column + (removed[line - 1] ?? 0) });
    found.push({ text, line: scriptPlace({ line: first, column: 1 }).line, place });
    start = end + 1;
  }
  return found;
}

/** Returns how many characters `<<-` strips from each line: all leading tabs (shell) and the common leading spaces (Terraform). */
function measureIndents(lines: readonly string[]): number[] {
  const tabs = lines.map((line) => line.search(/[^\t]|$/));
  const spaces = lines.flatMap((line, index) =>
    line.trim() === '' ? [] : [line.slice(tabs[index]).search(/[^ ]/)],
  );
  const common = spaces.reduce((least, width) => Math.min(least, width), Infinity);
  return tabs.map((width) => width + common);
}
