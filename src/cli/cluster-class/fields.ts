import { parseDocument } from 'yaml';
import { at, getString } from '../../api/json.ts';
import type { Operation, Patch } from './class.ts';

/** Whether a field exists. With `varies`, that depends on the Cluster. */
export type Presence = 'present' | 'absent' | 'varies';

/** Stands in for the output of a Go template's action. */
const COMPUTED = 'computed';

/** Determines whether a field of the template exists after these patches. */
export function findPresence(field: string, template: unknown, patches: readonly Patch[]): Presence {
  let presence: Presence = isEmpty(getField(template, field)) ? 'absent' : 'present';
  for (const { isConditional, isExternal, operations } of patches) {
    const last = operations.findLast(({ path }) => contains(path, field));
    // A Runtime Extension is assumed to add fields, but not to remove them.
    const after: Presence = last ? evaluate(last, field) : isExternal ? 'present' : presence;
    presence = after !== presence && (isConditional || isExternal) ? 'varies' : after;
  }
  return presence;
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
  let current = valueFrom === undefined ? value : outline(getString(valueFrom, 'template'));
  for (const key of field.slice(path.length).split('/').slice(1)) {
    if (typeof current === 'string') return 'varies';
    current = at(current, key);
  }
  return current === undefined || current === null ? 'absent' : 'present';
}

/** Returns the structure that a Go template produces, or COMPUTED if that structure depends on a variable. */
function outline(template: string | undefined): unknown {
  if (template === undefined || /\{\{-?\s*(?:if|range|with)\b|^ *\{\{/m.test(template)) return COMPUTED;
  const document = parseDocument(template.replaceAll(/\{\{[^{}]*\}\}/g, COMPUTED));
  return document.errors.length > 0 ? COMPUTED : document.toJS();
}
