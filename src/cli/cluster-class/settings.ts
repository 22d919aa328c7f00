import { posix } from 'node:path';
import { stringify } from 'yaml';
import { FIELD_MANAGER } from '../../api/names.ts';
import { findFlag, toArgs } from '../../operator/plan/objects/api-server/config.ts';
import { omitUndefined } from '../../operator/plan/objects/object-meta.ts';
import type { ClusterClass, Operation } from './class.ts';
import { alwaysSetsFlag, hasPolicySwitch, keepsOwnBackend } from './collisions.ts';
import { inlinePolicy, SWITCH_DIR } from './templates.ts';

export interface LogSettings {
  logPath: string;
  logMaxAge: number;
  logMaxBackup: number;
  logMaxSize: number;
}

/** Returns the settings of the entry that was generated earlier. A new entry keeps them, or the log would move. */
export function readLogSettings({ patches }: ClusterClass): Partial<LogSettings> {
  const args = patches
    .filter(({ isOurs }) => isOurs)
    .flatMap(({ operations }) => operations)
    .flatMap(({ path, value }) => toArgs(path.endsWith('/-') ? [value] : { [posix.basename(path)]: value }));
  const logPath = findFlag(args, 'audit-log-path');
  const readNumber = (name: string) => {
    const text = findFlag(args, `audit-log-${name}`) ?? '';
    return /^\d+$/.test(text) ? Number(text) : undefined;
  };
  return omitUndefined({
    logPath,
    logMaxAge: readNumber('maxage'),
    logMaxBackup: readNumber('maxbackup'),
    logMaxSize: readNumber('maxsize'),
  });
}

/** Returns the log flags for these settings. A log file is the user's explicit choice, so the class's own path does not replace it. */
export function selectLogFlags(
  clusterClass: ClusterClass,
  log: LogSettings,
): { name: string; value: string; isSetByClass: boolean }[] {
  const isFile = log.logPath !== '-';
  if (!isFile && keepsOwnBackend(clusterClass)) return [];
  const rotation = isFile && { maxage: log.logMaxAge, maxbackup: log.logMaxBackup, maxsize: log.logMaxSize };
  return Object.entries({ path: log.logPath, ...rotation }).map(([key, value]) => {
    const name = `audit-log-${key}`;
    return {
      name,
      value: String(value),
      isSetByClass: !(isFile && key === 'path') && alwaysSetsFlag(clusterClass, name),
    };
  });
}

/** Builds the operations that add the policy's file, the flags and the volumes. */
export function buildSettings(clusterClass: ClusterClass, log: LogSettings): Operation[] {
  const { layout } = clusterClass.reference;
  const { files, flags, formatFlag, volumes } = layout;
  const hasSwitch = hasPolicySwitch(clusterClass);
  const policyDir = hasSwitch ? SWITCH_DIR : layout.policyDir;
  const append = (list: string, value: unknown): Operation => ({ op: 'add', path: `${list}/-`, value });
  const addFlag = (name: string, value: string): Operation =>
    formatFlag ? append(flags, formatFlag(name, value)) : { op: 'add', path: `${flags}/${name}`, value };
  // The annotation leaves a template only as a hash or in base64, so it cannot add fields, flags or Jinja.
  const compute = ({ value, ...operation }: Operation): Operation => ({
    ...operation,
    valueFrom: { template: inlinePolicy(stringify(value, { lineWidth: 0 })) },
  });
  const path = `${policyDir}/policy-{{ sha256sum $policy | trunc 8 }}.yaml`;
  const logDir = posix.dirname(log.logPath);
  // Nutanix's extension and classes that already audit have a volume "audit-policy" too.
  // Other classes keep the released names, because a new name replaces the nodes.
  const prefix =
    hasSwitch || clusterClass.patches.some(({ isExternal }) => isExternal) ? FIELD_MANAGER : 'audit';
  const mounts = [
    {
      name: `${prefix}-policy`,
      hostPath: policyDir,
      mountPath: policyDir,
      readOnly: true,
      pathType: 'Directory',
    },
    ...(log.logPath === '-'
      ? []
      : [{ name: `${prefix}-log`, hostPath: logDir, mountPath: logDir, pathType: 'DirectoryOrCreate' }]),
  ];
  return [
    compute(
      append(files, { path, permissions: '0600', encoding: 'base64', content: '{{ b64enc $policy }}' }),
    ),
    ...(hasSwitch ? [] : [compute(addFlag('audit-policy-file', path))]),
    ...selectLogFlags(clusterClass, log).flatMap(({ isSetByClass, name, value }) =>
      isSetByClass ? [] : addFlag(name, value),
    ),
    ...(volumes === undefined ? [] : mounts.map((mount) => append(volumes, mount))),
  ];
}
