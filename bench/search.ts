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

/** The most CPU time that a search of a Loki export should take, as a multiple of `PARSE_LOOP`. */
const MAX_LOKI_RATIO = 2.2;
/** Parses each record of a Loki export and its event, and does nothing else. */
const PARSE_LOOP = `const fs = require('fs'), file = fs.openSync(process.argv[1]), buffer = Buffer.allocUnsafe(1 << 18);
for (let at = 0, size; (size = fs.readSync(file, buffer, 0, buffer.length, at)) > 0;) {
  const last = buffer.lastIndexOf(10, size - 1) + 1;
  for (let start = 0, end; start < last; start = end + 1)
    JSON.parse(JSON.parse(buffer.toString('utf8', start, (end = buffer.indexOf(10, start)))).line);
  at += last;
}`;

/** Searches a log of 1 GB with `filter`, with `grep` and `jq`, and with `jq` alone, and then a Loki export. Yields one line for each command. */
export function* benchSearch(): Generator<string> {
  const folder = mkdtempSync(join(tmpdir(), 'audit-policy-bench-'));
  const log = join(folder, 'audit.log');
  try {
    const lines = [...generateAuditLog(120, false)];
    const morning = `${lines.join('\n')}\n`;
    for (let day = 1; day <= DAYS; day++)
      appendFileSync(log, morning.replaceAll('2026-11-24T', `2026-11-0${day}T`));
    yield `Searching ${(statSync(log).size / 1e6).toFixed(0)} MB, as the median CPU time of ${RUNS} runs:\n`;
    yield measure('grep -F secrets | jq', ['sh', '-c', `grep -F secrets "$0" | ${JQ}`, log]);
    const filter = [process.execPath, '--import', PRINT_PEAK, PROGRAM, 'filter', log, '-o', 'table'];
    for (const selector of SELECTORS)
      yield measure(`filter ${selector}`, [...filter, ...selector.split(' ')]);
    yield measure('jq', ['sh', '-c', `${JQ} "$0"`, log]);
    yield* benchLokiExport(join(folder, 'loki.jsonl'), lines);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function* benchLokiExport(log: string, lines: readonly string[]): Generator<string> {
  for (const [day, cluster] of ['team-a/prod', 'team-b/prod'].entries()) {
    const labels = { k8s_cluster_name: cluster, k8s_node_name: 'cp-0', service_name: 'audit' };
    const records = lines.map(
      (line) => `${JSON.stringify({ labels, line, timestamp: '2026-11-24T10:00:00Z' })}\n`,
    );
    appendFileSync(log, records.join('').replaceAll('2026-11-24T', `2026-11-0${day + 1}T`));
  }
  yield `Searching a Loki export of two clusters, with ${(statSync(log).size / 1e6).toFixed(0)} MB:\n`;
  const filter = [process.execPath, PROGRAM, 'filter', log, '-o', 'table', '--user', 'alice*'];
  const search = measureOrThrow('filter', filter).cpuSeconds;
  const parse = measureOrThrow('the parse loop', [process.execPath, '-e', PARSE_LOOP, log]).cpuSeconds;
  yield (
    `  filter --user alice* takes ${search.toFixed(1)} s, and a bare parse loop ${parse.toFixed(1)} s. ` +
    `The ratio is ${(search / parse).toFixed(2)}, and should be at most ${MAX_LOKI_RATIO}.\n`
  );
}

function measureOrThrow(name: string, command: readonly string[]): { cpuSeconds: number; stderr: string } {
  const run = measureCommand(command, RUNS);
  if (run === undefined) throw new Error(`${name} failed. Is it installed?`);
  return run;
}

function measure(name: string, command: readonly string[]): string {
  const run = measureOrThrow(name, command);
  const peakKiB = Number(run.stderr.split('\n').at(-1));
  return `  ${name.padEnd(30)} ${run.cpuSeconds.toFixed(1).padStart(5)} s${peakKiB > 0 ? `  ${Math.round(peakKiB / 1024)} MiB` : ''}\n`;
}
