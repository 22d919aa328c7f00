import { execFile } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { REPO_ROOT } from '../../control-plane/paths.ts';

/** A restart of kube-apiserver takes about 45 attempts. The limit only ends a test that is stuck. */
const MAX_ATTEMPTS = 300;
const MAX_OUTPUT_BYTES = 2 ** 28;
const COMMAND_TIMEOUT_MS = 20 * 60_000;

/** Runs a command as process 1 of new mount and PID namespaces. Its processes and mounts end with `unshare`, and with this test. */
export const UNSHARE = 'setpriv --pdeathsig KILL unshare --mount --pid --mount-proc --kill-child'.split(' ');

/** Aborts all commands and waits, so that the `finally` blocks can clean up. */
export const interruption = new AbortController();
setMaxListeners(0, interruption.signal);

/** Runs a program in the root of the repository, and returns its standard output. Rejects if the exit status is not 0. */
export async function execute([program = '', ...args]: readonly string[], input = ''): Promise<string> {
  interruption.signal.throwIfAborted();
  const running = promisify(execFile)(program, args, {
    cwd: REPO_ROOT,
    maxBuffer: MAX_OUTPUT_BYTES,
    timeout: COMMAND_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  // The option "signal" would send SIGTERM, which unshare ignores, and would not wait for the program to end.
  const kill = (): void => void running.child.kill('SIGKILL');
  interruption.signal.addEventListener('abort', kill);
  // A program may exit before it reads its input. Its exit status is the result.
  running.child.stdin?.on('error', () => undefined).end(input);
  try {
    return (await running).stdout;
  } finally {
    interruption.signal.removeEventListener('abort', kill);
  }
}

/** Calls `check` every second until it no longer throws, and returns its value. Rejects immediately after an interruption. */
export async function until<T>(check: () => Promise<T> | T, maxAttempts = MAX_ATTEMPTS): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await check();
    } catch (error) {
      if (attempt === maxAttempts) throw error;
    }
    await sleep(1000, undefined, { signal: interruption.signal });
  }
}
