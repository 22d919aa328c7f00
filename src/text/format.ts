/** Helpers for human-readable output. Non-finite numbers are printed as "unknown". */

const UNKNOWN = 'unknown';

/** Formats a size in decimal units, such as `4.21 MB`. */
export function formatBytes(bytes: number): string {
  return formatScaled(bytes, 'B') ?? UNKNOWN;
}

/** Rounds a number and adds thousands separators, as in `1,203`. */
export function formatNumber(number: number): string {
  if (!Number.isFinite(number)) return UNKNOWN;
  const rounded = Math.round(number);
  // Avoid `toLocaleString` where possible, because its first call takes 10 ms.
  return Math.abs(rounded) < 1000 ? String(rounded) : rounded.toLocaleString('en-US');
}

/** Formats a count with its noun, as in `1,203 clusters`, `1 cluster` or `0 clusters`. */
export function count(number: number, singular: string, plural = `${singular}s`): string {
  return `${formatNumber(number)} ${Math.round(number) === 1 ? singular : plural}`;
}

/** Like `count`, but formats zero as `no events`. */
export function formatCount(number: number, singular: string, plural = `${singular}s`): string {
  return Math.round(number) === 0 ? `no ${plural}` : count(number, singular, plural);
}

/** Formats a ratio as a percentage, such as `38 %`. Returns `–` if the total is 0. */
export function formatShare(part: number, whole: number): string {
  if (!(whole > 0) || !Number.isFinite(part / whole)) return '–';
  const percent = (part / whole) * 100;
  if (percent === 0) return '0 %';
  if (percent < 0.1) return '< 0.1 %';
  if (percent > 99.9 && percent < 100) return '> 99.9 %';
  return `${percent < 10 ? percent.toFixed(1) : percent.toFixed(0)} %`;
}

/** Formats an event rate, such as `0.12 events/s`. Rates below 0.01 per second are shown per day. */
export function formatRate(perSecond: number): string {
  if (!Number.isFinite(perSecond)) return UNKNOWN;
  if (perSecond === 0) return 'none';
  if (perSecond < 0.01) return `${toThreeDigits(perSecond * 86_400)} events/day`;
  return `${toThreeDigits(perSecond)} events/s`;
}

/** Formats a number of days, as in `12 days`, `5.2 days` or `7 hours`. */
export function formatDays(days: number): string {
  if (!Number.isFinite(days)) return UNKNOWN;
  const [amount, unit] = days >= 1 ? [days, 'day'] : [days * 24, 'hour'];
  const rounded = Number(amount.toFixed(days >= 10 ? 0 : 1));
  return `${toThreeDigits(rounded)} ${unit}${rounded === 1 ? '' : 's'}`;
}

/** Formats a duration with at most two units, as in `2 days 4 h`, `3 h 20 min` or `12 s`. */
export function formatDuration(ms: number): string {
  if (!Number.isFinite(ms) || ms < 0) return UNKNOWN;
  const seconds = Math.round(ms / 1000);
  const parts: [number, string][] = [
    [Math.floor(seconds / 86_400), 'day'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ];
  const first = parts.findIndex(([number]) => number > 0);
  if (first < 0) return '0 s';
  return parts
    .slice(first, first + 2)
    .filter(([number]) => number > 0)
    .map(([number, unit]) => (unit === 'day' ? formatCount(number, unit) : `${formatNumber(number)} ${unit}`))
    .join(' ');
}

/** Formats a timestamp, as in `2026-11-24 08:05 UTC` or `2026-11-24 08:05:30 UTC`. */
export function formatTime(ms: number, to: 'minutes' | 'seconds' = 'minutes'): string {
  const text = formatInstant(ms, to);
  return text === undefined ? UNKNOWN : `${text} UTC`;
}

/** Formats a UTC timestamp for a chart axis, as in `11-24 08:05`. */
export function formatShortTime(ms: number, to: 'minutes' | 'seconds' = 'minutes'): string {
  return formatInstant(ms, to)?.slice(5) ?? UNKNOWN;
}

/** Formats a UTC timestamp. Returns undefined if the year does not have four digits, because that indicates a faulty clock. */
function formatInstant(ms: number, to: 'minutes' | 'seconds'): string | undefined {
  if (!Number.isFinite(ms) || Math.abs(ms) > 8.64e15) return undefined;
  const text = new Date(ms).toISOString();
  return /^\d{4}-/.test(text) ? text.slice(0, to === 'seconds' ? 19 : 16).replace('T', ' ') : undefined;
}

const PREFIXES = ['', 'k', 'M', 'G', 'T', 'P', 'E'] as const;

function formatScaled(number: number, unit: string): string | undefined {
  if (!Number.isFinite(number)) return undefined;
  let value = Math.max(0, number);
  let prefix = 0;
  // Switch units at 999.5, because larger values would round to 1000.
  while (value >= 999.5 && prefix < PREFIXES.length - 1) {
    value /= 1000;
    prefix += 1;
  }
  return `${prefix === 0 ? Math.round(value) : toThreeDigits(value)} ${PREFIXES[prefix] ?? ''}${unit}`;
}

function toThreeDigits(number: number): string {
  return Number(number.toPrecision(3)).toLocaleString('en-US', { maximumSignificantDigits: 3 });
}

const MAX_LIST_ITEMS = 10;

/** Joins items as `a, b and c`. A long list is truncated, and ends with the number of omitted items. */
export function formatList(
  items: readonly string[],
  last: 'and' | 'or' = 'and',
  maxItems = MAX_LIST_ITEMS,
): string {
  const shown = items.slice(0, maxItems);
  const more = items.length - shown.length;
  // Intl.ListFormat would load its locale data at every start.
  const end = more > 0 ? `${more} more` : (shown.pop() ?? '');
  return shown.length === 0 ? end : `${shown.join(', ')} ${last} ${end}`;
}

/** Formats a zero-based rule index as a one-based label for users, as in `rule 2 (line 14)`. */
export function formatRule(index: number, line?: number): string {
  return `rule ${index + 1}${line === undefined ? '' : ` (line ${line})`}`;
}

const MAX_FINDINGS = 3;

/**
 * Joins the first few findings into one sentence and appends the number of omitted findings, to keep condition messages readable.
 * @param isTruncated true if the list is incomplete, in which case the number of omitted findings is unknown
 */
export function summarize(findings: readonly string[], isTruncated = false): string {
  const shown = findings.slice(0, MAX_FINDINGS).join('; ');
  const more = isTruncated ? 'more' : `${findings.length - MAX_FINDINGS} more`;
  const whole = isTruncated || findings.length > MAX_FINDINGS ? `${shown}; and ${more}` : shown;
  return /[.?!]$/.test(whole) ? whole : `${whole}.`;
}

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Parses a Go duration such as `90s` or `1h30m` into milliseconds. Returns undefined if the string is not a duration. */
export function parseGoDuration(text: string): number | undefined {
  if (text === '0') return 0;
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== text) return undefined;
  return parts.reduce((sum, [, number, unit]) => sum + Number(number) * (UNITS[unit ?? ''] ?? 0), 0);
}

/** Parses a Go duration that may begin with days of 24 hours, such as `1d` or `2d12h`. */
export function parseLongDuration(text: string): number | undefined {
  return parseGoDuration(text.replace(/^(\d+(?:\.\d+)?)d/, (_, days: string) => `${Number(days) * 24}h`));
}

export function joinSentences(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(' ');
}

export function capitalize<Text extends string>(text: Text): Capitalize<Text> {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}` as Capitalize<Text>;
}
