import { runJest } from './child.ts';

/** Runs the unit tests with the full size of each sweep. See test/support/sample-size.ts. */
process.exitCode = await runJest(['--selectProjects', 'unit'], { AUDIT_POLICY_TEST_FULL: '1' });
