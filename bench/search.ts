import { appendFileSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { measureCommand } from './measure/command.ts';
import { generateAuditLog } from './simulate/cluster/audit-log.ts';
import { PROGRAM } from './simulate/jq.ts';
import { PRINT_PEAK } from './simulate/memory.ts';

const DAYS = 9;
const RUNS = 3;
/** Prints the same columns as `filter --resource secrets -o table`. */
const JQ = `jq -r 'select(.objectRef.resource == "secrets") | [.requestReceivedTimestamp, .user.username, .sourceIPs[-1],
  .responseStatus.code, .verb, .objectRef.namespace, .objectRef.name] | @tsv'`;
const SELECTORS = [
  '--resource secrets',
  '--user alice*',
  '--name no-such-name',
  '--people',
  '--since 2026-11-09',
  '--verb get',
];

/** Searches a log of 1 GB with `filter`, with `grep` and `jq`, and with `jq` alone. Yields one line for each command. */
export function* benchSearch(): Generator<string> {
  const folder = mkdtempSync(join(tmpdir(), 'audit-policy-bench-'));
  const log = join(folder, 'audit.log');
  try {
    const morning = `${[...generateAuditLog(120, false)].join('\n')}\n`;
    for (let day = 1; day <= DAYS; day++)
      appendFileSync(log, morning.replaceAll('2026-11-24T', `2026-11-0${day}T`));
    yield `Searching ${(statSync(log).size / 1e6).toFixed(0)} MB, as the median CPU time of ${RUNS} runs:\n`;
    yield measure('grep -F secrets | jq', ['sh', '-c', `grep -F secrets "$0" | ${JQ}`, log]);
    const filter = [process.execPath, '--import', PRINT_PEAK, PROGRAM, 'filter', log, '-o', 'table'];
    for (const selector of SELECTORS)
      yield measure(`filter ${selector}`, [...filter, ...selector.split(' ')]);
    yield measure('jq', ['sh', '-c', `${JQ} "$0"`, log]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function measure(name: string, command: readonly string[]): string {
  const run = measureCommand(command, RUNS);
  if (run === undefined) throw new Error(`${name} failed. Is it installed?`);
  const peakKiB = Number(run.stderr.split('\n').at(-1));
  return `  ${name.padEnd(30)} ${run.cpuSeconds.toFixed(1).padStart(5)} s${peakKiB > 0 ? `  ${Math.round(peakKiB / 1024)} MiB` : ''}\n`;
}
