import type { ProblemCode } from '../problem.ts';

export type Path = readonly (string | number)[];

/** A parsed value with its source position. Offsets are UTF-16 code units from the start of the document. */
export interface Tree {
  value: unknown;
  start: number;
  /** The offset of the key. List items have no key, so for them this equals `start`. */
  keyStart: number;
  /** The children of the value, by key for objects and by index for lists. */
  parts?: ReadonlyMap<string | number, Tree>;
}

/** Collects problems that do not prevent parsing. */
export interface Reporter {
  error(code: ProblemCode, message: string, offset: number): void;
  /** Reports syntax that YAML 1.2 forbids or interprets differently from Kubernetes. */
  warn(message: string, offset: number): void;
  repeatedKey(path: Path, keyStart: number, firstKeyStart: number): void;
}

/** Thrown when a document cannot be parsed. `offset` is where parsing stopped. */
export class ParseError extends Error {
  readonly code: ProblemCode;
  readonly offset: number;

  constructor(code: ProblemCode, message: string, offset: number) {
    super(message);
    this.code = code;
    this.offset = offset;
  }
}

export function syntaxError(message: string, offset: number): ParseError {
  return new ParseError('SyntaxError', `not readable as YAML or JSON: ${message}`, offset);
}

export function tooDeep(maxDepth: number, offset: number): ParseError {
  const message = `nested deeper than ${maxDepth} levels: no Kubernetes object is nested that deep`;
  return new ParseError('TooDeep', message, offset);
}

export function toListTree(items: readonly Tree[], start: number): Tree {
  return { value: items.map(({ value }) => value), start, keyStart: start, parts: new Map(items.entries()) };
}

/** Builds an object node. For duplicate keys, the last value wins, as in Go. */
export function toObjectTree(
  fields: readonly (readonly [string, Tree])[],
  start: number,
  path: Path,
  reporter: Reporter,
): Tree {
  const value: Record<string, unknown> = {};
  const parts = new Map<string, Tree>();
  const firstStarts = new Map<string, number>();
  for (const [key, part] of fields) {
    const previous = parts.get(key);
    if (previous) {
      const first = firstStarts.get(key) ?? previous.keyStart;
      firstStarts.set(key, first);
      reporter.repeatedKey([...path, key], part.keyStart, first);
    }
    parts.set(key, part);
    setOwn(value, key, part.value);
  }
  return { value, start, keyStart: start, parts };
}

/** Sets an own property safely. A plain assignment to `__proto__` would change the prototype. */
export function setOwn(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key === '__proto__')
    Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  else object[key] = value;
}

/** Returns the offset of the key or value at a path, or of the nearest ancestor if the path does not exist. */
export function findOffset(root: Tree, path: Path, part: 'key' | 'value'): number {
  let found = root;
  for (const step of path) {
    const next = found.parts?.get(step);
    if (!next) return found.start;
    found = next;
  }
  return part === 'key' ? found.keyStart : found.start;
}
