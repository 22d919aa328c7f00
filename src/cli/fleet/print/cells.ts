import type { ClusterState } from '../state/cluster-state.ts';

/** The cell contains no spaces, so that scripts can split the row on whitespace. */
export function formatRunningCell({ running }: ClusterState): string {
  if (running === null) return '-';
  const { confidence, from, hash, to } = running;
  if (to !== null) return `${from ?? '?'}→${to}`;
  if (hash === null) return 'unknown';
  return confidence === 'confirmed' ? hash : `${hash}(unconfirmed)`;
}

/** Formats an age like kubectl does: `4d`, `3h`, `12m` or `5s`. */
export function formatAgeCell({ since }: ClusterState, nowMs: number): string {
  if (since === null) return '-';
  const seconds = Math.max(0, Math.floor((nowMs - Date.parse(since)) / 1000));
  const [size, unit] = AGE_UNITS.find(([unitSeconds]) => seconds >= unitSeconds) ?? [1, 's'];
  return `${Math.floor(seconds / size)}${unit}`;
}

const AGE_UNITS = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'm'],
] as const;
