import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, open, readdir, rename, rm, stat, utimes } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasCode } from './error-code.ts';
import { cacheRoot } from './paths.ts';

const HEARTBEAT_MS = 2_000;
const STALE_MS = 20_000;
const POLL_MS = 300;
const ABANDONED_MS = 60 * 60_000;

/**
 * Fills a folder of the project's cache with `fillOnce`, and returns its path. Inside a test, rejects if the folder is missing: tests have
 * timeouts, so test/prepare.ts fills the cache beforehand.
 */
export async function fillCache(
  name: string,
  fill: (dir: string) => Promise<void>,
  onWait?: () => void,
): Promise<string> {
  const target = join(cacheRoot(), name);
  if (process.env.JEST_WORKER_ID !== undefined && !existsSync(target))
    throw new Error(`${target} is missing, and a test may not make it. Make it ready in test/prepare.ts.`);
  return await fillOnce(target, fill, onWait);
}

/**
 * Returns the folder `target` after `fill` has populated it exactly once on this machine.
 *
 * `fill` gets an empty folder next to the target. When it resolves, the folder is renamed to the target, so that no process sees a
 * half-filled target. Other processes that need the same target wait. If `fill` fails, rejects with its error and leaves no files behind.
 */
export async function fillOnce(
  target: string,
  fill: (dir: string) => Promise<void>,
  onWait: () => void = () => undefined,
): Promise<string> {
  if (existsSync(target)) return target;
  await mkdir(dirname(target), { recursive: true });
  const release = await lock(`${target}.lock`, () => existsSync(target), onWait);
  try {
    if (existsSync(target)) return target;
    const prefix = `.${basename(target)}-`;
    await removeAbandoned(dirname(target), prefix);
    const dir = await mkdtemp(join(dirname(target), prefix));
    try {
      await fill(dir);
      await rename(dir, target);
    } catch (error) {
      await rm(dir, { recursive: true, force: true });
      if (!existsSync(target)) throw error;
    }
    return target;
  } finally {
    await release();
  }
}

/**
 * Acquires a lock file, or returns early when `done` returns true. The owner touches the file regularly, so a stale file belongs to a dead
 * process and is removed. Two waiting processes may both remove a stale lock and continue. That costs a second build but causes no error,
 * because the rename is atomic.
 */
async function lock(path: string, done: () => boolean, onWait: () => void): Promise<() => Promise<void>> {
  let hasNotified = false;
  while (!done()) {
    try {
      const file = await open(path, 'wx');
      await file.writeFile(`${String(process.pid)}\n`);
      await file.close();
      const timer = setInterval(() => {
        const now = new Date();
        utimes(path, now, now).catch(() => undefined);
      }, HEARTBEAT_MS);
      timer.unref();
      return async () => {
        clearInterval(timer);
        await rm(path, { force: true });
      };
    } catch (error) {
      if (!hasCode(error, 'EEXIST')) throw error;
    }
    if (await isOlderThan(path, STALE_MS)) {
      const aside = `${path}.${randomUUID()}`;
      await rename(path, aside).catch(() => undefined);
      await rm(aside, { force: true });
      continue;
    }
    if (!hasNotified) onWait();
    hasNotified = true;
    await sleep(POLL_MS);
  }
  return () => Promise.resolve();
}

/** Removes the temporary folders that killed processes left behind. */
async function removeAbandoned(parent: string, prefix: string): Promise<void> {
  for (const name of await readdir(parent)) {
    if (name.startsWith(prefix) && (await isOlderThan(join(parent, name), ABANDONED_MS))) {
      await rm(join(parent, name), { recursive: true, force: true });
    }
  }
}

async function isOlderThan(path: string, ms: number): Promise<boolean> {
  try {
    return Date.now() - (await stat(path)).mtimeMs > ms;
  } catch {
    return false;
  }
}
