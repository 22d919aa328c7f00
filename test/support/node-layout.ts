import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type ControlPlane, startControlPlane } from '../control-plane/start.ts';

/** A path of the host that is mounted into the container of kube-apiserver. */
export interface Mount {
  host: string;
  container: string;
  readOnly?: boolean;
}

/** A control-plane node, or the pod of a hosted API server, described by its files and the flags of kube-apiserver. */
export interface NodeLayout {
  /** Flags as `--name=value`, as in the command of the pod. Their paths are those inside the container. */
  flags: readonly string[];
  /** File contents by absolute host path. Files from ConfigMaps and Secrets may have any path that `mounts` lists. */
  files: Readonly<Record<string, string>>;
  /** The mounts of the container. Without them, kube-apiserver runs on the host itself, as with k0s. */
  mounts?: readonly Mount[];
}

export interface Node {
  readonly controlPlane: ControlPlane;
  /** Returns the path on this machine for a file of the host. */
  hostFile(path: string): string;
  /** Returns the events that the log backend has written: to `--audit-log-path`, or to standard output for "-". */
  loggedEvents(): Promise<unknown[]>;
  /** Stops the control plane and removes the files. */
  stop(): Promise<void>;
}

/**
 * Writes the files below a temporary folder, and starts the real kube-apiserver with the flags. Only their paths
 * change: from the container, through the mounts, to that folder.
 * @throws if kube-apiserver does not start, if no mount has a path of the flags, or if the log is on a read-only one
 */
export async function startNode(layout: NodeLayout): Promise<Node> {
  const root = await mkdtemp(join(tmpdir(), 'node-layout-'));
  const hostFile = (path: string): string => join(root, path);
  const locate = (path: string): string => hostFile(hostPath(path, layout.mounts).path);
  try {
    for (const [path, content] of Object.entries(layout.files)) {
      if (!path.startsWith('/')) throw new Error(`files: "${path}" is not an absolute path`);
      await mkdir(dirname(hostFile(path)), { recursive: true });
      await writeFile(hostFile(path), isKubeconfig(content) ? withPaths(content, locate) : content);
    }
    const extraArgs = layout.flags.map((flag) => translateFlag(flag, layout.mounts, hostFile));
    const controlPlane = await startControlPlane({ extraArgs });
    const logPath = findFlagValue(extraArgs, 'audit-log-path');
    return {
      controlPlane,
      hostFile,
      async loggedEvents() {
        if (logPath === undefined || logPath === '') return [];
        const log = logPath === '-' ? controlPlane.logs.apiserver : logPath;
        return parseEvents(await readFile(log, 'utf8'));
      },
      async stop() {
        await controlPlane.stop();
        await rm(root, { recursive: true, force: true });
      },
    };
  } catch (error) {
    await rm(root, { recursive: true, force: true });
    throw error;
  }
}

const FLAG = /^--([a-z0-9-]+)=(.*)$/s;

function translateFlag(
  flag: string,
  mounts: readonly Mount[] | undefined,
  hostFile: (path: string) => string,
): string {
  const [, name, value] = FLAG.exec(flag) ?? [];
  if (name === undefined || value === undefined) throw new Error(`flags: "${flag}" is not --name=value`);
  if (!value.startsWith('/')) return flag;
  try {
    const { path, readOnly } = hostPath(value, mounts);
    if (name === 'audit-log-path' && readOnly) throw new Error('its mount is read-only');
    return `--${name}=${hostFile(path)}`;
  } catch (error) {
    throw new Error(`${flag}: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  }
}

/** Returns the host's path for a path in the container. The innermost mount takes precedence, as in a container. */
function hostPath(path: string, mounts: readonly Mount[] | undefined): { path: string; readOnly: boolean } {
  if (mounts === undefined) return { path, readOnly: false };
  const [mount] = mounts
    .map((mount) => ({ ...mount, container: mount.container.replace(/\/+$/, '') }))
    .filter(({ container }) => path === container || path.startsWith(`${container}/`))
    .sort((a, b) => b.container.length - a.container.length);
  if (mount === undefined) {
    const known = mounts.map(({ container }) => container).join(', ') || 'none';
    throw new Error(
      `${path} is on no mount, so the container does not share it with the host (mounts: ${known})`,
    );
  }
  return { path: join(mount.host, path.slice(mount.container.length)), readOnly: mount.readOnly === true };
}

/** Returns the value of a flag. The last one takes precedence, as for kube-apiserver. */
function findFlagValue(flags: readonly string[], name: string): string | undefined {
  return flags.findLast((flag) => flag.startsWith(`--${name}=`))?.slice(name.length + 3);
}

function isKubeconfig(content: string): boolean {
  return /^kind: Config$/m.test(content);
}

/** Returns the webhook's kubeconfig with its paths translated, too. */
function withPaths(kubeconfig: string, locate: (path: string) => string): string {
  return kubeconfig.replace(
    /\b(certificate-authority|client-certificate|client-key|tokenFile): (\/[^\s,}]+)/g,
    (_, field: string, path: string) => `${field}: ${locate(path)}`,
  );
}

/** Returns the events in a log. Standard output also has other lines. */
function parseEvents(log: string): unknown[] {
  return log
    .split('\n')
    .filter((line) => line.startsWith('{"kind":"Event","apiVersion":"audit.k8s.io/'))
    .map((line) => JSON.parse(line) as unknown);
}
