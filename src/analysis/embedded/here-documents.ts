import type { PositionMapper } from '../../policy/yaml/text-location.ts';

/** A text between `<<EOF` and `EOF`, in a shell script or a Terraform file. */
interface HereDocument {
  text: string;
  /** The line of `<<EOF`, from 1. */
  line: number;
  place: PositionMapper;
}

const LINE_BREAK = /\r\n|\r|\n/;
const OPENING_MARKER = /(?<!<)<<([-~]?)[ \t]*\\?(["']?)([A-Z_][\w-]*)\2/i;

/** @param scriptPlace the place of the script, if it is a part of a file */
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

/** Returns the width of what `<<-` removes from each line: all tabs, as in a shell, and the common spaces, as in Terraform. */
function measureIndents(lines: readonly string[]): number[] {
  const tabs = lines.map((line) => line.search(/[^\t]|$/));
  const spaces = lines.flatMap((line, index) =>
    line.trim() === '' ? [] : [line.slice(tabs[index]).search(/[^ ]/)],
  );
  const common = spaces.reduce((least, width) => Math.min(least, width), Infinity);
  return tabs.map((width) => width + common);
}
