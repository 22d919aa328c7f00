import { cutString } from '../text/escape.ts';

/** Accessors for untyped JSON. A value of an unexpected type is treated as missing. */

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the value at a path, following own properties only. */
export function at(value: unknown, ...path: string[]): unknown {
  let current = value;
  for (const key of path) {
    if (!isObject(current) || !Object.hasOwn(current, key)) return undefined;
    current = current[key];
  }
  return current;
}

export function getString(value: unknown, ...path: string[]): string | undefined {
  const found = at(value, ...path);
  return typeof found === 'string' ? found : undefined;
}

/** Legitimate names, uids, digests and timestamps all fit within this length. */
const MAX_SHORT_STRING = 256;

/** Reads a string for the cache. Long strings are truncated, because other clients can write arbitrary data to an object. */
export function getShortString(value: unknown, ...path: string[]): string | undefined {
  const text = getString(value, ...path);
  return text && cutString(text, MAX_SHORT_STRING);
}

/** Returns undefined if a list or map is too large to cache. The value is then treated as missing, so the next write replaces it. */
export function dropIfLarge<T>(value: T, maxLength = 2048): T | undefined {
  return JSON.stringify(value).length <= maxLength ? value : undefined;
}

export function getNumber(value: unknown, ...path: string[]): number | undefined {
  const found = at(value, ...path);
  return typeof found === 'number' ? found : undefined;
}

export function getList(value: unknown, ...path: string[]): readonly unknown[] {
  const found = at(value, ...path);
  return Array.isArray(found) ? found : [];
}
