const DECIMAL = /^(?:0|[1-9][0-9]*)$/;

/**
 * Compares two resource versions of one kind: negative if `a` is older, 0 if equal, positive if newer.
 * Kubernetes 1.35 documents them as comparable decimal numbers. Earlier versions behave the same, since they
 * are etcd revisions. They may exceed 2^53, so they are not parsed as numbers.
 * @returns undefined if the order is unknown, because one of them is no decimal number
 */
export function compareResourceVersions(a: string, b: string): number | undefined {
  if (a === b) return 0;
  if (!DECIMAL.test(a) || !DECIMAL.test(b)) return undefined;
  if (a.length !== b.length) return a.length - b.length;
  return a < b ? -1 : 1;
}

export function isOlder(a: string, b: string): boolean {
  const order = compareResourceVersions(a, b);
  return order !== undefined && order < 0;
}

/** Returns the newer of two resource versions, or `b` if their order is unknown. */
export function pickNewer(a: string | undefined, b: string): string {
  return a !== undefined && isOlder(b, a) ? a : b;
}
