import { runJest } from './child.ts';

/** Runs the upgrade tests with every release, and the tests in test/long/releases, which each need one particular release. */
const files = ['integration/upgrade/', 'integration/charts/render.test', 'long/releases/'];
process.exitCode = await runJest([...files, '--selectProjects', 'integration', 'releases'], {
  AUDIT_POLICY_TEST_FULL: '1',
});
