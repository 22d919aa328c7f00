import { posix } from 'node:path';
import { getString } from '../../api/json.ts';
import type { ClusterClass, Operation } from './class.ts';
import { contains, followPatches, getField, overlaps } from './fields.ts';
import { SPEC } from './layouts.ts';
import { hasComputedStructure, outline, POLICY_SWITCH } from './templates.ts';

/** Finds the flags and volumes that a class has of its own. Those that come from a variable or a Runtime Extension are invisible. */

export const BACKEND_FLAGS = ['audit-log-path', 'audit-webhook-config-file'];

const POLICY_SECRET = `${SPEC}/serverConfig/auditPolicySecret`;

/** Returns what the template and each of the class's own patches write to a field. */
function listSources(
  { patches, reference, template }: ClusterClass,
  field: string,
): [source: string, Operation[]][] {
  const value = getField(template, field);
  const writes = ({ op, path }: Operation) => op !== 'remove' && overlaps(path, field);
  return [
    [`${reference.kind} "${reference.name}"`, value === undefined ? [] : [{ op: 'add', path: field, value }]],
    ...patches
      .filter(({ isOurs }) => !isOurs)
      .map(({ name, operations }): [string, Operation[]] => [`patch "${name}"`, operations.filter(writes)]),
  ];
}

function listFlags(value: unknown): string[] {
  return (
    JSON.stringify(value ?? null).match(/audit-(?:policy-file|(?:log|webhook)-[a-z-]+)|auditPolicySecret/g) ??
    []
  );
}

/** Reports whether the class gives this flag to every Cluster. */
export function alwaysSetsFlag({ patches, reference, template }: ClusterClass, flag: string): boolean {
  const { flags } = reference.layout;
  const initial = listFlags(getField(template, flags)).includes(flag) ? 'present' : 'absent';
  const own = patches.filter(({ isOurs }) => !isOurs);
  const presence = followPatches(initial, own, (before, { operations }) => {
    const last = operations.findLast(
      (each) => contains(each.path, flags) || (contains(flags, each.path) && listFlags(each).includes(flag)),
    );
    if (last === undefined) return before;
    if (last.op === 'remove' || !listFlags(last).includes(flag)) return 'absent';
    return hasComputedStructure(getString(last.valueFrom, 'template') ?? '') ? 'varies' : 'present';
  });
  return presence === 'present';
}

/**
 * Reports whether the class's own `audit-policy-file` switches to the operator's policy. The audit patch cannot replace that flag,
 * because Cluster API allows neither a repeated flag nor a patch of one list item.
 */
export function hasPolicySwitch(clusterClass: ClusterClass): boolean {
  const { flags, formatFlag } = clusterClass.reference.layout;
  const [inTemplate = [], ...inPatches] = listSources(clusterClass, flags).map(([, operations]) =>
    operations.filter((each) => listFlags(each).includes('audit-policy-file')),
  );
  const [first] = inPatches.flat();
  if (first === undefined) return false;
  const isRepeated = inTemplate.length > 0 && formatFlag !== undefined && !contains(first.path, flags);
  return (
    !isRepeated &&
    inPatches.flat().every(({ valueFrom }) => getString(valueFrom, 'template')?.includes(POLICY_SWITCH))
  );
}

/** Reports whether a class with a policy switch has a log or an audit webhook, which may be as optional as its policy. */
export function keepsOwnBackend(clusterClass: ClusterClass): boolean {
  const own = listFlags(
    listSources(clusterClass, clusterClass.reference.layout.flags).map(([, operations]) => operations),
  );
  return hasPolicySwitch(clusterClass) && BACKEND_FLAGS.some((flag) => own.includes(flag));
}

function listVolumes(value: unknown): { name: string; mountPath: string }[] {
  if (typeof value !== 'object' || value === null) return [];
  const [name = '', mountPath, template] = ['name', 'mountPath', 'template'].map((key) =>
    getString(value, key),
  );
  if (mountPath !== undefined) return [{ name, mountPath: posix.join(mountPath, '.') }];
  if (template !== undefined) return listVolumes(outline(template));
  return Object.entries(value).flatMap(([key, each]) =>
    key === 'controllerManager' || key === 'scheduler' ? [] : listVolumes(each),
  );
}

/** Lists the settings of a class that the audit patch would repeat. A repeated flag fails the topology, and a repeated mount kube-apiserver. */
export function listCollisions(clusterClass: ClusterClass, ours: readonly Operation[]): string[] {
  const { flags, volumes } = clusterClass.reference.layout;
  const ourFlags = new Set([
    'auditPolicySecret',
    ...listFlags(ours.filter(({ path }) => contains(flags, path))),
  ]);
  const ourVolumes = listVolumes(ours);
  const flagCollisions = [flags, POLICY_SECRET]
    .flatMap((field) => listSources(clusterClass, field))
    .flatMap(([source, operations]) =>
      listFlags(operations)
        .filter((flag) => ourFlags.has(flag))
        .map((flag) => `${flag} in ${source}`),
    );
  const volumeCollisions = (volumes === undefined ? [] : listSources(clusterClass, volumes)).flatMap(
    ([source, operations]) =>
      listVolumes(operations)
        .filter((own) =>
          ourVolumes.some(({ mountPath, name }) => name === own.name || mountPath === own.mountPath),
        )
        .map(({ mountPath, name }) => `volume "${name}" at ${mountPath} in ${source}`),
  );
  return [...new Set([...flagCollisions, ...volumeCollisions])];
}
