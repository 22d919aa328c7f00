import { findStringEnd } from '../logs/audit-log/json-text.ts';

/** A line begins with this if `condense` has removed parts of it. JSON allows it as white space. */
export const CONDENSED = '\t';

const MAX_STRING_BYTES = 2 ** 20;
/** The size of a request's headers limits all other objects and lists of an event. */
const UNLIMITED = /"(?:requestObject|responseObject|causes)":$/;

/**
 * Empties the bodies of an event, and cuts its long strings. The text may be only the event's beginning, and the result then continues
 * with the same rest. Simply removing the middle would let a client turn the keys of its body into the event's own fields.
 */
export function condense(bytes: Buffer): Buffer {
  const text = bytes.toString('latin1');
  let result = text.startsWith(CONDENSED) ? '' : CONDENSED;
  let [copied, depth, emptiedDepth, openString] = [0, 0, -1, ''];
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '"') {
      const end = findStringEnd(text, at);
      const last = end < 0 ? findBoundary(text, text.length) : end - 1;
      if (emptiedDepth < 0 && last - at > MAX_STRING_BYTES) {
        result += text.slice(copied, findBoundary(text, at + MAX_STRING_BYTES));
        copied = last;
      }
      if (end < 0) openString = `"${text.slice(last)}`;
      at = end < 0 ? text.length : last;
    } else if ('[{'.includes(character)) {
      if (emptiedDepth < 0 && UNLIMITED.test(text.slice(Math.max(0, at - 20), at))) {
        result += text.slice(copied, at);
        emptiedDepth = depth;
      }
      depth++;
    } else if (']}'.includes(character) && --depth === emptiedDepth) {
      result += '[]';
      [copied, emptiedDepth] = [at + 1, -1];
    }
  }
  const rest = emptiedDepth < 0 ? text.slice(copied) : '['.repeat(depth - emptiedDepth) + openString;
  return Buffer.from(result + rest, 'latin1');
}

/** Returns the last index up to `end` that is not inside an escape of a string. */
function findBoundary(text: string, end: number): number {
  const [unfinished] = /\\(?:u[\da-f]{0,3})?$/i.exec(text.slice(Math.max(0, end - 5), end)) ?? [''];
  const start = end - unfinished.length;
  let backslashes = 0;
  while (text[start - 1 - backslashes] === '\\') backslashes++;
  return backslashes % 2 === 0 ? start : end;
}
