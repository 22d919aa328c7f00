/** Stands for `node:util`, `node:crypto` and `object-hash` in the page, as far as the pure folders use them. */

/** Returns equal texts for equal values of JSON. */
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

/** Returns the text itself instead of its hash: the page shows no hash, and only compares them. */
export function createHash(): { update: (text: string) => { digest: () => string } } {
  return { update: (text) => ({ digest: () => text }) };
}
