import { findObjectEnd, findStringEnd } from '../../audit-log/json-text.ts';

/** Returns the bytes that `omitManagedFields` removes from a body. */
export function measureManagedFields(body = ''): number {
  const bare = withoutManagedFields(body);
  return bare.length === body.length ? 0 : Buffer.byteLength(body) - Buffer.byteLength(bare);
}

/** Keys and lists around managed fields: those of the object, of list items, and of objects in the rows of a Table. */
const METADATA_PATH = /^(?:"items"\[|"rows"\["object")?"metadata"$/;

/**
 * Removes what `omitManagedFields` removes from a body. Follows `copyWithoutManagedFields` in k8s.io/apiserver,
 * pkg/audit/request.go, but works on the text, so that all else keeps its bytes. Returns a damaged body as it is.
 */
export function withoutManagedFields(body: string): string {
  if (!body.includes('"managedFields":[')) return body;
  /** For each open object its present key, and for each list its bracket. */
  const path: string[] = [];
  let [stripped, done] = ['', 0];
  for (let at = 0; at < body.length; at++) {
    const char = body.charAt(at);
    if (char === '{' || char === '[') path.push(char);
    else if (char === '}' || char === ']') path.pop();
    if (char !== '"') continue;
    let end = findStringEnd(body, at);
    if (end < 0) return body;
    if (body[end] === ':') {
      const key = body.slice(at, end);
      path[path.length - 1] = key;
      if (
        key === '"managedFields"' &&
        body[end + 1] === '[' &&
        METADATA_PATH.test(path.slice(0, -1).join(''))
      ) {
        end = findObjectEnd(body, end + 1);
        if (end < 0) return body;
        const isLast = body[end] !== ',';
        stripped += body.slice(done, isLast && body[at - 1] === ',' ? at - 1 : at);
        done = isLast ? end : end + 1;
      }
    }
    at = end - 1;
  }
  return stripped + body.slice(done);
}
