import { spawnSync } from 'node:child_process';
import { readlinkSync } from 'node:fs';

/** Holds the network namespace that `rerunIsolated` has left. */
const MARKER = 'AUDIT_POLICY_TEST_ISOLATED';
const OWN_NAMESPACE = '/proc/self/ns/net';

/** A user namespace allows a network namespace without root. Root must not use one, because a kubelet needs all capabilities. */
const USER_NAMESPACE = process.getuid?.() === 0 ? [] : ['--map-root-user'];

/** Runs the command that follows in a new network namespace. */
const UNSHARE = ['unshare', ...USER_NAMESPACE, '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

/** Whether `rerunIsolated` has moved this process into its own network namespace. */
export function isIsolated(): boolean {
  const outer = process.env[MARKER] ?? '';
  return outer.startsWith('net:') && outer !== readlinkSync(OWN_NAMESPACE);
}

/** Returns the reason why this machine cannot create a network namespace, or undefined if it can. */
export function findIsolationProblem(): string | undefined {
  if (process.platform !== 'linux') return `Only Linux has them, and this is ${process.platform}.`;
  const { status, stderr } = spawnSync('/usr/bin/env', [...UNSHARE, 'true'], { encoding: 'utf8' });
  if (status === 0) return undefined;
  const action =
    status === 127
      ? 'Install util-linux and iproute2.'
      : 'Allow unprivileged user namespaces, as test/cluster-api/README.md describes.';
  return `Making one failed: ${stderr.trim()}\n${action}`;
}

/** Replaces this process with the same command in a network namespace that has only loopback. */
export function rerunIsolated(): never {
  const command = [...UNSHARE, process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  return process.execve!('/usr/bin/env', ['env', ...command], {
    ...process.env,
    [MARKER]: readlinkSync(OWN_NAMESPACE),
  });
}
