import type { RotationSettings, PolicyResult } from '../model/result.ts';

/** `--audit-log-maxsize` is in units of 1024 × 1024 bytes, as defined by lumberjack, which rotates kube-apiserver's log. */
const MEGABYTE = 1024 * 1024;

/** The log rotation limits of one kube-apiserver. */
export interface LogLimits {
  /** The maximum size of a file in megabytes (`--audit-log-maxsize`). */
  maxSize?: number;
  /** The number of rotated files to retain (`--audit-log-maxbackup`). */
  maxBackup?: number;
  /** The number of days after which a rotated file is deleted (`--audit-log-maxage`). */
  maxAge?: number;
}

/** Returns how many days of history the log files hold if an API server writes `bytesPerDay`. */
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

/** A safety factor that allows for days that are busier than average. */
const HEADROOM = 1.5;

/** Returns the rotation flags needed to retain `days` days of logs. The current file is not counted, because it may be empty. */
export function planLogRotation(days: number, bytesPerDay: number, maxSize?: number): RotationSettings {
  const megabytes = (days * bytesPerDay * HEADROOM) / MEGABYTE;
  const size = maxSize ?? 100 * Math.max(1, Math.ceil(megabytes / 50 / 100));
  const maxBackup = Math.max(1, Math.ceil(megabytes / size));
  return { days, maxSize: size, maxBackup, maxAge: days, diskBytes: (maxBackup + 1) * size * MEGABYTE };
}
