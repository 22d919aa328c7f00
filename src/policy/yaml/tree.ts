import type { ProblemCode } from '../problem.ts';

export type Path = readonly (string | number)[];

/** A value of a document, and where it stands. Offsets count UTF-16 units from the start of the document. */
export interface Tree {
  value: unknown;
  start: number;
  /** An item of a list has no key: then as `start`. */
  keyStart: number;
  /** The fields of an object by key, the items of a list by index. */
  parts?: ReadonlyMap<string | number, Tree>;
}

/** Takes the problems that leave a document readable. */
export interface Reporter {
  error(code: ProblemCode, message: string, offset: number): void;
  /** Reports what current YAML does not allow, or reads otherwise than Kubernetes. */
  warn(message: string, offset: number): void;
  repeatedKey(path: Path, keyStart: number, firstKeyStart: number): void;
}

/** A document that cannot be read. `offset` is where reading stopped. */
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

/** Builds an object. The last value of a repeated key wins, as in Go. */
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

/** Sets an own property whatever its name: a plain assignment to `__proto__` would change the prototype. */
export function setOwn(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key === '__proto__')
    Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  else object[key] = value;
}

/** Returns where the key or the value at a path begins. If the path leads nowhere, the last object or list on it counts. */
export function findOffset(root: Tree, path: Path, part: 'key' | 'value'): number {
  let found = root;
  for (const step of path) {
    const next = found.parts?.get(step);
    if (!next) return found.start;
    found = next;
  }
  return part === 'key' ? found.keyStart : found.start;
}
