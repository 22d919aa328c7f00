import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';
import { measureCommand } from '../measure/command.ts';
import { percentile } from '../measure/percentile.ts';
import type { Progress } from '../progress.ts';

/** A command's run times from process start to exit, in milliseconds. */
export interface StartTimes {
  label: string;
  p50: number;
  p95: number;
  all: number[];
}

/** The command must exit with code 0. */
export interface StartCommand {
  label: string;
  /** The default is Node.js. */
  program?: string;
  args: readonly string[];
}

const PROGRAM = join(REPO_ROOT, 'bin', 'audit-policy-operator.mjs');
const SMALL_FILE = join(REPO_ROOT, 'examples', 'policies', 'k0rdent-full-example.yaml');

/** The interactive commands whose startup time matters. */
const COMMANDS = { '--help': ['--help'], 'lint of a small file': ['lint', '--fail-on', 'never', SMALL_FILE] };

const NODE_ALONE = { label: 'node alone', args: ['-e', '0'] };

/** Those commands under Node.js, preceded by bare Node.js as a baseline. */
export const START_COMMANDS: readonly StartCommand[] = [
  NODE_ALONE,
  ...Object.entries(COMMANDS).map(([label, args]) => ({ label, args: [PROGRAM, ...args] })),
];

/** Measures the executable that users install, and compares its CPU time with that of the same bundle under Node.js. */
export async function benchStart(
  runs: number,
  signal: AbortSignal,
  progress: Progress,
): Promise<{ times: StartTimes[]; ratios: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'audit-policy-start-'));
  try {
    const program = join(folder, 'audit-policy-operator');
    execFileSync(join(REPO_ROOT, 'tools/release/executable.sh'), [program], { stdio: 'ignore' });
    const commands = Object.entries(COMMANDS).map(([label, args]) => ({ label, program, args }));
    const times = await measureStart([NODE_ALONE, ...commands], runs, signal, progress);
    // A shell reports CPU time in steps of 10 ms, so each measurement starts the command many times.
    const measureCpu = (...command: string[]) =>
      measureCommand(['sh', '-ec', `for _ in $(seq ${runs}); do "$@"; done`, 'sh', ...command], 1)
        ?.cpuSeconds ?? NaN;
    const ratios = commands.map(({ args, label }) => {
      const ratio = measureCpu(program, ...args) / measureCpu(process.execPath, PROGRAM, ...args);
      return `${label}: the executable needs ${ratio.toFixed(2)} times the CPU time of the bundle under Node.js (target 1.3)\n`;
    });
    return { times, ratios: ratios.join('') };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Runs each command `runs` times, interleaved so that background load affects all of them equally. A warm-up round is discarded, because it
 * loads the files into memory.
 * @throws Error if a command exits with a non-zero code, or the signal's reason if aborted
 */
export async function measureStart(
  commands: readonly StartCommand[],
  runs: number,
  signal: AbortSignal,
  progress: Progress,
): Promise<StartTimes[]> {
  const times = commands.map((): number[] => []);
  progress.step(`starting ${commands.length} commands ${runs} times each`);
  for (let run = 0; run <= runs; run++) {
    for (const [index, command] of commands.entries()) {
      const milliseconds = await startOnce(command, signal);
      if (run > 0) times[index]!.push(milliseconds);
    }
    progress.count('rounds', run, runs);
  }
  return commands.map(({ label }, index) => {
    const all = times[index]!;
    return { label, p50: percentile(all, 50), p95: percentile(all, 95), all };
  });
}

async function startOnce(
  { label, program = process.execPath, args }: StartCommand,
  signal: AbortSignal,
): Promise<number> {
  signal.throwIfAborted();
  const begin = performance.now();
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  let err = '';
  child.stdout.resume();
  child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString()));
  const [code] = (await once(child, 'close')) as [number | null];
  const milliseconds = performance.now() - begin;
  if (code !== 0) throw new Error(`${label} has ended with ${String(code)}: ${err.slice(0, 1000)}`);
  return milliseconds;
}
