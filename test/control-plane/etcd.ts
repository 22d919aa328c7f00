import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Daemon, logPath, startDaemon } from './daemon.ts';
import { buildEtcdArgs } from './flags.ts';
import { findFreePorts } from './ports.ts';
import { waitUntilReady } from './ready.ts';

const PORT_ATTEMPTS = 3;
export const READY_TIMEOUT_MS = 90_000;
/** More revisions than any test creates after its backup. */
const BUMP = 1000;

/** A single-member etcd that can restore an earlier copy of its data. */
export class Etcd {
  readonly url: string;
  readonly #path: string;
  readonly #dir: string;
  readonly #peerPort: number;
  #daemon: Daemon;

  private constructor(path: string, dir: string, url: string, peerPort: number, daemon: Daemon) {
    this.#path = path;
    this.#dir = dir;
    this.url = url;
    this.#peerPort = peerPort;
    this.#daemon = daemon;
  }

  static start(path: string, dir: string): Promise<Etcd> {
    return withFreePorts(2, logPath(dir, 'etcd'), async ([client = 0, peer = 0]) => {
      const url = `http://127.0.0.1:${String(client)}`;
      return new Etcd(path, dir, url, peer, await launch(path, dir, url, peer));
    });
  }

  get pid(): number {
    return this.#daemon.pid;
  }

  stop(signal?: NodeJS.Signals): Promise<void> {
    return this.#daemon.stop(signal);
  }

  /** Copies the data in the state that a crash at this moment would leave. */
  async backUp(): Promise<void> {
    process.kill(this.pid, 'SIGSTOP');
    try {
      await rm(this.#backup, { recursive: true, force: true });
      await cp(this.#data, this.#backup, { recursive: true });
    } finally {
      process.kill(this.pid, 'SIGCONT');
    }
  }

  /**
   * Restores the last copy. The API server must be stopped.
   * @param bumpRevision continues with far higher revisions and compacts all others, as
   *   `etcdutl snapshot restore --bump-revision --mark-compacted` does
   */
  async restore(bumpRevision: boolean): Promise<void> {
    await this.#daemon.stop('SIGKILL');
    await rm(this.#data, { recursive: true });
    await cp(this.#backup, this.#data, { recursive: true });
    this.#daemon = await launch(this.#path, this.#dir, this.url, this.#peerPort);
    if (!bumpRevision) return;
    const [key, value] = [btoa('bump'), btoa('')];
    // Each transaction creates one revision.
    for (let count = 0; count < BUMP; count += 100)
      await Promise.all(Array.from({ length: 100 }, () => this.#call('kv/put', { key, value })));
    const { header } = (await this.#call('kv/put', { key, value })) as { header: { revision: string } };
    await this.#call('kv/compaction', { revision: header.revision });
  }

  async #call(method: string, body: object): Promise<unknown> {
    const response = await fetch(`${this.url}/v3/${method}`, { method: 'POST', body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`etcd: ${method}: ${await response.text()}`);
    return await response.json();
  }

  get #data(): string {
    return join(this.#dir, 'etcd');
  }

  get #backup(): string {
    return join(this.#dir, 'etcd-backup');
  }
}

async function launch(path: string, dir: string, url: string, peerPort: number): Promise<Daemon> {
  const daemon = await startDaemon('etcd', path, buildEtcdArgs(join(dir, 'etcd'), url, peerPort), dir);
  await waitUntilReady(daemon, 'etcd', {
    // The etcd from conda-forge has no /readyz.
    url: `${url}/health`,
    timeoutMs: READY_TIMEOUT_MS,
    log: logPath(dir, 'etcd'),
  });
  return daemon;
}

/** Calls `start` with free ports, and retries with other ports if another process takes one first. */
export async function withFreePorts<T>(
  count: number,
  log: string,
  start: (ports: number[]) => Promise<T>,
): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await start(await findFreePorts(count));
    } catch (error) {
      const taken = error instanceof Error && error.message.includes('address already in use');
      if (!taken || attempt === PORT_ATTEMPTS) throw error;
      await rm(log, { force: true });
    }
  }
}
