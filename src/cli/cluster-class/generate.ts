import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { getString } from '../../api/json.ts';
import { FIELD_MANAGER } from '../../api/names.ts';
import { UsageError } from '../io.ts';
import { describeExtension, describePermanentField, findPatchProblem } from './check.ts';
import { readPatch, type ClusterClass, type Operation, type Patch } from './class.ts';
import { listCollisions } from './collisions.ts';
import { contains, findPresence, overlaps } from './fields.ts';
import { formatField, listLists, SPEC } from './layouts.ts';
import { buildSettings, selectLogFlags, type LogSettings } from './settings.ts';
import { formatEnabledIf, inlinePolicy } from './templates.ts';

export interface PlacedEntry {
  /** The position in the resulting `spec.patches`. */
  index: number;
  /** The name of the class's own patch that follows, if any. */
  before: string | undefined;
  entry: object;
}

export interface GeneratedPatches {
  entries: PlacedEntry[];
  warnings: string[];
}

/** Generates the entries that fit a class, in place of any that were generated earlier. @throws UsageError if none can fit */
export function generatePatches(clusterClass: ClusterClass, log: LogSettings): GeneratedPatches {
  const subject = `ClusterClass "${clusterClass.name}"`;
  const settings = buildSettings(clusterClass, log);
  const collisions = listCollisions(clusterClass, settings);
  if (collisions.length > 0)
    throw new UsageError(
      `${subject}: already sets ${collisions.join(' and ')}. If the class has a policy of its own, follow "kubectl audit-policy docs migrate". Otherwise use a copy of the class without these settings: see "kubectl audit-policy docs cluster-class".`,
    );
  const { entries, patches } = placeEntries(clusterClass, settings);
  const patched = { ...clusterClass, patches };
  const problem = findPatchProblem(patched);
  if (problem !== undefined)
    throw new UsageError(`${subject}: ${problem}. Move that patch before the Runtime Extensions.`);
  return { entries, warnings: listWarnings(clusterClass, patched, log) };
}

/**
 * The settings go last, but before any Runtime Extension, because Cluster API's library for extensions removes empty lists. A list that
 * exists only for some Clusters is created for all: at the start, and again after each patch that removes it, under that patch's condition.
 * https://github.com/kubernetes-sigs/cluster-api/blob/v1.14.2/exp/runtime/topologymutation/walker.go#L150
 */
function placeEntries(
  clusterClass: ClusterClass,
  settings: readonly Operation[],
): { entries: PlacedEntry[]; patches: Patch[] } {
  const { reference, template } = clusterClass;
  const { apiVersion, kind, layout } = reference;
  const own = clusterClass.patches.filter(({ isOurs }) => !isOurs);
  const inline = own.slice(
    0,
    own.some(({ isExternal }) => isExternal) ? own.findIndex(({ isExternal }) => isExternal) : undefined,
  );
  const lists = listLists(layout);
  const fields = [...new Set(lists.flatMap(listWithParents))];
  const varying = new Set(
    fields.filter((field) => findPresence(field, template, inline) === 'varies').flatMap(listWithParents),
  );
  const isList = (field: string) =>
    lists.includes(field) && (field !== layout.flags || layout.formatFlag !== undefined);

  const entries: PlacedEntry[] = [];
  const patches: Patch[] = [];
  const addEntry = (
    name: string,
    needed: Iterable<string>,
    condition: string,
    more: readonly Operation[] = [],
  ) => {
    const missing = [...needed].filter(
      (field) => findPresence(field, template, patches, condition) === 'absent',
    );
    const jsonPatches = [
      ...missing.map((path) => ({ op: 'add', path, value: isList(path) ? [] : {} })),
      ...more,
    ];
    if (jsonPatches.length === 0) return;
    const selector = { apiVersion, kind, matchResources: { controlPlane: true } };
    const entry = { name, enabledIf: formatEnabledIf(condition), definitions: [{ selector, jsonPatches }] };
    entries.push({ index: patches.length, before: own[patches.length - entries.length]?.name, entry });
    patches.push(readPatch(entry, reference));
  };

  addEntry(`${FIELD_MANAGER}-lists`, varying, '');
  for (const patch of inline) {
    patches.push(patch);
    addEntry(`${FIELD_MANAGER}-after-${patch.name}`, varying, patch.condition);
  }
  const unknown = fields.find((field) => findPresence(field, template, patches) === 'varies');
  if (unknown !== undefined) {
    const cause = inline.findLast(({ operations }) =>
      operations.some(({ path }) => contains(path, unknown) && path !== unknown),
    );
    throw new UsageError(
      `ClusterClass "${clusterClass.name}": after patch "${cause?.name ?? ''}", ${formatField(unknown)} may or may not exist, so nothing can be appended safely. Make that patch set individual fields instead of their parent.`,
    );
  }
  addEntry(FIELD_MANAGER, fields, '', settings);
  return { entries, patches: [...patches, ...own.slice(inline.length)] };
}

