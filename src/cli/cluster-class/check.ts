import { posix } from 'node:path';
import type { ClusterClass } from './class.ts';
import {
  alwaysSetsFlag,
  BACKEND_FLAGS,
  hasPolicySwitch,
  keepsOwnBackend,
  listCollisions,
} from './collisions.ts';
import { contains, findPresence } from './fields.ts';
import { formatField, listLists } from './layouts.ts';
import { SWITCH_DIR } from './templates.ts';

/** Returns the first reason why the audit patch of a class does not fit, or undefined if none is known. */
export function findPatchProblem(clusterClass: ClusterClass): string | undefined {
  const { patches, reference, template } = clusterClass;
  // Each operation becomes a patch of its own, so that it is checked against the operations before it.
  const steps = patches.flatMap((patch) =>
    patch.isOurs ? patch.operations.map((each) => ({ ...patch, operations: [each] })) : patch,
  );
  const lists = listLists(reference.layout);
  const unfilled = new Set(lists);
  if (hasPolicySwitch(clusterClass)) unfilled.delete(reference.layout.flags);
  for (const [index, { condition, isOurs, name, operations }] of steps.entries()) {
    const path = operations[0]?.path;
    if (!isOurs || path === undefined) continue;
    const field = lists.find((list) => list === posix.dirname(path)) ?? path;
    const presence = findPresence(field, template, steps.slice(0, index), condition);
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
  const ours = patches.flatMap(({ isOurs, operations }) => (isOurs ? operations : []));
  if (JSON.stringify(ours).includes(SWITCH_DIR) && !hasPolicySwitch(clusterClass))
    return "audit-policy-file no longer switches to the operator's policy";
  if (unfilled.size > 0) return 'the audit patch is missing';
  const [collision] = listCollisions(clusterClass, ours);
  if (collision !== undefined) return `the audit patch repeats ${collision}`;
  const hasBackend =
    JSON.stringify(ours).includes('audit-log-path') ||
    keepsOwnBackend(clusterClass) ||
    BACKEND_FLAGS.some((flag) => alwaysSetsFlag(clusterClass, flag));
  return hasBackend ? undefined : 'neither the class nor the audit patch sets audit-log-path';
}

/** Explains why a Runtime Extension makes it unknowable whether the audit patch fits. */
export function describeExtension({ patches }: ClusterClass): string | undefined {
  const index = patches.findIndex(({ isExternal }) => isExternal);
  if (index < 0) return undefined;
  const subject = `patch "${patches[index]?.name ?? ''}" is a Runtime Extension, so it is unknown whether the audit patch fits`;
  return index < patches.findLastIndex(({ isOurs }) => isOurs)
    ? `${subject}. If the topology fails, because the extension removes empty lists or sets audit flags, generate the patch again`
    : `${subject}. The extension must keep the audit flags and not repeat them, so try one cluster first`;
}

/** Warns if removing a cluster's policy would remove a field that Cluster API does not allow to be removed. */
export function describePermanentField({ patches, reference, template }: ClusterClass): string | undefined {
  const { permanent } = reference.layout;
  const own = patches.filter(({ isOurs }) => !isOurs);
  if (permanent === undefined || findPresence(permanent, template, own) === 'present') return undefined;
  return `without a policy, ${formatField(permanent)} can be missing, and Cluster API cannot remove that field again. Before you remove a cluster's policy, make the class always set it, for example to {certificateValidityPeriodDays: 365}`;
}
