import { findObjectEnd, findStringEnd } from './json-text.ts';

/**
 * This module parses JSON without building its values, so that a change to one value leaves all other bytes alone. `JSON.parse` would round
 * large numbers, and merge the repeated keys of a patch. Every function throws a SyntaxError if the structure is broken.
 */

/** A list's items have the key ''. */
export type Member = readonly [key: string, json: string];

/** Limits the memory that one list can take. */
const MAX_MEMBERS = 20_000;
const LITERAL = /[\w.+-]+/y;

/**
 * Visits the members of the object or list at `start`, and returns the index after it.
 * @param visit gets the index of a value, and returns the index after that value
 */
export function visitMembers(
  text: string,
  start: number,
  visit: (key: string, at: number) => number,
): number {
  const isObject = text[start] === '{';
  const close = isObject ? '}' : ']';
  let at = skipSpaces(text, start + 1);
  while (text[at] !== close) {
    let key = '';
    if (isObject) {
      const end = findValueEnd(text, expect(text, at, '"'));
      key = decodeString(text.slice(at, end));
      at = skipSpaces(text, expect(text, skipSpaces(text, end), ':') + 1);
    }
    at = skipSpaces(text, visit(key, at));
    if (text[at] !== close) at = skipSpaces(text, expect(text, at, ',') + 1);
  }
  return at + 1;
}

/**
 * Lists the members of a text that is one object or list.
 * @throws RangeError if it has too many
 */
export function listMembers(text: string): Member[] {
  const members: Member[] = [];
  const end = visitMembers(text, expect(text, 0, text.startsWith('[') ? '[' : '{'), (key, at) => {
    const after = findValueEnd(text, at);
    if (members.push([key, text.slice(at, after)]) > MAX_MEMBERS) throw new RangeError('too many members');
    return after;
  });
  expect(text, skipSpaces(text, end), undefined);
  return members;
}

export function tryListMembers(text: string): Member[] | undefined {
  try {
    return listMembers(text);
  } catch {
    return undefined;
  }
}

export function formatObject(members: Iterable<Member>): string {
  let text = '';
  for (const [key, json] of members) text += `${text && ','}${JSON.stringify(key)}:${json}`;
  return `{${text}}`;
}

export function findValueEnd(text: string, start: number): number {
  const first = text[start];
  let end: number;
  if (first === '"') end = findStringEnd(text, start);
  else if (first === '{' || first === '[') end = findObjectEnd(text, start);
  else end = ((LITERAL.lastIndex = start), LITERAL.test(text)) ? LITERAL.lastIndex : -1;
  if (end < 0) throw new SyntaxError(`the value at ${start} is not complete`);
  return end;
}

/** Returns '' for any value that is not a string. */
export function decodeString(json: string): string {
  if (!json.startsWith('"')) return '';
  return json.includes('\\') ? (JSON.parse(json) as string) : json.slice(1, -1);
}

function skipSpaces(text: string, start: number): number {
  let at = start;
  while (text.charCodeAt(at) <= 0x20) at++;
  return at;
}

function expect(text: string, at: number, character: string | undefined): number {
  if (text[at] !== character) throw new SyntaxError(`expected ${character ?? 'the end'} at ${at}`);
  return at;
}
