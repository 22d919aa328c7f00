import { posix } from 'node:path';
import { at, getList, getString } from '../../../../api/json.ts';
import { hasSameAuditFlags, toArgs, type ApiServerConfig } from './config.ts';
import { findInnermostMount, joinMounts, type Mount } from './mounts.ts';
import { findInlineFile, readConfigFiles } from './policy-file.ts';

/** The lists of the static pod that decide what kube-apiserver reads. */
type PodLists = Record<'command' | 'args' | 'volumeMounts' | 'volumes', readonly unknown[]>;

/** The chart's _injection.tpl defines these names. */
export const INJECTED_FOLDER = '/etc/kubernetes/audit-policy-operator/';
const INJECTED_PATCH = '/kube-apiserverzz-audit+json.json';

export const KUBEADM_FLAGS = ['kubeadmConfigSpec', 'clusterConfiguration', 'apiServer', 'extraArgs'];

/**
 * kubeadm builds a static pod from `extraArgs` and `extraVolumes`, and then applies the patches in the order of their file names. Every
 * replacement node joins, so the patches of `joinConfiguration` count.
 * https://github.com/kubernetes/kubernetes/blob/v1.36.3/cmd/kubeadm/app/util/patches/patches.go
 */
export function readKubeadmApiServer(spec: unknown): ApiServerConfig {
  const config = at(spec, 'kubeadmConfigSpec');
  const files = getList(config, 'files');
  const directory = getString(config, 'joinConfiguration', 'patches', 'directory') ?? '';
  let pod: PodLists = {
    command: toArgs(at(spec, ...KUBEADM_FLAGS)),
    args: [],
    volumeMounts: [],
    volumes: [],
  };
  let overriddenBy: string | undefined;
  for (const { documents, path } of readConfigFiles(files, directory, /^kube-apiserver.*\.(?:json|yaml)$/)) {
    const patched = documents.reduce(applyPatch, pod);
    if (!hasSameAuditFlags(listArgs(pod), listArgs(patched)) && !path.endsWith(INJECTED_PATCH))
      overriddenBy = path;
    pod = patched;
  }
  const mounts = [
    ...joinMounts(pod.volumeMounts, pod.volumes),
    ...listMounts(at(config, 'clusterConfiguration')),
  ];
  return {
    args: listArgs(pod),
    overriddenBy,
    findFile(path) {
      const { relative = '', volume } = findInnermostMount(mounts, path) ?? {};
      const hostPath = getString(volume, 'hostPath', 'path');
      return hostPath === undefined ? undefined : findInlineFile(files, posix.join(hostPath, relative), path);
    },
  };
}

function listArgs({ args, command }: PodLists): string[] {
  return toArgs([...command, ...args]);
}

/** https://github.com/kubernetes/kubernetes/blob/v1.36.3/cmd/kubeadm/app/phases/controlplane/volumes.go#L44 */
function listMounts(cluster: unknown): Mount[] {
  const builtIn = [getString(cluster, 'certificatesDir') ?? '/etc/kubernetes/pki', '/etc/ssl/certs'];
  return [
    ...getList(cluster, 'apiServer', 'extraVolumes'),
    ...builtIn.map((path) => ({ hostPath: path, mountPath: path })),
  ].map((volume) => ({
    directory: getString(volume, 'mountPath') ?? '',
    volume: { hostPath: { path: at(volume, 'hostPath') } },
  }));
}

/** A strategic merge patch replaces the lists of arguments, and extends the other two. */
function applyPatch(pod: PodLists, patch: unknown): PodLists {
  if (Array.isArray(patch)) return patch.reduce(applyOperation, pod);
  const container = getList(patch, 'spec', 'containers').find(
    (each) => at(each, 'name') === 'kube-apiserver',
  );
  const replace = (name: keyof PodLists) =>
    at(container, name) === undefined ? pod[name] : getList(container, name);
  return {
    command: replace('command'),
    args: replace('args'),
    volumeMounts: [...getList(container, 'volumeMounts'), ...pod.volumeMounts],
    volumes: [...getList(patch, 'spec', 'volumes'), ...pod.volumes],
  };
}

const LIST_PATH = /^\/spec\/(?:containers\/0\/)?(command|args|volumeMounts|volumes)(\/-)?$/;
const FIRST_FLAG_PATH = '/spec/containers/0/command/1';

/** Ignores an operation with any other index, because the positions of kubeadm's own entries depend on its version. */
function applyOperation(pod: PodLists, operation: unknown): PodLists {
  const [op = '', path = ''] = [getString(operation, 'op'), getString(operation, 'path')];
  if (op === 'add' && path === FIRST_FLAG_PATH)
    return { ...pod, command: [at(operation, 'value'), ...pod.command] };
  const [, name, end] = LIST_PATH.exec(path) ?? [];
  if (name === undefined || !['add', 'replace'].includes(op)) return pod;
  const list = end ? [...pod[name as keyof PodLists], at(operation, 'value')] : getList(operation, 'value');
  return { ...pod, [name]: list };
}
