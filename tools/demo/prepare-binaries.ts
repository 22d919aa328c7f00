import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findNoise } from './noise.ts';
import type { Terminal } from './terminal.ts';

/** If the binaries take longer than this, the demo plays the scene that needs no cluster meanwhile. */
const PATIENCE_MS = 2_000;
const OTHER_WAY =
  'Without Go, install micromamba, or set KUBEBUILDER_ASSETS to a folder that holds kube-apiserver and etcd. Behind a proxy, set HTTPS_PROXY.';

/** A message from binaries.ts. */
export type Report = { line: string } | { error: string };

/**
 * Resolves when kube-apiserver and etcd are in the cache. While they are built or downloaded, plays the scene that needs
 * no cluster.
 * @returns whether that scene has been played
 * @throws Error when the binaries are not available; the scene has been played then, too
 */
export async function prepareBinaries(terminal: Terminal, signal: AbortSignal): Promise<boolean> {
  const child = fork(join(import.meta.dirname, 'binaries.ts'), { detached: true });
  let progress = 'preparing kube-apiserver and etcd';
  let failure = 'kube-apiserver and etcd could not be prepared';
  const failedDownloads: string[] = [];
  child.on('message', (message: Report) => {
    if ('error' in message) failure = [...failedDownloads, message.error, OTHER_WAY].join('\n');
    else if (message.line.includes(' failed: ')) failedDownloads.push(message.line);
    else progress = message.line;
  });
  const end = once(child, 'exit', { signal });
  const isSlow = Promise.all([once(child, 'message', { signal }), sleep(PATIENCE_MS, undefined, { signal })]);
  try {
    await Promise.race([end, isSlow]);
    if (child.exitCode === 0) return false;
    await terminal.showProgress(
      () => progress,
      async () => {
        await terminal.paragraph(
          'The first run downloads or builds kube-apiserver and etcd. One scene needs neither.',
        );
        await findNoise(terminal, signal);
        await terminal.paragraph('The demo continues as soon as kube-apiserver and etcd are ready.');
        await end;
        if (child.exitCode !== 0) throw new Error(failure);
      },
      { isLong: true },
    );
    return true;
  } finally {
    // The child exits when the connection closes, and removes incomplete files.
    if (child.connected) child.disconnect();
    if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  }
}
