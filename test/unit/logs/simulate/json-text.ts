import fc from 'fast-check';
import { anyCharacter } from '../../../support/any-character.ts';

const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{}:,]|[^\s[\]{}:,"]+/g;

/** Returns the same JSON with white space between its tokens, taken from `spaces` in turn. */
export function insertSpaces(json: string, spaces: readonly string[]): string {
  let next = 0;
  return json.replace(TOKEN, (token) => token + (spaces[next++ % spaces.length] ?? ''));
}

/** Returns the same JSON with a space after each of these tokens, like the output of a printer. */
export function insertSpacesAfter(json: string, tokens: string): string {
  return json.replace(TOKEN, (token) => (tokens.includes(token) ? `${token} ` : token));
}

export const spaces = fc.array(fc.constantFrom('', '', ' ', '\n  ', '\r\n', '\t'), {
  minLength: 1,
  maxLength: 7,
});

/** Names and texts that clients may choose. */
export const anyText = fc.oneof(
  fc.string({ unit: anyCharacter, maxLength: 8 }),
  fc.constantFrom(
    '__proto__',
    'constructor',
    '}',
    ']',
    '"',
    '\\',
    '\\"',
    'é',
    '💥',
    '&<>',
    '\u2028',
    'managedFields',
    '',
  ),
);

/**
 * Names that do not end in a backslash, because of a fault in `JSON.parse` of Node.js 24 to 26. After an object with such a
 * name, it misreads a name with a quotation mark in place of the backslash.
 * Example: `JSON.parse('{"x\\\\":1}')`, then `JSON.parse('{"x\\"":1}')`, which returns `{ 'x\\': 1 }`.
 */
export const anyName = anyText.filter((text) => !text.endsWith('\\'));
export function countBytes(text: string): number {
  return Buffer.byteLength(text);
}
