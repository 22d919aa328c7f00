import { escapeUnsafe, printable, printableLine } from '../../text/escape.ts';

export { printable, printableLine };

/** Escapes unsafe characters of a JSON text. They stand only in strings, so the value stays the same. */
export function printableJson(json: string): string {
  return escapeUnsafe(json, (character) =>
    Array.from({ length: character.length }, (_, i) => `\\u${hex(character.charCodeAt(i), 4)}`).join(''),
  );
}

/** Returns an object as an indented JSON document. */
export function toJson(value: object): string {
  return `${printableJson(JSON.stringify(value, null, 2))}\n`;
}

/** Escapes unsafe characters of a YAML text, in which they stand only in double quotes. */
export function printableYaml(yaml: string): string {
  return escapeUnsafe(yaml, (character) =>
    character.length > 1 ? `\\U${hex(codePoint(character), 8)}` : `\\u${hex(codePoint(character), 4)}`,
  );
}

/** A cell that says that something is broken, the mark of a failure, and the severity of a problem. */
const FAILURE_WORDS =
  /(?<=^| {2})(?:False|RolloutFailed|NotConsumed|not enforced)(?= {2}|$)|✗|(?<=\d: )error(?=: )/gm;

/** Colours words that report a failure. The text must be printable already, since escaping would show the colour codes. */
export function colorize(text: string): string {
  return text.replaceAll(FAILURE_WORDS, '\u{1b}[31m$&\u{1b}[39m');
}

/** Whether a text has no unsafe characters. */
export function isPrintable(text: string): boolean {
  return printable(text) === text;
}

const NO_WIDTH = /^[\p{Mn}\p{Me}]$/u;
const DOUBLE_WIDTH =
  /^[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}\u3000-\u303e\uff01-\uff60\uffe0-\uffe6]$/u;

/** Estimates the terminal columns of a printable text: East Asian characters and emoji take two. */
export function displayWidth(text: string): number {
  return Array.from(text).reduce(
    (sum, character) => sum + (NO_WIDTH.test(character) ? 0 : DOUBLE_WIDTH.test(character) ? 2 : 1),
    0,
  );
}

function codePoint(character: string): number {
  return character.codePointAt(0) ?? 0;
}

function hex(number: number, digits: number): string {
  return number.toString(16).padStart(digits, '0');
}

/* Marks before lines, as flux prints them: success, failure, information. */
export const TICK = '✔';
export const CROSS = '✗';
export const MARKER = '►';
