import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';

export const REPO_ROOT = resolve(import.meta.dirname, '..', '..');

/** The folder with the Go main packages and the checked-in module files. */
export const GO_DIR = join(import.meta.dirname, 'go');

/** The default Kubernetes version. Its module files are checked in. */
export const DEFAULT_VERSION = 'v1.38.0';

/**
 * Returns the folder for files that are built or downloaded once: `$XDG_CACHE_HOME/audit-policy-operator`, or the same
 * folder under ~/.cache. A relative XDG_CACHE_HOME is ignored, as the XDG base directory specification asks.
 */
export function cacheRoot(env = process.env): string {
  const xdg = env.XDG_CACHE_HOME;
  const base = xdg !== undefined && isAbsolute(xdg) ? xdg : join(homedir(), '.cache');
  return join(base, 'audit-policy-operator');
}
