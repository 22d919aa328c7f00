import { runJest } from './child.ts';

/** Runs the tests of test/long/large-inputs, one file after the other: some measure time, some memory. */
process.exitCode = await runJest(['--selectProjects', 'large-inputs']);
