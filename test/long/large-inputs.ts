import { runJest } from './child.ts';

/** Runs the tests in test/long/large-inputs one file at a time, because they measure time and memory. */
process.exitCode = await runJest(['--selectProjects', 'large-inputs']);
