const RFC3339 =
  /^([0-9]{4})-([0-9]{2})-([0-9]{2})T([0-9]{1,2}):([0-9]{2}):([0-9]{2})(?:[.,][0-9]+)?(?:Z|[-+]([0-9]{2}):([0-9]{2}))$/;

/** Validates a timestamp like Go's `time.Parse` with the RFC3339 layout, which allows a single-digit hour. */
export function isRfc3339(text: string): boolean {
  return isTime(RFC3339.exec(text));
}

/**
 * Reports whether Go's `time.Parse` would accept a date and time.
 * @param found a match whose groups are year, month, day, hour, minute, second, zone hour and zone minute
 */
export function isTime(found: RegExpExecArray | null): boolean {
  if (!found) return false;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, zoneHour = 0, zoneMinute = 0] = found
    .slice(1)
    .map((digits: string | undefined) => Number(digits ?? 0));
  const daysInMonth = new Date(Date.UTC(year === 0 ? 2000 : year, month, 0)).getUTCDate();
  return (
    month >= 1 &&
    month <= 12 &&
    day >= 1 &&
    day <= daysInMonth &&
    hour < 24 &&
    minute < 60 &&
    second < 60 &&
    zoneHour <= 24 &&
    zoneMinute <= 60
  );
}
