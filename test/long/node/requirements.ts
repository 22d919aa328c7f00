import { spawnSync } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { hasController, readOwnCgroups } from './cgroups.ts';

export const KUBERNETES_PROGRAMS = [
  'kubeadm',
  'kubelet',
  'kubectl',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
];

const SYSTEM_PROGRAMS = [
  ...['buildah', 'busybox', 'npm'],
  ...['containerd', 'ctr', 'runc', '/usr/lib/cni/bridge'],
  ...['conntrack', 'ip', 'iptables', 'nft'],
  ...['nsenter', 'pgrep', 'setpriv', 'unshare'],
];

/** The kubelet does not start without these controllers. */
const CONTROLLERS = ['cpu', 'cpuacct', 'cpuset', 'devices', 'freezer', 'memory', 'pids'];

export function findProgram(name: string): string | undefined {
  const paths = (process.env.PATH ?? '').split(delimiter).map((dir) => resolve(dir, name));
  return paths.find((path) => hasAccess(path, constants.X_OK));
}

/** Returns the reason why this machine cannot run a node, or undefined if it can. */
export function findSkipReason(): string | undefined {
  const { platform, arch } = process;
  if (platform !== 'linux' || arch !== 'x64')
    return `the node needs Linux on x64, but this is ${platform} on ${arch}`;
  if (process.getuid?.() !== 0) return 'the kubelet and containerd need root';

  const cgroups = readOwnCgroups().filter(({ path }) => hasAccess(path, constants.W_OK));
  const controllers = CONTROLLERS.filter((name) => !cgroups.some((cgroup) => hasController(cgroup, name)));
  if (controllers.length > 0)
    return `the node needs cgroup v1, but these controllers are missing or read-only: ${controllers.join(', ')}`;

  const programs = [...KUBERNETES_PROGRAMS, ...SYSTEM_PROGRAMS].filter((name) => !findProgram(name));
  if (programs.length > 0) return `these programs are not on the PATH: ${programs.join(', ')}`;

  const { status, stderr } = spawnSync('unshare', ['--mount', '--net', '--cgroup', 'true'], {
    encoding: 'utf8',
  });
  return status === 0 ? undefined : `root cannot create namespaces here (${stderr.trim()})`;
}

function hasAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
