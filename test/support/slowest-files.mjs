import { relative } from 'node:path';

const COUNT = 20;

/** A Jest reporter that prints the slowest test files. The times are elapsed times, and several files run at the same time. */
export default class SlowestFiles {
  onRunComplete(_contexts, { testResults }) {
    if (testResults.length <= COUNT) return;
    const rows = testResults
      .map(({ perfStats, testFilePath }) => ({ seconds: perfStats.runtime / 1000, testFilePath }))
      .sort((a, b) => b.seconds - a.seconds)
      .slice(0, COUNT)
      .map(
        ({ seconds, testFilePath }) => `${seconds.toFixed(1).padStart(7)} s  ${relative('.', testFilePath)}`,
      );
    process.stderr.write(`\nThe ${COUNT} slowest files:\n${rows.join('\n')}\n`);
  }
}
