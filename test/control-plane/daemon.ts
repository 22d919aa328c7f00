import { type ChildProcess, spawn } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { openSync, closeSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';

/**
 * Kills the processes listed in $DIR/*.pid once stdin closes, and removes the folder $2 if it is set. Stdin closes no matter how the parent
 * dies, whereas the parent's own handlers would not run after SIGKILL or a crash.
 */
const WATCHDOG = `
cat >/dev/null
for f in "$1"/*.pid; do [ -f "$f" ] && kill -9 "$(cat "$f")" 2>/dev/null; done
[ -n "$2" ] && { sleep 0.2; rm -rf "$2"; }
`;

/**
 * Starts the watchdog of a control plane whose pid files are in `dir`.
 * @param remove folder to remove when this process dies, or undefined to keep it
 */
export function startWatchdog(dir: string, remove: string | undefined): ChildProcess {
  const child = spawn('/bin/sh', ['-c', WATCHDOG, 'control-plane-watchdog', dir, remove ?? ''], {
    cwd: '/',
    detached: true, // Keeps the terminal's Ctrl-C from reaching the watchdog.
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  child.unref();
  if (child.stdin instanceof Socket) child.stdin.unref();
  return child;
}

/** Kills a child, and its process group if it is detached, when this process dies in any way. */
export function endWithThisProcess(child: ChildProcess): void {
  if (child.pid === undefined) return;
  const script = 'read -r _; kill -9 "-$1" || kill -9 "$1"';
  const watchdog = spawn('/bin/sh', ['-c', script, 'child-watchdog', String(child.pid)], {
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  watchdog.unref();
  if (watchdog.stdin instanceof Socket) watchdog.stdin.unref();
  child.once('exit', () => watchdog.kill('SIGKILL'));
}

export interface Daemon {
  readonly pid: number;
  isRunning(): boolean;
  /** Sends the signal, then SIGKILL after `graceMs`. Resolves when the process has exited. */
  stop(signal?: NodeJS.Signals, graceMs?: number): Promise<void>;
}

/**
 * Starts a process that logs to a file, writes its PID for the watchdog, and does not keep this process alive.
 * @param env the complete environment; defaults to that of this process
 */
export async function startDaemon(
  name: string,
  path: string,
  args: string[],
  dir: string,
  env = process.env,
): Promise<Daemon> {
  const log = openSync(logPath(dir, name), 'a');
  const child = spawn(path, args, { cwd: dir, detached: true, env, stdio: ['ignore', log, log] });
  closeSync(log);
  const ended = new Promise<void>((resolve) => {
    child.once('exit', () => {
      resolve();
    });
    child.once('error', () => {
      resolve();
    });
  });
  const { pid } = child;
  if (pid === undefined) throw new Error(`cannot start ${path}`);
  const pidFile = join(dir, `${name}.pid`);
  await writeFile(pidFile, String(pid));
  void ended.then(() => rm(pidFile, { force: true }).catch(() => undefined));
  child.unref();
  return {
    pid,
    isRunning: () => child.exitCode === null && child.signalCode === null,
    async stop(signal = 'SIGTERM', graceMs = 10_000) {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.ref();
      child.kill(signal);
      const timer = setTimeout(() => child.kill('SIGKILL'), graceMs);
      await ended;
      clearTimeout(timer);
      await rm(pidFile, { force: true });
    },
  };
}

/** Returns the path of a daemon's log file, which captures both stdout and stderr. */
export function logPath(dir: string, name: string): string {
  return join(dir, `${name}.log`);
}
