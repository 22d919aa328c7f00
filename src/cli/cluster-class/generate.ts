import { posix } from 'node:path';
import { stringify } from 'yaml';
import { ANNOTATION_CONTENT, ANNOTATION_REQUIRED, FIELD_MANAGER } from '../../api/names.ts';
import { GUARD_ERROR } from '../../operator/plan/objects/cluster-target.ts';
import { UsageError } from '../io.ts';
import { readPatch, type ClusterClass, type Operation, type Patch } from './class.ts';
import { contains, findPresence, getField } from './fields.ts';
import { formatField, listLists, SPEC, type Layout } from './layouts.ts';

export interface LogSettings {
  logPath: string;
  logMaxAge: number;
  logMaxBackup: number;
  logMaxSize: number;
}

/** The entries for the start and the end of `spec.patches`. */
export interface GeneratedPatches {
  /** Only needed if the class creates a list for some Clusters. This entry creates the list for all, before the class replaces it. */
  first: object | undefined;
  last: object;
  warnings: string[];
}

const ENABLED_IF = `{{- $annotations := dig "metadata" "annotations" dict .builtin.cluster }}
{{- if get $annotations "${ANNOTATION_CONTENT}" }}true
{{- else if eq (get $annotations "${ANNOTATION_REQUIRED}") "true" }}{{ fail "${GUARD_ERROR}" }}
{{- end }}
`;

/** Generates the entries that fit a class, in place of any that were generated earlier. @throws UsageError if none can fit */
export function generatePatches(clusterClass: ClusterClass, log: LogSettings): GeneratedPatches {
  const { name, reference, template } = clusterClass;
  const { apiVersion, kind, layout } = reference;
  const own = clusterClass.patches.filter(({ isOurs }) => !isOurs);
  rejectAuditFlags(clusterClass, own);
  const lists = listLists(layout);
  const fields = [...new Set(lists.flatMap(listWithParents))];
  const select = (presence: string, patches: readonly Patch[]) =>
    fields.filter((field) => findPresence(field, template, patches) === presence);
  const create = (path: string): Operation => ({ op: 'add', path, value: lists.includes(path) ? [] : {} });
  const buildEntry = (entryName: string, jsonPatches: Operation[]) => ({
    name: entryName,
    enabledIf: ENABLED_IF,
    definitions: [{ selector: { apiVersion, kind, matchResources: { controlPlane: true } }, jsonPatches }],
  });

  const varying = select('varies', own);
  const early = select('absent', []).filter((field) => varying.some((each) => contains(field, each)));
  const first = early.length > 0 ? buildEntry(`${FIELD_MANAGER}-lists`, early.map(create)) : undefined;
  const before = first ? [readPatch(first, reference), ...own] : own;
  const [unknown] = select('varies', before);
  if (unknown !== undefined) {
    const cause = own.findLast(({ operations }) =>
      operations.some(({ op, path }) => contains(path, unknown) && (path !== unknown || op === 'remove')),
    );
    throw new UsageError(
      `ClusterClass "${name}": after patch "${cause?.name ?? ''}", ${formatField(unknown)} may or may not exist, so nothing can be appended safely. Make that patch set individual fields instead of their parent.`,
    );
  }
  const last = buildEntry(FIELD_MANAGER, [
    ...select('absent', before).map(create),
    ...buildAppends(layout, log),
  ]);
  return { first, last, warnings: listWarnings(clusterClass, own, log) };
}

/** Returns the fields below the template's spec that lead to a field, outermost first. */
function listWithParents(field: string): string[] {
  return field === SPEC ? [] : [...listWithParents(posix.dirname(field)), field];
}

function rejectAuditFlags({ name, reference, template }: ClusterClass, patches: readonly Patch[]): void {
  const secret = `${SPEC}/serverConfig/auditPolicySecret`;
  const { flags } = reference.layout;
  const isRelevant = ({ op, path }: Operation) =>
    op !== 'remove' && [flags, secret].some((field) => contains(path, field) || contains(field, path));
  const sources: [string, unknown][] = [
    [
      `${reference.kind} "${reference.name}"`,
      [getField(template, flags), { auditPolicySecret: getField(template, secret) }],
    ],
    ...patches.map((patch): [string, unknown] => [
      `patch "${patch.name}"`,
      patch.operations.filter(isRelevant),
    ]),
  ];
  const found = sources.flatMap(([source, value]) => {
    const names = new Set(
      JSON.stringify(value).match(/audit-(?:policy-file|(?:log|webhook)-[a-z-]+)|auditPolicySecret/g),
    );
    return names.size === 0 ? [] : `${[...names].join(', ')} in ${source}`;
  });
  if (found.length > 0)
    throw new UsageError(
      `ClusterClass "${name}": already sets ${found.join(' and ')}. Use a copy of the class without these settings: see "kubectl audit-policy docs cluster-class".`,
    );
}

function buildAppends(
  { files, flags, formatFlag, policyDir, volumes }: Layout,
  log: LogSettings,
): Operation[] {
  const append = (list: string, value: unknown): Operation => ({ op: 'add', path: `${list}/-`, value });
  // The annotation leaves a template only as a hash or in base64, so it cannot add fields, flags or Jinja.
  const appendComputed = (list: string, value: unknown): Operation => {
    const variable = `{{- $policy := index .builtin.cluster.metadata.annotations "${ANNOTATION_CONTENT}" }}`;
    return {
      op: 'add',
      path: `${list}/-`,
      valueFrom: { template: `${variable}\n${stringify(value, { lineWidth: 0 })}` },
    };
  };
  const path = `${policyDir}/policy-{{ sha256sum $policy | trunc 8 }}.yaml`;
  const isFile = log.logPath !== '-';
  const rotation = isFile && { maxage: log.logMaxAge, maxbackup: log.logMaxBackup, maxsize: log.logMaxSize };
  const logDir = posix.dirname(log.logPath);
  const mounts = [
    {
      name: 'audit-policy',
      hostPath: policyDir,
      mountPath: policyDir,
      readOnly: true,
      pathType: 'Directory',
    },
    ...(isFile
      ? [{ name: 'audit-log', hostPath: logDir, mountPath: logDir, pathType: 'DirectoryOrCreate' }]
      : []),
  ];
  return [
    appendComputed(files, { path, permissions: '0600', encoding: 'base64', content: '{{ b64enc $policy }}' }),
    appendComputed(flags, formatFlag('audit-policy-file', path)),
    ...Object.entries({ path: log.logPath, ...rotation }).map(([name, value]) =>
      append(flags, formatFlag(`audit-log-${name}`, String(value))),
    ),
    ...(volumes === undefined ? [] : mounts.map((mount) => append(volumes, mount))),
  ];
}

function listWarnings(
  { reference, template }: ClusterClass,
  patches: readonly Patch[],
  { logPath }: LogSettings,
): string[] {
  const { permanent, selinuxLogDir } = reference.layout;
  const warnings = patches
    .filter(({ isExternal }) => isExternal)
    .map(
      ({ name }) =>
        `patch "${name}" is a Runtime Extension, which cannot be inspected. Make sure that it sets no audit flag.`,
    );
  if (selinuxLogDir !== undefined && logPath !== '-' && !contains(selinuxLogDir, logPath))
    warnings.push(
      `under SELinux, kube-apiserver cannot write ${logPath}, and does not start. Use a file in ${selinuxLogDir}.`,
    );
  if (permanent !== undefined && findPresence(permanent, template, patches) !== 'present')
    warnings.push(
      `the template has no ${formatField(permanent)}, and Cluster API cannot remove that field again. Give the template one before you remove a cluster's policy.`,
    );
  return warnings;
}
