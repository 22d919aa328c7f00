import { findObjectEnd, findStringEnd } from './json-text.ts';

/**
 * This module parses JSON without building its values, so that a change to one value leaves all other bytes alone. `JSON.parse` would round
 * large numbers, and merge the repeated keys of a patch. Every function throws a SyntaxError if the structure is broken.
 */

/** A list's items have the key ''. */
export type Member = readonly [key: string, json: string];

/** Limits the memory that one list can take. */
const MAX_MEMBERS = 20_000;
const [QUOTE, COMMA, COLON, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x22, 0x2c, 0x3a, 0x5d, 0x7b, 0x7d];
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
  const isObject = text.charCodeAt(start) === OPEN_OBJECT;
  const close = isObject ? CLOSE_OBJECT : CLOSE_LIST;
  let at = skipSpaces(text, start + 1);
  while (text.charCodeAt(at) !== close) {
    let key = '';
    if (isObject) {
      const end = text.charCodeAt(at) === QUOTE ? findStringEnd(text, at) : -1;
      key = text.slice(at + 1, end - 1);
      if (key.includes('\\')) key = decodeString(text.slice(at, end));
      at = skipPast(text, end, COLON);
    }
    at = skipSpaces(text, visit(key, at));
    if (text.charCodeAt(at) !== close) at = skipPast(text, at, COMMA);
  }
  return at + 1;
}

/**
 * Lists the members of a text that is one object or list.
 * @throws RangeError if it has too many
 */
export function listMembers(text: string): Member[] {
  if (!/^[[{]/.test(text)) throw new SyntaxError('expected an object or a list');
  const members: Member[] = [];
  const end = visitMembers(text, 0, (key, at) => {
    const after = findValueEnd(text, at);
    if (members.push([key, text.slice(at, after)]) > MAX_MEMBERS) throw new RangeError('too many members');
    return after;
  });
  if (skipSpaces(text, end) < text.length) throw new SyntaxError(`expected the end at ${end}`);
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

/** Returns the index of what follows a separator. */
function skipPast(text: string, start: number, separator: number): number {
  const at = skipSpaces(text, start);
  if (text.charCodeAt(at) !== separator) throw new SyntaxError(`expected a separator at ${start}`);
  return skipSpaces(text, at + 1);
}
