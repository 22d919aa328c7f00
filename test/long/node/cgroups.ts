import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../support/eventually.ts';

/** By default, the whole node has the CPU weight of one process, and starves on a busy machine. */
const CPU_SHARES = 4096;

export interface Cgroup {
  /** The controllers of a cgroup v1 hierarchy, such as `cpu,cpuacct` or `name=systemd`. */
  hierarchy: string;
  path: string;
}

/** Returns the cgroup of this process in each cgroup v1 hierarchy. */
export function readOwnCgroups(): Cgroup[] {
  return [...readFileSync('/proc/self/cgroup', 'utf8').matchAll(/^\d+:([^:]+):(.*)$/gm)].map(
    ([, hierarchy = '', path = '']) => ({
      hierarchy,
      path: join('/sys/fs/cgroup', hierarchy.replace('name=', ''), path),
    }),
  );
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
