import type { Lines } from './shape.ts';

/** Helpers that split, quote and encode text the way log pipelines do. */

export type Json = Record<string, unknown>;

export function joinLines(lines: Lines): string {
  return lines.map((line) => `${line}\n`).join('');
}

export function jsonLines(values: readonly unknown[]): string {
  return joinLines(values.map((value) => JSON.stringify(value)));
}

export function csv(header: Lines, rows: readonly Lines[]): string {
  const cell = (text: string): string => (/[",\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
  return joinLines([header, ...rows].map((row) => row.map(cell).join(',')));
}

export function parse(line: string): Json {
  return JSON.parse(line) as Json;
}

/** Returns the time at which kube-apiserver wrote an event, in RFC 3339 format with microseconds. */
export function readTime(line: string): string {
  return /"stageTimestamp":"([^"]+)"/.exec(line)?.[1] ?? '';
}

export function readMilliseconds(line: string): number {
  return Date.parse(readTime(line));
}

/** Splits text into chunks of the given size in bytes, even in the middle of a character. */
export function cutBytes(text: string, bytes: number): Buffer[] {
  const whole = Buffer.from(text);
  return Array.from({ length: Math.ceil(whole.length / bytes) }, (_, i) =>
    whole.subarray(i * bytes, (i + 1) * bytes),
  );
}

/** Splits text at character boundaries into chunks of at most the given size in bytes. */
export function cutCharacters(text: string, bytes: number): string[] {
  const pieces: string[] = [];
  let rest = Buffer.from(text);
  while (rest.length > bytes) {
    let end = bytes;
    while (((rest[end] ?? 0) & 0xc0) === 0x80) end--;
    pieces.push(rest.toString('utf8', 0, end));
    rest = rest.subarray(end);
  }
  return [...pieces, rest.toString()];
}

const GO_ESCAPES: Readonly<Record<string, string>> = { '"': '\\"', '\\': '\\\\', '\n': '\\n', '\t': '\\t' };

/** Quotes a string like Go's `%q`. The result is not JSON: invisible characters become `\x7f` or `\U000f0001`. */
export function goQuote(text: string): string {
  const quoted = text.replace(/["\\\n\t]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, (character) => {
    const code = character.codePointAt(0) ?? 0;
    const hex = code.toString(16);
    if (code < 0x80) return GO_ESCAPES[character] ?? `\\x${hex.padStart(2, '0')}`;
    return code > 0xffff ? `\\U${hex.padStart(8, '0')}` : `\\u${hex.padStart(4, '0')}`;
  });
  return `"${quoted}"`;
}

/** Adds control and private-use characters to a body, because some programs escape them in nonstandard ways. */
export function withRareCharacters(lines: Lines): Lines {
  return lines.map((line) => line.replaceAll('"note.txt":"', '"note.txt":"\u007f\u{f0001} '));
}

/** Go escapes these characters in JSON, so that a browser can embed it. */
const HTML = /[<>&\u2028\u2029]/g;

/** Encodes a value as JSON the way Go does. */
export function goJson(value: unknown): string {
  return JSON.stringify(value).replace(HTML, escapeUnicode);
}

function escapeUnicode(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Re-encodes an event as jq and most collectors do, leaving `<`, `>` and `&` unescaped. */
export function toPlainJson(line: string): string {
  return JSON.stringify(JSON.parse(line));
}

/** Re-encodes an event as Python and Fluent Bit do, escaping all non-ASCII characters. */
export function toAsciiJson(line: string): string {
  return toAscii(toPlainJson(line));
}

export function toAscii(json: string): string {
  return json.replace(/[\u007f-\uffff]/g, escapeUnicode);
}

/** kube-apiserver's own log messages, which are mixed with the events when the audit log goes to stdout. */
export const KLOG: Lines = [
  'I1124 09:00:01.665900       1 controller.go:615] quota admission added evaluator for: deployments.apps',
  'W1124 09:00:02.101200       1 logging.go:55] [core] [Channel #1]grpc: connection failed {Addr: "127.0.0.1:2379"}',
  'E1124 09:00:03.002300       1 wrap.go:53] "Timeout or abort while handling" URI="/api/v1/pods" auditID="5ca1ab1e"',
];

/** Inserts a kube-apiserver log message before each of the first few events. */
export function withKlog<T>(events: readonly T[], message: (text: string) => T): T[] {
  return events.flatMap((event, i) => (KLOG[i] === undefined ? [event] : [message(KLOG[i]), event]));
}

/** Flattens an event into strings keyed by path, omitting empty values. A list becomes either one string or one string per item. */
export function flatten(
  value: unknown,
  path: string,
  list: 'as text' | 'by index',
): Readonly<Record<string, string>> {
  if (value === '') return {};
  if (typeof value !== 'object' || value === null || (Array.isArray(value) && list === 'as text'))
    return { [path]: typeof value === 'string' ? value : JSON.stringify(value) };
  const parts = Object.entries(value).map(([name, one]) => flatten(one, `${path}.${name}`, list));
  return Object.assign({}, ...parts) as Record<string, string>;
}
