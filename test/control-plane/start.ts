import type { ChildProcess } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Authority } from '../support/certificates.ts';
import { type BuildOptions, ensureBinaries, readVersion } from './build.ts';
import { type Credentials, renderKubeconfig, type TokenUser, writeCredentials } from './credentials.ts';
import { type Daemon, logPath, startDaemon, startWatchdog } from './daemon.ts';
import { Etcd, READY_TIMEOUT_MS, withFreePorts } from './etcd.ts';
import { buildApiserverArgs, type ApiserverOptions } from './flags.ts';
import { waitUntilReady } from './ready.ts';

export interface ControlPlaneOptions extends BuildOptions, ApiserverOptions {
  /** Port of the API server. By default, a free one. */
  port?: number;
  /**
   * Folder for data, keys, logs and kubeconfig. `stop` keeps it, and another start with the same folder finds the
   * objects again. By default, a temporary folder, which `stop` removes.
   */
  dataDir?: string;
  /** Additional users. They have no permissions until RBAC grants some. */
  users?: readonly TokenUser[];
  /** Signs the serving certificate. Its `ca` must include the root. By default, a new root. */
  authority?: Authority;
}

export interface ControlPlane {
  /** Running Kubernetes version, such as `v1.36.3`. */
  readonly version: string;
  /** `https://127.0.0.1:PORT`. It stays the same when the API server is restarted. */
  readonly url: string;
  /** URL of etcd, for more API servers on the same data. */
  readonly etcdUrl: string;
  /** Path of a kubeconfig with admin permissions (group system:masters). */
  readonly kubeconfig: string;
  /** Path of the certificate authority, PEM. */
  readonly caFile: string;
  /** The administrator's bearer token. */
  readonly token: string;
  /** Folder with all files of this control plane. */
  readonly dir: string;
  readonly logs: { readonly apiserver: string; readonly etcd: string; readonly audit: string };
  /** Returns the current process ids. `apiserver` is undefined while the API server is stopped. */
  pids(): { etcd: number; apiserver: number | undefined };
  /** Stops only the API server, and keeps its data. SIGKILL simulates a crash. */
  stopApiserver(signal?: NodeJS.Signals): Promise<void>;
  /**
   * Restarts the API server, or starts it if it is stopped, on the same port and data. Given options replace the
   * earlier ones.
   */
  restartApiserver(options?: ApiserverOptions): Promise<void>;
  /** Copies etcd's data, for `restore`. */
  backUp(): Promise<void>;
  /** Restores the last copy, as after a disaster. The API server must be stopped. See `Etcd.restore`. */
  restore(options: { bumpRevision: boolean }): Promise<void>;
  /** Stops both processes, and removes the folder unless it was passed as dataDir. Safe to call twice. */
  stop(): Promise<void>;
}

const versions = new Map<string, Promise<string>>();

/**
 * Starts etcd and kube-apiserver on loopback, and resolves when `/readyz` reports ok.
 *
 * Neither outlives this process. There is no controller manager, so nothing garbage-collects owned objects, finalizes namespace deletions
 * or creates `default` ServiceAccounts. Rejects with the log tail of the process that failed.
 */
export async function startControlPlane(options: ControlPlaneOptions = {}): Promise<ControlPlane> {
  const binaries = await ensureBinaries(options);
  const version = await versions.getOrInsertComputed(binaries.kubeApiserver, readVersion);
  const dir = options.dataDir === undefined ? await createTempDir() : resolve(options.dataDir);
  await mkdir(dir, { recursive: true });
  const watchdog = startWatchdog(dir, options.dataDir === undefined ? dir : undefined);
  let etcd: Etcd | undefined;
  let apiserver: Daemon | undefined;
  const shutDown = async (): Promise<void> => {
    // Kill the API server immediately: a graceful stop would wait for open watches, and all its data is in etcd.
    await apiserver?.stop('SIGKILL');
    await etcd?.stop(options.dataDir === undefined ? 'SIGKILL' : 'SIGTERM');
    if (options.dataDir === undefined) await rm(dir, { recursive: true, force: true, maxRetries: 5 });
    stopWatchdog(watchdog);
  };
  try {
    const credentials = await writeCredentials(dir, options.users, options.authority);
    const store = await Etcd.start(binaries.etcd, dir);
    etcd = store;
    let apiserverOptions: ApiserverOptions = options;
    let port = options.port;
    const launch = async (): Promise<void> => {
      const place = { etcdUrl: store.url, port, options: apiserverOptions };
      ({ daemon: apiserver, port } = await startApiserver(binaries.kubeApiserver, dir, credentials, place));
    };
    await launch();
    const url = `https://127.0.0.1:${String(port)}`;
    const kubeconfig = join(dir, 'kubeconfig');
    const ca = await readFile(credentials.caFile, 'utf8');
    await writeFile(kubeconfig, renderKubeconfig({ server: url, ca, token: credentials.token }), {
      mode: 0o600,
    });
    let stopped: Promise<void> | undefined;
    return {
      version,
      url,
      etcdUrl: store.url,
      kubeconfig,
      caFile: credentials.caFile,
      token: credentials.token,
      dir,
      logs: {
        apiserver: logPath(dir, 'kube-apiserver'),
        etcd: logPath(dir, 'etcd'),
        audit: join(dir, 'audit.log'),
      },
      pids: () => ({ etcd: store.pid, apiserver: apiserver?.isRunning() ? apiserver.pid : undefined }),
      async stopApiserver(signal) {
        await apiserver?.stop(signal);
      },
      async restartApiserver(changed) {
        if (stopped) throw new Error('the control plane has been stopped');
        apiserverOptions = { ...apiserverOptions, ...changed };
        await apiserver?.stop();
        await launch();
      },
      backUp: () => store.backUp(),
      async restore({ bumpRevision }) {
        await apiserver?.stop('SIGKILL');
        await store.restore(bumpRevision);
        await launch();
      },
      stop: () => (stopped ??= shutDown()),
    };
  } catch (error) {
    await shutDown();
    throw error;
  }
}

async function createTempDir(): Promise<string> {
  return await mkdtemp(join(tmpdir(), 'audit-policy-control-plane-'));
}

function stopWatchdog(watchdog: ChildProcess): void {
  watchdog.kill('SIGKILL');
  watchdog.stdin?.destroy();
}

interface Launch {
  etcdUrl: string;
  port: number | undefined;
  options: ApiserverOptions;
}

async function startApiserver(
  path: string,
  dir: string,
  credentials: Credentials,
  { etcdUrl, port: fixedPort, options }: Launch,
): Promise<{ daemon: Daemon; port: number }> {
  const log = logPath(dir, 'kube-apiserver');
  const start = async (port: number): Promise<{ daemon: Daemon; port: number }> => {
    const args = buildApiserverArgs(
      { etcdUrl, port, credentials, auditLog: join(dir, 'audit.log') },
      options,
    );
    const daemon = await startDaemon('kube-apiserver', path, args, dir);
    await waitUntilReady(daemon, 'kube-apiserver', {
      url: `https://127.0.0.1:${String(port)}/readyz`,
      token: credentials.token,
      caFile: credentials.caFile,
      timeoutMs: READY_TIMEOUT_MS,
      log,
    });
    return { daemon, port };
  };
  if (fixedPort !== undefined) return await start(fixedPort);
  return await withFreePorts(1, log, ([port = 0]) => start(port));
}
