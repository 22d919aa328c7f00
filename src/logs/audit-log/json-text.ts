const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/** Returns the index just past the JSON string whose opening quote is at `start`, or -1 if the string is unterminated. */
export function findStringEnd(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end >= 0; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(end - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return end + 1;
  }
  return -1;
}

/** Returns the index just past the object or array at `start`, or -1 if it is unterminated or nested deeper than `maxDepth`. */
export function findObjectEnd(text: string, start: number, maxDepth = text.length): number {
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    const char = text.charCodeAt(at);
    if (char === QUOTE) {
      at = findStringEnd(text, at) - 1;
      if (at < 0) return -1;
    } else if (char === 0x7b || char === 0x5b) {
      if (++depth > maxDepth) return -1;
    } else if ((char === 0x7d || char === 0x5d) && --depth === 0) return at + 1;
  }
  return -1;
}

/** Encodes JSON as Go does: without spaces, and with `<`, `>`, `&`, U+2028 and U+2029 escaped. */
export function toGoJson(value: unknown): string {
  return JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Like `toGoJson`, but returns undefined if the value is nested too deeply for `JSON.stringify`. */
export function tryToGoJson(value: unknown): string | undefined {
  try {
    return toGoJson(value);
  } catch {
    return undefined;
  }
}

/** Decodes the contents of a string that was quoted with Go's `%q`. Returns malformed input unchanged. */
export function unquoteGo(quoted: string): string {
  const text = tryParse(`"${quoted}"`);
  if (typeof text === 'string') return text;
  // Unlike JSON, Go also emits `\a`, `\v`, `\U0001f600` and, for invalid UTF-8 bytes, escapes such as `\xc3`.
  const json = quoted.replace(
    /\\(?:((?:x[0-9a-f]{2}(?:\\(?=x))?)+)|U(000[0-9a-f]{5}|0010[0-9a-f]{4})|(.))/gs,
    (whole, bytes: string | undefined, point: string | undefined, single: string) => {
      if (bytes !== undefined) return escapeJson(Buffer.from(bytes.replace(/[\\x]/g, ''), 'hex').toString());
      if (point !== undefined) return escapeJson(String.fromCodePoint(parseInt(point, 16)));
      if (single === 'a') return '\\u0007';
      return single === 'v' ? '\\u000b' : whole;
    },
  );
  return (tryParse(`"${json}"`) as string | undefined) ?? quoted;
}

export function tryParse(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

function escapeJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

/** Decodes the rest of a quoted CSV field, starting at `start`. */
export function decodeCsvField(text: string, start: number): string {
  return text.slice(start, findCsvFieldEnd(text, start)).replaceAll('""', '"');
}

function findCsvFieldEnd(text: string, start: number): number {
  let end = text.indexOf('"', start);
  while (end >= 0 && text[end + 1] === '"') end = text.indexOf('"', end + 2);
  return end < 0 ? text.length : end;
}

export function splitCsvRow(row: string, separator: string): string[] {
  const cells: string[] = [];
  for (let start = 0; start <= row.length;) {
    const isQuoted = row[start] === '"';
    const next = row.indexOf(separator, isQuoted ? findCsvFieldEnd(row, start + 1) : start);
    const end = next < 0 ? row.length : next;
    cells.push(isQuoted ? decodeCsvField(row, start + 1) : row.slice(start, end));
    start = end + 1;
  }
  return cells;
}

/** Decoded text, together with the encoding that converts it back to the original bytes. */
export type DecodedText = [text: string, encoding: 'utf8' | 'latin1'];

/** Decodes UTF-8. Falls back to Latin-1 for invalid input, which occurs when a program splits a line mid-character. */
export function decodeBytes(bytes: Buffer, start = 0, end = bytes.length): DecodedText {
  const text = bytes.toString('utf8', start, end);
  const isUtf8 = !text.includes('\ufffd') || Buffer.from(text).equals(bytes.subarray(start, end));
  return isUtf8 ? [text, 'utf8'] : [bytes.toString('latin1', start, end), 'latin1'];
}
