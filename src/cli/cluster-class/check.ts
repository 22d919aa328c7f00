import type { ClusterClass } from './class.ts';
import { contains, findPresence } from './fields.ts';
import { formatField, listLists } from './layouts.ts';

/** Returns the first reason why the audit patch of a class does not fit, or undefined if it fits. */
export function findPatchProblem({ patches, reference, template }: ClusterClass): string | undefined {
  // Each operation becomes a patch of its own, so that it is checked against the operations before it.
  const steps = patches.flatMap((patch) =>
    patch.isOurs ? patch.operations.map((each) => ({ ...patch, operations: [each] })) : patch,
  );
  const unfilled = new Set(listLists(reference.layout));
  for (const [index, { isOurs, name, operations }] of steps.entries()) {
    const path = operations[0]?.path;
    if (!isOurs || path === undefined) continue;
    const field = path.replace(/\/-$/, '');
    const presence = findPresence(field, template, steps.slice(0, index));
    if (field === path) {
      if (presence !== 'absent') return `patch "${name}" would overwrite ${formatField(field)}`;
      continue;
    }
    if (presence !== 'present')
      return `patch "${name}" appends to ${formatField(field)}, which can be missing`;
    const later = steps
      .slice(index)
      .find((step) => step.operations.some((each) => contains(each.path, field)));
    if (later) return `patch "${later.name}" would overwrite the audit settings in ${formatField(field)}`;
    unfilled.delete(field);
  }
  return unfilled.size > 0 ? 'the audit patch is missing' : undefined;
}
