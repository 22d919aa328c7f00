import { runNode } from './child.ts';

/**
 * Runs test/integration/cli/simulate-real-log.test.ts with all of its policies: `node test/long/audit-logs.ts`. The exit status is 1 when a
 * simulation differs from the log of the API server.
 */
const jest = ['node_modules/jest/bin/jest.js'];
const test = 'test/integration/cli/simulate-real-log.test.ts';
const status = await runNode([...jest, '--selectProjects', 'integration', '--ci', test], {
  AUDIT_POLICY_TEST_RECORDINGS: 'all',
});
process.exitCode = status === 0 ? 0 : 1;
