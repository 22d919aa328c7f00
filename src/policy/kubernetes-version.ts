/** A Kubernetes minor version. Patch releases never change how kube-apiserver reads policies. */
export interface KubernetesVersion {
  major: number;
  minor: number;
}

/** The range of versions that are tested against the upstream validator. See README.md for how to add a version. */
export const OLDEST_TESTED: KubernetesVersion = { major: 1, minor: 34 };
export const NEWEST_TESTED: KubernetesVersion = { major: 1, minor: 38 };

const VERSION = /^v?(\d{1,3})\.(\d{1,3})(?:\.\d+)?(?:[-+][0-9A-Za-z.+-]*)?$/;

/** Parses a version such as `v1.32.8+k0s.0`, `1.34` or `v1.36.0-rc.1`. A pre-release counts as its minor version. */
export function parseKubernetesVersion(text: string): KubernetesVersion | undefined {
  const match = VERSION.exec(text.trim());
  if (!match) return undefined;
  return { major: Number(match[1]), minor: Number(match[2]) };
}

/** Returns a negative number if `a` is older than `b`, and zero if both are equal. */
export function compareVersions(a: KubernetesVersion, b: KubernetesVersion): number {
  return a.major - b.major || a.minor - b.minor;
}

export function formatVersion(version: KubernetesVersion): string {
  return `${version.major}.${version.minor}`;
}
