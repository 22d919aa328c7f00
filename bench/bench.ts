import { benchAdmission } from './admission.ts';
import { benchCopies } from './copies.ts';
import { measureEdit } from './edit/run.ts';
import { benchDiff } from './diff.ts';
import { benchEnrol } from './enrol.ts';
import { benchFiles } from './files.ts';
import { benchMinimum } from './minimum.ts';
import { buildOperator } from './operator.ts';
import { parseOptions } from './options.ts';
import { benchStart } from './phases/start.ts';
import { createProgress } from './progress.ts';
import { formatEditResults, formatReport, formatStartTimes } from './report.ts';
import type { EditResult } from './result.ts';
import { measureDelivery, runBench } from './run.ts';
import { SeriesFile } from './series.ts';
import { benchSearch } from './search.ts';
import { benchShip } from './ship.ts';
import { compareWithJq, PROGRAM } from './simulate/jq.ts';
import { reportMemory } from './simulate/memory.ts';
import { benchSimulate, formatSimulateResults } from './simulate/run.ts';

/** Runs `npm run bench`. See README.md beside this file. */
const { bench, only, json, sizes, targets } = parseOptions(process.argv.slice(2));
const file = json === undefined ? undefined : new SeriesFile(json);
const stop = new AbortController();
const isOver = (): boolean => stop.signal.aborted;
// A second signal terminates the process immediately. The control plane's watchdog then cleans up.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    process.stderr.write(`\n${signal}: stopping\n`);
    stop.abort(new Error(`stopped by ${signal}`));
  });
}
if (only === 'simulate') {
  process.stdout.write(formatSimulateResults(await benchSimulate()));
  await buildOperator();
  process.stdout.write(compareWithJq());
  process.stdout.write(await reportMemory(PROGRAM));
}
if (only === 'search') {
  await buildOperator();
  for (const line of benchSearch()) process.stdout.write(line);
}
if (only === 'minimum') process.stdout.write(await benchMinimum());
if (only === 'admission') process.stdout.write(await benchAdmission());
if (only === 'enrol') {
  await buildOperator();
  process.stdout.write(await benchEnrol());
}
if (only === 'diff') {
  await buildOperator();
  process.stdout.write(await benchDiff());
}
if (only === 'ship') {
  await buildOperator();
  for await (const line of benchShip()) process.stdout.write(line);
}
if (only === 'copies' || only === 'files') {
  await buildOperator();
  for await (const line of only === 'copies' ? benchCopies() : benchFiles()) process.stdout.write(line);
}
if (only === 'start') {
  await buildOperator();
  const progress = createProgress(process.stderr);
  const { ratios, times } = await benchStart(bench.startRuns, stop.signal, progress);
  process.stdout.write(formatStartTimes(times) + ratios);
}
const edits: EditResult[] = [];
for (const clusters of sizes) {
  if (isOver()) break;
  try {
    const options = { ...bench, clusters };
    if (only !== 'edit') {
      const result = await runBench(measureDelivery, options, stop.signal, createProgress(process.stderr));
      process.stdout.write(formatReport(result));
      await file?.put(result);
    }
    for (const target of only === 'delivery' ? [] : targets) {
      const result = await runBench(
        (run) => measureEdit(run, target),
        options,
        stop.signal,
        createProgress(process.stderr),
      );
      edits.push(result);
      process.stdout.write(formatEditResults(edits));
      await file?.put(result);
    }
  } catch (error) {
    const told = error instanceof Error && !isOver() ? error.stack : undefined;
    process.stderr.write(
      `bench of ${clusters} clusters failed: ${told ?? String(stop.signal.reason ?? error)}\n`,
    );
    process.exitCode = 1;
  }
}
