import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually } from '../../support/eventually.ts';

/** By default, the whole node has the CPU weight of one process, and starves on a busy machine. */
const CPU_SHARES = 4096;

const ROOT = '/sys/fs/cgroup';
const UNIFIED = 'unified';

/** The kubelet does not start without these controllers. */
export const V2_CONTROLLERS = ['cpu', 'cpuset', 'memory', 'pids'];

export interface Cgroup {
  /** The controllers of a cgroup v1 hierarchy, such as `cpu,cpuacct` or `name=systemd`, or `unified` for cgroup v2. */
  hierarchy: string;
  path: string;
}

export function isUnifiedHost(): boolean {
  return existsSync(join(ROOT, 'cgroup.controllers'));
}

/**
 * Returns the cgroups in which a node's cgroups are created. With v1, they are those of this process, so that its limits also apply to the
 * node. With v2, a cgroup that has processes cannot pass controllers on, so the parent is the nearest ancestor that does.
 * https://docs.kernel.org/admin-guide/cgroup-v2.html#no-internal-process-constraint
 */
export function findParentCgroups(): Cgroup[] {
  const own = readFileSync('/proc/self/cgroup', 'utf8');
  if (!isUnifiedHost())
    return [...own.matchAll(/^\d+:([^:]+):(.*)$/gm)].map(([, hierarchy = '', path = '']) => ({
      hierarchy,
      path: join(ROOT, hierarchy.replace('name=', ''), path),
    }));
  for (
    let path = join(ROOT, /^0::(.*)$/m.exec(own)?.[1] ?? '');
    path.startsWith(ROOT);
    path = dirname(path)
  ) {
    const enabled = readWords(path, 'cgroup.subtree_control');
    if (V2_CONTROLLERS.every((name) => enabled.includes(name))) return [{ hierarchy: UNIFIED, path }];
  }
  return [];
}

export function hasController({ hierarchy }: Cgroup, controller: string): boolean {
  return hierarchy.split(',').includes(controller);
}

export function createCgroup(cgroup: Cgroup): void {
  const { path } = cgroup;
  mkdirSync(path);
  if (hasController(cgroup, 'cpu')) writeFileSync(join(path, 'cpu.shares'), String(CPU_SHARES));
  // A new cpuset is empty, and accepts no process.
  if (hasController(cgroup, 'cpuset'))
    for (const file of ['cpuset.cpus', 'cpuset.mems'])
      writeFileSync(join(path, file), readFileSync(join(path, '..', file)));
}

/** With v2, moves a booted node's processes into a child cgroup, so that the kubelet can use the controllers. */
export async function delegateCgroup({ hierarchy, path }: Cgroup): Promise<void> {
  if (hierarchy !== UNIFIED) return;
  mkdirSync(join(path, 'init'));
  // The node keeps starting processes.
  await eventually(() => {
    for (const pid of readWords(path, 'cgroup.procs')) writeFileSync(join(path, 'init/cgroup.procs'), pid);
    const controllers = readWords(path, 'cgroup.controllers').map((name) => `+${name}`);
    writeFileSync(join(path, 'cgroup.subtree_control'), controllers.join(' '));
  });
}

/** Removes a cgroup and its children. The kernel allows that only after their last process has ended. */
export function removeCgroup({ path }: Cgroup): Promise<void> {
  const removeTree = (dir: string): void => {
    for (const entry of readdirSync(dir, { withFileTypes: true }))
      if (entry.isDirectory()) removeTree(join(dir, entry.name));
    rmdirSync(dir);
  };
  return eventually(() => {
    if (existsSync(path)) removeTree(path);
  });
}

function readWords(dir: string, file: string): string[] {
  return readFileSync(join(dir, file), 'utf8').match(/\S+/g) ?? [];
}
