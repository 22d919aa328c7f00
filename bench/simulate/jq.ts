import { join } from 'node:path';
import { measureCommand } from '../measure/command.ts';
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
    const seconds = measureCommand(command, RUNS, log)?.cpuSeconds;
    return `  ${name.padEnd(42)} ${seconds?.toFixed(2).padStart(5) ?? 'failed. Is it installed? On Debian: apt-get install jq'}\n`;
  });
  return `Who does what, in seconds of CPU for ${(log.length / 1e6).toFixed(0)} MB:\n${rows.join('')}`;
}
