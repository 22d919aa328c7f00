import { isObject } from '../../api/json.ts';
import { readPairName } from './cluster-name.ts';

/** The fields and columns in which collectors and stores keep the time of a record. No field of an audit event's body can be one of them. */
const TIME_FIELD =
  /^(?:[@_]?time(?:stamp)?|ts|date|timeUnixNano|TimeGenerated(?: \[UTC\])?|__REALTIME_TIMESTAMP)$/i;
const DATE = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d)?/;

/** Returns the time that a record has in a field, or that a line has before its JSON. */
export function readExportTime(content: unknown): string | undefined {
  if (typeof content === 'string') return toTime(DATE.exec(content.split('{', 1)[0] ?? '')?.[0]);
  const fields = Array.isArray(content)
    ? content.filter(isObject).map((pair) => [readPairName(pair) ?? '', pair.value] as const)
    : Object.entries(isObject(content) ? content : {});
  return fields
    .filter(([name]) => TIME_FIELD.test(name))
    .map(([, value]) => toTime(Array.isArray(value) ? value[0] : value))
    .find((time) => time !== undefined);
}

/** Reads a date, which is in UTC unless it has a zone, or a Unix time in any unit from seconds to nanoseconds. */
export function toTime(value: unknown): string | undefined {
  const text = typeof value === 'number' || typeof value === 'string' ? String(value) : '';
  const [, seconds, fraction = ''] = /^(\d{10})\.?(\d*)$/.exec(text) ?? [];
  const date = DATE.exec(text)?.[0].replace(' ', 'T') ?? '';
  const ms = seconds
    ? Number(seconds + fraction.padEnd(3, '0').slice(0, 3))
    : Date.parse(/T[\d:.]+$/.test(date) ? `${date}Z` : date);
  return Number.isNaN(ms) ? undefined : new Date(ms).toISOString();
}
