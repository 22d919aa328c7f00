const DECIMAL = /^(?:0|[1-9][0-9]*)$/;

/**
 * Compares two resource versions of the same kind. The result is negative if `a` is older, or undefined if either is not a decimal number.
 * Kubernetes guarantees this ordering since 1.35, and it also holds for earlier versions because resource versions are etcd revisions. They
 * can exceed 2^53, so they are compared as strings.
 * https://github.com/kubernetes/apimachinery/blob/eed236ceee2c19c2753a3d93ac0631dc20750454/pkg/util/resourceversion/resourceversion.go#L45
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
