import { endOfObject, endOfString } from '../../audit-log/json-text.ts';

/** Returns the bytes that `omitManagedFields` removes from a body. */
export function managedFieldsIn(body = ''): number {
  const bare = withoutManagedFields(body);
  return bare.length === body.length ? 0 : Buffer.byteLength(body) - Buffer.byteLength(bare);
}

/** Keys and lists around managed fields: those of the object, of list items, and of objects in the rows of a Table. */
const PLACE = /^(?:"items"\[|"rows"\["object")?"metadata"$/;

/**
 * Removes what `omitManagedFields` removes from a body. Follows `copyWithoutManagedFields` in k8s.io/apiserver,
 * pkg/audit/request.go, but works on the text, so that all else keeps its bytes. Returns a damaged body as it is.
 */
export function withoutManagedFields(body: string): string {
  if (!body.includes('"managedFields":[')) return body;
  /** For each open object its present key, and for each list its bracket. */
  const path: string[] = [];
  let [left, done] = ['', 0];
  for (let at = 0; at < body.length; at++) {
    const unit = body.charAt(at);
    if (unit === '{' || unit === '[') path.push(unit);
    else if (unit === '}' || unit === ']') path.pop();
    if (unit !== '"') continue;
    let end = endOfString(body, at);
    if (end < 0) return body;
    if (body[end] === ':') {
      const key = body.slice(at, end);
      path[path.length - 1] = key;
      if (key === '"managedFields"' && body[end + 1] === '[' && PLACE.test(path.slice(0, -1).join(''))) {
        end = endOfObject(body, end + 1);
        if (end < 0) return body;
        const isLast = body[end] !== ',';
        left += body.slice(done, isLast && body[at - 1] === ',' ? at - 1 : at);
        done = isLast ? end : end + 1;
      }
    }
    at = end - 1;
  }
  return left + body.slice(done);
}