/** Returns the fields below the template's spec that lead to a field, outermost first. */
function listWithParents(field: string): string[] {
  return field === SPEC ? [] : [...listWithParents(posix.dirname(field)), field];
}

/** Lists what fills the files, flags and volumes, in order. Cluster API replaces the nodes even if only the order changes. */
function listContributions({ patches, reference }: ClusterClass): unknown[] {
  const lists = listLists(reference.layout);
  return patches.flatMap(({ isExternal, isOurs, name, operations }): unknown[] => {
    if (!isOurs)
      return isExternal || operations.some(({ path }) => lists.some((list) => overlaps(path, list)))
        ? [name]
        : [];
    return operations
      .filter(({ path }) => lists.includes(posix.dirname(path)))
      .map(({ path, value, valueFrom }) => [
        path,
        value ?? inlinePolicy(getString(valueFrom, 'template') ?? ''),
      ]);
  });
}

function listWarnings(current: ClusterClass, patched: ClusterClass, log: LogSettings): string[] {
  const { selinuxLogDir } = current.reference.layout;
  const isSame =
    findPatchProblem(current) === undefined &&
    isDeepStrictEqual(listContributions(current), listContributions(patched));
  const kept = selectLogFlags(current, log).flatMap(({ isSetByClass, name }) => (isSetByClass ? name : []));
  return [
    !isSame &&
      current.patches.some(({ isOurs }) => isOurs) &&
      'this patch differs from the one in the class, so applying it replaces the control-plane nodes of all clusters with a policy, without a canary. To change one cluster at a time, patch a copy of the class, and move the clusters to it',
    describeExtension(patched),
    describeOverriddenLog(current, log),
    kept.length > 0 && `the class keeps its own ${kept.join(', ')}`,
    selinuxLogDir !== undefined &&
      log.logPath !== '-' &&
      !contains(selinuxLogDir, log.logPath) &&
      `under SELinux, kube-apiserver cannot write ${log.logPath}, and does not start. Use a file in ${selinuxLogDir}`,
    describePermanentField(patched),
  ].flatMap((warning) => (warning ? `${warning}.` : []));
}

/** An extension such as Nutanix's adds only the log flags that are missing, and the audit patch runs first. */
function describeOverriddenLog(clusterClass: ClusterClass, log: LogSettings): string | undefined {
  const flags = selectLogFlags(clusterClass, log).flatMap(({ isSetByClass, name, value }) =>
    isSetByClass ? [] : `${name}=${value}`,
  );
  if (flags.length === 0 || !clusterClass.patches.some(({ isExternal }) => isExternal)) return undefined;
  const effect =
    log.logPath === '-'
      ? 'sends the log to standard output instead of any log file'
      : 'replaces any log file and retention';
  return `the patch sets ${flags.join(', ')}, which ${effect} that the Runtime Extension would choose. To keep those settings, copy the audit-log flags of a running cluster's control plane into the class's template, and run this command again without --log-path`;
}
