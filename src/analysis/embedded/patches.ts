import { isDeepStrictEqual } from 'node:util';
import { at, isObject, getString } from '../../api/json.ts';
import type { Position } from '../../policy/problem.ts';
import type { Path } from '../../policy/yaml/tree.ts';
import type { ParsedObject } from './objects.ts';

/** A JSON value in which every node records the file that last set it. */
export interface TracedValue<Source> {
  source: Source;
  locate: (part: 'key' | 'value') => Position | undefined;
  fields?: ReadonlyMap<string, TracedValue<Source>>;
  items?: readonly TracedValue<Source>[];
  scalar?: unknown;
}

/** Thrown if a patch uses an unsupported kustomize feature or cannot be applied to its base. */
export class UnsupportedPatchError extends Error {}

const PATCH_DIRECTIVE = '$patch';

export function traceValue<S>(
  source: S,
  object: ParsedObject,
  value = object.value,
  path: Path = [],
): TracedValue<S> {
  const origin = { source, locate: (part: 'key' | 'value') => object.findPosition(path, part) };
  const inner = (key: string | number, child: unknown) =>
    traceValue(source, object, child ?? null, [...path, key]);
  if (Array.isArray(value)) return { ...origin, items: value.map((item, index) => inner(index, item)) };
  if (!isObject(value)) return { ...origin, scalar: value };
  return {
    ...origin,
    fields: new Map(Object.entries(value).map(([key, child]) => [key, inner(key, child)])),
  };
}

export function toPlainValue({ fields, items, scalar }: TracedValue<unknown>): unknown {
  if (fields) return Object.fromEntries([...fields].map(([key, field]) => [key, toPlainValue(field)]));
  return items ? items.map(toPlainValue) : scalar;
}

/** Returns the node at a path, or its closest existing ancestor. */
export function findNode<S>(node: TracedValue<S>, [key, ...rest]: Path): TracedValue<S> {
  const inner = typeof key === 'number' ? node.items?.[key] : key && node.fields?.get(key);
  return inner ? findNode(inner, rest) : node;
}

/**
 * Applies a strategic merge patch the way kustomize does for a custom resource: objects are merged, lists are replaced and null fields are
 * removed. Returns undefined if the patch deletes the value, and throws UnsupportedPatchError if it cannot be applied.
 */
export function applyMergePatch<S>(
  base: TracedValue<S> | undefined,
  patch: TracedValue<S>,
): TracedValue<S> | undefined {
  if (patch.items?.some(({ fields }) => fields?.has(PATCH_DIRECTIVE)))
    throw new UnsupportedPatchError(`a list has ${PATCH_DIRECTIVE}`);
  if (patch.fields === undefined) return patch.scalar === null ? undefined : patch;
  const directive = patch.fields.get(PATCH_DIRECTIVE)?.scalar;
  if (directive === 'delete') return undefined;
  const fields = new Map(directive === 'replace' ? [] : base?.fields);
  for (const [key, field] of patch.fields) {
    const merged = key === PATCH_DIRECTIVE ? undefined : applyMergePatch(fields.get(key), field);
    if (merged === undefined) fields.delete(key);
    else fields.set(key, merged);
  }
  return { ...patch, fields };
}

/** Applies a JSON patch (RFC 6902). Throws UnsupportedPatchError for operations other than `add`, `replace` and `remove`. */
export function applyJsonPatch<S>(base: TracedValue<S>, { items = [] }: TracedValue<S>): TracedValue<S> {
  return items.reduce((result, operation) => {
    const written = toPlainValue(operation);
    const [op = '', pointer = ''] = [getString(written, 'op'), getString(written, 'path')];
    if (op !== 'remove' && !(['add', 'replace', 'test'].includes(op) && at(written, 'value') !== undefined))
      throw new UnsupportedPatchError('only add, replace, remove and test are evaluated');
    const value = op === 'remove' ? undefined : operation.fields?.get('value');
    const keys = pointer.split('/').map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
    return applyOperation(result, keys.slice(1), { op, pointer, value, operation });
  }, base);
}

interface PatchOperation<S> {
  op: string;
  pointer: string;
  value: TracedValue<S> | undefined;
  operation: TracedValue<S>;
}

function applyOperation<S>(
  { fields, items }: TracedValue<S>,
  [key = '', ...rest]: string[],
  change: PatchOperation<S>,
): TracedValue<S> {
  const { source, locate } = change.operation;
  const index = key === '-' ? (items?.length ?? 0) : /^\d+$/.test(key) ? Number(key) : Infinity;
  const old = fields ? fields.get(key) : items?.[index];
  const isInsert = change.op === 'add' && rest.length === 0;
  // Unlike the RFC, kustomize allows `replace` on a field that does not exist.
  const canCreate = fields
    ? rest.length === 0 && change.op !== 'remove'
    : isInsert && index === items?.length;
  if (old === undefined && !canCreate) throw new UnsupportedPatchError(`the base has no ${change.pointer}`);
  const value =
    old !== undefined && rest.length > 0 ? applyOperation(old, rest, change) : findResult(old, change);
  if (items)
    return { source, locate, items: items.toSpliced(index, isInsert ? 0 : 1, ...(value ? [value] : [])) };
  const changed = new Map(fields);
  if (value === undefined) changed.delete(key);
  else changed.set(key, value);
  return { source, locate, fields: changed };
}

function findResult<S>(
  old: TracedValue<S> | undefined,
  { op, pointer, value }: PatchOperation<S>,
): TracedValue<S> | undefined {
  if (op !== 'test') return value;
  if (old && value && isDeepStrictEqual(toPlainValue(old), toPlainValue(value))) return old;
  throw new UnsupportedPatchError(`its test of ${pointer} fails`);
}
