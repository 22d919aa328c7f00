import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ensureBinaries } from '../../test/control-plane/build.ts';
import { cacheRoot } from '../../test/control-plane/paths.ts';
import type { Report } from './prepare-binaries.ts';

/**
 * Puts kube-apiserver and etcd into the cache, and reports progress to the demo that started this process.
 *
 * This process leads its own process group, and exits when the demo does, for whatever reason. It then stops compilers and downloads, and
 * removes the files that Go and test/control-plane/cache.ts leave behind when interrupted.
 */

const temporary = mkdtempSync(join(tmpdir(), 'audit-policy-build-'));
process.env.TMPDIR = temporary;
process.on('disconnect', () => process.exit());
process.on('exit', () => {
  // After SIGINT, micromamba would keep writing for seconds. The listener lets this process survive its own signal.
  process.on('SIGTERM', () => undefined);
  process.kill(0, 'SIGTERM');
  remove(temporary);
  removeHalfFilled(join(cacheRoot(), 'bin'));
});

/** Removes the folders that this process was filling. Their lock files contain its PID. */
function removeHalfFilled(cwd: string): void {
  for (const lock of globSync('*.lock', { cwd })) {
    if (readFileSync(join(cwd, lock), 'utf8').trim() !== String(process.pid)) continue;
    for (const folder of globSync(`.${basename(lock, '.lock')}-*`, { cwd })) remove(join(cwd, folder));
    remove(join(cwd, lock));
  }
}

function remove(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: 5 });
}

function report(message: Report): void {
  process.send?.(message);
}

try {
  await ensureBinaries({ allowConda: true, log: (line) => report({ line }) });
} catch (error) {
  report({ error: error instanceof Error ? error.message : String(error) });
  process.exitCode = 1;
}
process.disconnect?.();
