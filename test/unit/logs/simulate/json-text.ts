import * as fc from 'fast-check';
import { anyCharacter } from '../../../support/any-character.ts';

const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{}:,]|[^\s[\]{}:,"]+/g;

/** Inserts whitespace between JSON tokens, cycling through `spaces`. */
export function insertSpaces(json: string, spaces: readonly string[]): string {
  let next = 0;
  return json.replace(TOKEN, (token) => token + (spaces[next++ % spaces.length] ?? ''));
}

/** Inserts a space after each of the given JSON tokens, as a pretty-printer would. */
export function insertSpacesAfter(json: string, tokens: string): string {
  return json.replace(TOKEN, (token) => (tokens.includes(token) ? `${token} ` : token));
}

export const spaces = fc.array(fc.constantFrom('', '', ' ', '\n  ', '\r\n', '\t'), {
  minLength: 1,
  maxLength: 7,
});

/** Arbitrary client-controlled strings. */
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
 * Excludes keys that end in a backslash, to avoid a `JSON.parse` bug in Node.js 24 to 26. After parsing such a key, Node.js misreads a key
 * that has a quote in place of the backslash. For example, after `JSON.parse('{"x\\\\":1}')`, `JSON.parse('{"x\\"":1}')` returns `{ 'x\\':
 * 1 }`.
 */
export const anyName = anyText.filter((text) => !text.endsWith('\\'));
export function countBytes(text: string): number {
  return Buffer.byteLength(text);
}
