import { at, getString } from '../../api/json.ts';
import type { Operation, Patch } from './class.ts';
import { COMPUTED, hasComputedStructure, outline } from './templates.ts';

/** Whether a field exists. With `varies`, that depends on the Cluster. */
export type Presence = 'present' | 'absent' | 'varies';

/**
 * Determines whether a field of the template exists after these patches.
 * @param assumed a condition that is known to be true
 */
export function findPresence(
  field: string,
  template: unknown,
  patches: readonly Patch[],
  assumed = '',
): Presence {
  const known = patches.map((patch) => (patch.condition === assumed ? { ...patch, condition: '' } : patch));
  return followPatches(
    isEmpty(getField(template, field)) ? 'absent' : 'present',
    known,
    (before, { isExternal, operations }) => {
      // A Runtime Extension may add any field. check.ts reports the empty lists that it may remove.
      if (isExternal) return before === 'present' ? before : 'varies';
      const last = operations.findLast(({ path }) => overlaps(path, field));
      // An operation inside the field succeeds only if the field exists.
      return last === undefined ? before : contains(last.path, field) ? evaluate(last, field) : 'present';
    },
  );
}

/** Applies patches in order. Neighbours with the same condition are on or off together. */
export function followPatches(
  initial: Presence,
  patches: readonly Patch[],
  apply: (before: Presence, patch: Patch) => Presence,
): Presence {
  let [before, after] = [initial, initial];
  for (const [index, patch] of patches.entries()) {
    after = apply(after, patch);
    if (patch.condition === patches[index + 1]?.condition) continue;
    before = after = patch.condition === '' || after === before ? after : 'varies';
  }
  return after;
}

export function overlaps(path: string, field: string): boolean {
  return contains(path, field) || contains(field, path);
}

export function getField(value: unknown, pointer: string): unknown {
  return at(value, ...pointer.split('/').slice(1));
}

/** Reports whether a path is the field itself or one of its parents. */
export function contains(path: string, field: string): boolean {
  return `${field}/`.startsWith(`${path}/`);
}

/** A provider drops the empty fields of a template, and overwriting them loses nothing. */
function isEmpty(value: unknown): boolean {
  return (
    value === undefined ||
    value === null ||
    (typeof value === 'object' && Object.values(value).every(isEmpty))
  );
}

function evaluate({ op, path, value, valueFrom }: Operation, field: string): Presence {
  if (op === 'remove') return 'absent';
  const template = getString(valueFrom, 'template');
  const computed = template === undefined || hasComputedStructure(template) ? COMPUTED : outline(template);
  let current = valueFrom === undefined ? value : computed;
  for (const key of field.slice(path.length).split('/').slice(1)) {
    if (typeof current === 'string') return 'varies';
    current = at(current, key);
  }
  return current === undefined || current === null ? 'absent' : 'present';
}
