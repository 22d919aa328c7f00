/** Browser shims for the parts of `node:util`, `node:crypto` and `object-hash` that the code shared with the CLI needs. */

/** Serializes a JSON value with sorted keys, so that equal values produce equal strings. */
export default function toCanonicalJson(value: unknown): string {
  return JSON.stringify(value, (_, inner: unknown) =>
    typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  );
}

export function isDeepStrictEqual(a: unknown, b: unknown): boolean {
  return toCanonicalJson(a) === toCanonicalJson(b);
}

/** Returns the text itself instead of a hash, because the page only compares hashes and never displays them. */
export function createHash(): { update: (text: string) => { digest: () => string } } {
  return { update: (text) => ({ digest: () => text }) };
}
