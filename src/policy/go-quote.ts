import { isGoPrintable } from './go-printable.ts';

const SHORT_ESCAPES = new Map<string, string>([
  ['\x07', '\\a'],
  ['\b', '\\b'],
  ['\f', '\\f'],
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
  ['\v', '\\v'],
  ['\\', '\\\\'],
  ['"', '\\"'],
]);

/** Quotes a string like Go's `%q` (`strconv.Quote`). Lone surrogates become U+FFFD. */
export function goQuote(text: string): string {
  if (/^[ !#-[\]-~]*$/.test(text)) return `"${text}"`;
  let quoted = '';
  for (const character of text.toWellFormed())
    quoted += SHORT_ESCAPES.get(character) ?? quoteCharacter(character);
  return `"${quoted}"`;
}

function quoteCharacter(character: string): string {
  const point = character.codePointAt(0) ?? 0;
  if (isGoPrintable(point)) return character;
  const hex = point.toString(16);
  if (point < 0x20 || point === 0x7f) return `\\x${hex.padStart(2, '0')}`;
  return point <= 0xffff ? `\\u${hex.padStart(4, '0')}` : `\\U${hex.padStart(8, '0')}`;
}

/** Encodes a value like Go's `json.Marshal`, which also escapes HTML special characters. */
export function goJson(value: string | readonly string[]): string {
  const wellFormed =
    typeof value === 'string' ? value.toWellFormed() : value.map((text) => text.toWellFormed());
  return JSON.stringify(wellFormed).replace(/[<>&\u2028\u2029]/g, unicodeEscape);
}

function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
