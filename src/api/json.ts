import { cutString } from '../text/escape.ts';

/** Reads JSON of unknown shape. Every function returns `undefined` for a value of another type. */

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the value at a path of own keys, or undefined. */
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

/** Names, uids, digests and times are shorter. */
const MAX_SHORT_STRING = 256;

/** Reads a text that stays in memory. Other writers can fill any field of an object, so a longer text is cut. */
export function getShortString(value: unknown, ...path: string[]): string | undefined {
  const text = getString(value, ...path);
  return text && cutString(text, MAX_SHORT_STRING);
}

/** Returns a list or map that stays in memory, if it is small. A large one counts as absent, so the next write replaces it. */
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
