import type { RotationSettings, PolicyResult } from '../model/result.ts';

/** kube-apiserver's `--audit-log-maxsize` counts 1024 × 1024 bytes (lumberjack, which rotates the log). */
const MEGABYTE = 1024 * 1024;

/** Limits of the log files that one kube-apiserver keeps. */
export interface LogLimits {
  /** Megabytes of a file (`--audit-log-maxsize`). */
  maxSize?: number;
  /** Number of older files (`--audit-log-maxbackup`). */
  maxBackup?: number;
  /** Days after which a rotated file is deleted (`--audit-log-maxage`). */
  maxAge?: number;
}

/** Returns how long the log files reach back if an API server writes so much a day. */
export function computeRetention(
  bytesPerDay: number,
  { maxSize, maxBackup, maxAge = Infinity }: LogLimits,
): Pick<PolicyResult, 'retentionDays' | 'retentionLimit'> {
  const bySize =
    maxSize === undefined || maxBackup === undefined
      ? Infinity
      : (maxSize * MEGABYTE * (maxBackup + 1)) / bytesPerDay;
  const retentionDays = Math.min(bySize, maxAge);
  if (retentionDays === Infinity) return {};
  return { retentionDays, retentionLimit: bySize < maxAge ? 'size' : 'age' };
}

/** Busy days write more than the average one. */
const HEADROOM = 1.5;

/**
 * Returns the flags that keep the log of so many days. The current file does not count, since it may be empty.
 * @param maxSize default: 100, or more if there were more than 50 files
 */
export function planLogRotation(days: number, bytesPerDay: number, maxSize?: number): RotationSettings {
  const megabytes = (days * bytesPerDay * HEADROOM) / MEGABYTE;
  const size = maxSize ?? 100 * Math.max(1, Math.ceil(megabytes / 50 / 100));
  const maxBackup = Math.max(1, Math.ceil(megabytes / size));
  return { days, maxSize: size, maxBackup, maxAge: days, diskBytes: (maxBackup + 1) * size * MEGABYTE };
}
