import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { hasCode } from './error-code.ts';
import { endWithThisProcess } from './daemon.ts';

const formatInstallHint = (version = '1.27'): string =>
  `Install Go ${version} or newer (https://go.dev/dl/) and put it on PATH.`;
const PROGRESS_MS = 30_000;

/** For programs whose speed no test needs: without inlining and debug data, Go compiles faster. The standard library keeps its default flags. */
export const QUICK_BUILD_FLAGS = [
  '-mod=readonly',
  '-gcflags=all=-l -dwarf=false',
  '-gcflags=std=',
  '-ldflags=-s -w',
];

/** Reports that Go is missing or too old. The message says what to install. */
export class GoMissingError extends Error {
  override name = 'GoMissingError';
}

export interface GoOptions {
  /** The working directory, which determines the go.mod that applies. */
  cwd?: string;
  /** Runs at the lowest priority, so that a build does not slow down other programs. */
  nice?: boolean;
  env?: Record<string, string>;
  /** Receives stderr as it is written. */
  onStderr?: (text: string) => void;
}

export interface GoBuild {
  /** The packages to build, as passed to `go build`. */
  packages: string[];
  /** Folder with the go.mod. */
  module: string;
  /** The output folder. */
  target: string;
  flags?: string[];
  log: (line: string) => void;
}

/** Compiles programs at the lowest priority, and logs progress periodically. Rejects with the same errors as `go`. */
export async function goBuild({ packages, module, target, flags = [], log }: GoBuild): Promise<void> {
  // With the default GOGC, the compiler spends much of its time collecting garbage.
  const options = { cwd: module, nice: true, env: { CGO_ENABLED: '0', GOGC: process.env.GOGC ?? '400' } };
  const mod = flags.filter((flag) => flag.startsWith('-mod'));
  const total = (await go(['list', '-deps', ...mod, ...packages], options)).trim().split('\n').length;
  let compiled = 0;
  const started = performance.now();
  const seconds = (): string => `${Math.round((performance.now() - started) / 1000)} s`;
  const timer = setInterval(() => {
    log(`${compiled} packages compiled after ${seconds()}, of ${total} at most`);
  }, PROGRESS_MS);
  try {
    await go(['build', '-v', '-trimpath', '-buildvcs=false', ...flags, '-o', `${target}/`, ...packages], {
      ...options,
      // With -v, Go prints each package on a line of its own.
      onStderr: (text) => (compiled += text.split('\n').length - 1),
    });
  } finally {
    clearInterval(timer);
  }
  log(`compiled in ${seconds()}`);
}

/** Runs `go ARGS` and returns its stdout. Rejects with the tail of its stderr, or with GoMissingError if Go is not installed. */
export async function go(args: string[], options: GoOptions = {}): Promise<string> {
  const { status, stdout, stderr } = await runGo(args, options);
  if (status === 'missing') throw new GoMissingError(`go is not on PATH. ${formatInstallHint()}`);
  if (status === 0) return stdout;
  // Skips the package names that -v prints between the errors.
  const lines = stderr.split('\n').filter((line) => /\s/.test(line));
  const said = lines.slice(-20).join('\n');
  if (/requires go >= |invalid go version|unknown directive: (toolchain|godebug)/.test(said)) {
    const required = /requires go >= (\d+\.\d+)/.exec(said)?.[1];
    throw new GoMissingError(`This Go is too old: ${said}\n${formatInstallHint(required)}`);
  }
  throw new Error(`go ${args.join(' ')} failed (${String(status)}):\n${said}${extractGoError(stdout)}`);
}

interface GoResult {
  status: number | string;
  stdout: string;
  stderr: string;
}

async function runGo(args: string[], options: GoOptions): Promise<GoResult> {
  const command = options.nice ? ['nice', '-n', '19', 'go', ...args] : ['go', ...args];
  const child = spawn(command[0] ?? 'go', command.slice(1), {
    cwd: options.cwd,
    // The user's workspace and flags must not affect the build.
    env: { ...process.env, GOWORK: 'off', GOFLAGS: '', ...options.env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  endWithThisProcess(child);
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => out.push(chunk));
  child.stderr.on('data', (chunk: Buffer) => {
    err.push(chunk);
    options.onStderr?.(chunk.toString());
  });
  try {
    await once(child, 'close');
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return { status: 'missing', stdout: '', stderr: '' };
    throw error;
  }
  const stderr = Buffer.concat(err).toString();
  // Unlike spawn, nice reports a missing command by its exit status.
  const missing = child.exitCode === 127 && options.nice === true;
  const status = missing ? 'missing' : (child.exitCode ?? child.signalCode ?? 'unknown');
  return { status, stdout: Buffer.concat(out).toString(), stderr };
}

/** Returns the error that `go mod download -json` writes to stdout. */
function extractGoError(stdout: string): string {
  const match = /"Error": "(.*)"/.exec(stdout);
  return match?.[1] === undefined ? '' : `\n${match[1]}`;
}
