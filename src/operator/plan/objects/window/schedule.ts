/**
 * A window is open whenever the local clock shows a time inside it. When clocks go forward, the skipped times do not occur, so a window
 * that lies within them stays closed that day. When clocks go back, the repeated times count twice.
 */
export interface MaintenanceWindow {
  /** The days on which the window opens. Monday is 0. */
  days: readonly number[];
  /** The opening time, in minutes after midnight. */
  start: number;
  minutes: number;
  timeZone: string;
}

export interface WindowState {
  isOpen: boolean;
  /** When any of the windows next opens or closes, in epoch milliseconds. Infinity if that does not happen within two weeks. */
  untilMs: number;
}

export const MINUTES_PER_DAY = 1440;
const WEEK = 7 * MINUTES_PER_DAY;
const MINUTE_MS = 60_000;

export function evaluateWindows(windows: readonly MaintenanceWindow[], nowMs: number): WindowState {
  const now = Math.floor(nowMs / MINUTE_MS);
  return {
    isOpen: windows.some((window) => isOpenAt(window, now)),
    untilMs: Math.min(...windows.map((window) => findNextChange(window, now))) * MINUTE_MS,
  };
}

/** Reports whether a cluster has maintenance windows, and none of them is open. */
export function isOutsideWindows(windows: readonly MaintenanceWindow[] | undefined, nowMs: number): boolean {
  return windows?.some((window) => isOpenAt(window, Math.floor(nowMs / MINUTE_MS))) === false;
}

function isOpenAt(window: MaintenanceWindow, minute: number): boolean {
  return listMinutesSinceOpenings(window, minute).some((since) => since < window.minutes);
}

/** Returns how far the local clock is past each of the week's openings. */
function listMinutesSinceOpenings({ days, start, timeZone }: MaintenanceWindow, minute: number): number[] {
  const clock = toLocalTime(timeZone, minute);
  const local = (clock.dayOfWeek - 1) * MINUTES_PER_DAY + clock.hour * 60 + clock.minute;
  return days.map((day) => (local + WEEK - day * MINUTES_PER_DAY - start) % WEEK);
}

/** Steps from each edge of the window to the next, and also stops where the clocks change. */
function findNextChange(window: MaintenanceWindow, now: number): number {
  const wasOpen = isOpenAt(window, now);
  for (let minute = now; minute < now + 2 * WEEK;) {
    const steps = listMinutesSinceOpenings(window, minute).map(
      (since) => (since < window.minutes ? window.minutes : WEEK) - since,
    );
    const clockChangeMs = toLocalTime(window.timeZone, minute).getTimeZoneTransition(
      'next',
    )?.epochMilliseconds;
    minute = Math.min(minute + Math.min(...steps), Math.ceil((clockChangeMs ?? Infinity) / MINUTE_MS));
    if (isOpenAt(window, minute) !== wasOpen) return minute;
  }
  return Infinity;
}

/** Throws for an unknown time zone. */
function toLocalTime(timeZone: string, minute: number): Temporal.ZonedDateTime {
  return new Temporal.ZonedDateTime(BigInt(minute * MINUTE_MS) * 1_000_000n, timeZone);
}

/** Most abbreviations are rejected, because they are ambiguous. For example, ICU reads BST as Bangladesh, and EST has no summer time. */
export function isTimeZone(name: string): boolean {
  try {
    toLocalTime(name, 0);
    return /\/|^(?:UTC|GMT|[CEW]ET)$/i.test(name);
  } catch {
    return false;
  }
}
