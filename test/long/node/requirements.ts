import { spawnSync } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { SKIPPED_EXIT_STATUS } from '../checks.ts';
import { findParentCgroups, hasController, isUnifiedHost, V2_CONTROLLERS } from './cgroups.ts';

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
const V1_CONTROLLERS = ['cpu', 'cpuacct', 'cpuset', 'devices', 'freezer', 'memory', 'pids'];

export function findProgram(name: string): string | undefined {
  const paths = (process.env.PATH ?? '').split(delimiter).map((dir) => resolve(dir, name));
  return paths.find((path) => hasAccess(path, constants.X_OK));
}

/** Ends the test as skipped, with the reason, if this machine cannot run a node or one of these programs is missing. */
export function skipUnlessNodesCanRun(...extraPrograms: string[]): void {
  const reason = findSkipReason(extraPrograms);
  if (reason === undefined) return;
  console.log(`Skipped: ${reason}. See test/long/node/README.md.`);
  process.exit(SKIPPED_EXIT_STATUS);
}

function findSkipReason(extraPrograms: readonly string[]): string | undefined {
  const { platform, arch } = process;
  if (platform !== 'linux' || arch !== 'x64')
    return `the node needs Linux on x64, but this is ${platform} on ${arch}`;
  if (process.getuid?.() !== 0) return 'the kubelet and containerd need root';

  const cgroupProblem = findCgroupProblem();
  if (cgroupProblem !== undefined) return cgroupProblem;

  const programs = [...KUBERNETES_PROGRAMS, ...SYSTEM_PROGRAMS, ...extraPrograms].filter(
    (name) => !findProgram(name),
  );
  if (programs.length > 0) return `these programs are not on the PATH: ${programs.join(', ')}`;

  const { status, stderr } = spawnSync('unshare', ['--mount', '--net', '--cgroup', 'true'], {
    encoding: 'utf8',
  });
  return status === 0 ? undefined : `root cannot create namespaces here (${stderr.trim()})`;
}

function findCgroupProblem(): string | undefined {
  const cgroups = findParentCgroups().filter(({ path }) => hasAccess(path, constants.W_OK));
  if (isUnifiedHost())
    return cgroups.length > 0
      ? undefined
      : `no writable cgroup above this process enables the controllers ${V2_CONTROLLERS.join(', ')}`;
  const missing = V1_CONTROLLERS.filter((name) => !cgroups.some((cgroup) => hasController(cgroup, name)));
  return missing.length > 0
    ? `these cgroup controllers are missing or read-only: ${missing.join(', ')}`
    : undefined;
}

function hasAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
