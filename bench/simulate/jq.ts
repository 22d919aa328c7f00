import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { generateAuditLog } from './cluster/audit-log.ts';
import { joinLines } from './run.ts';

export const PROGRAM = join(import.meta.dirname, '../../bin/audit-policy-operator.mjs');
/** A jq program that counts events by user, verb and resource. Grouping them in jq itself would take twice as long. */
const GROUPS =
  "command -v jq && jq -r '[.user.username, .verb, .objectRef.resource] | @tsv' | LC_ALL=C sort | uniq -c";
const RUNS = 5;

/**
 * Compares the CPU time of `simulate` with that of `jq`, which only counts events by user, verb and resource. Both run
 * as whole commands.
 */
export function compareWithJq(): string {
  const log = joinLines([...generateAuditLog(120, false)]);
  const commands = {
    simulate: [process.execPath, PROGRAM, 'simulate', '-'],
    'jq, sort and uniq': ['sh', '-ec', GROUPS],
  };
  const rows = Object.entries(commands).map(([name, command]) => {
    const seconds = measureCpuSeconds(command, log);
    return `  ${name.padEnd(42)} ${seconds?.toFixed(2).padStart(5) ?? 'failed. Is it installed? On Debian: apt-get install jq'}\n`;
  });
  return `Who does what, in seconds of CPU for ${(log.length / 1e6).toFixed(0)} MB:\n${rows.join('')}`;
}

/** Returns the median of the runs; undefined if the command fails. */
function measureCpuSeconds(command: readonly string[], log: Buffer): number | undefined {
  const seconds: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    // Node.js does not report the CPU time of a child process.
    const script = '"$@" > /dev/null || exit; times';
    const { status, stdout } = spawnSync('sh', ['-c', script, 'sh', ...command], {
      input: log,
      encoding: 'utf8',
    });
    if (status !== 0) return undefined;
    const times = [...(stdout.trim().split('\n').at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)];
    seconds.push(times.reduce((sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest), 0));
  }
  return seconds.sort((a, b) => a - b)[Math.floor(RUNS / 2)];
}
