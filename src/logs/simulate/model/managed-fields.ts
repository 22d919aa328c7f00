import { findObjectEnd, findStringEnd } from '../../audit-log/json-text.ts';

export function measureManagedFields(body = ''): number {
  const bare = withoutManagedFields(body);
  return bare.length === body.length ? 0 : Buffer.byteLength(body) - Buffer.byteLength(bare);
}

/** Matches the `metadata` of an object, a list item or a Table row. Managed fields are removed only at these paths. */
const PARENT_PATH = /^(?:"items"\[|"rows"\["object")?"metadata"$/;

/**
 * Applies `omitManagedFields` to a body, like `copyWithoutManagedFields` in k8s.io/apiserver (pkg/audit/request.go). Operates on the text
 * so that all other bytes are preserved. Returns a malformed body unchanged.
 */
export function withoutManagedFields(body: string): string {
  if (!body.includes('"managedFields":[')) return body;
  /** A stack with the current key of each open object and the bracket of each open array. */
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
        PARENT_PATH.test(path.slice(0, -1).join(''))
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
