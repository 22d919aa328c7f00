import { spawnSync } from 'node:child_process';

interface CommandRun {
  cpuSeconds: number;
  stderr: string;
}

/** Returns the run with the median CPU time, or undefined if the command fails. */
export function measureCommand(
  command: readonly string[],
  count: number,
  input?: Buffer,
): CommandRun | undefined {
  const runs: CommandRun[] = [];
  while (runs.length < count) {
    // Node.js does not report the CPU time of a child process.
    const script = '"$@" > /dev/null || exit; times';
    const { status, stderr, stdout } = spawnSync('sh', ['-c', script, 'sh', ...command], {
      input,
      encoding: 'utf8',
    });
    if (status !== 0) return undefined;
    const times = [...(stdout.trim().split('\n').at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)];
    runs.push({
      cpuSeconds: times.reduce((sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest), 0),
      stderr,
    });
  }
  return runs.sort((a, b) => a.cpuSeconds - b.cpuSeconds)[Math.floor(count / 2)];
}
