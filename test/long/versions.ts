import { startControlPlane } from '../control-plane/start.ts';
import { DEFAULT_VERSION } from '../control-plane/paths.ts';
import { RELEASES } from '../control-plane/releases.ts';
import { runNode } from './child.ts';

/**
 * Runs the whole delivery against the API servers of the Kubernetes versions that the other tests do not use.
 * `node test/long/versions.ts [VERSION...]`; exit status 1 when a test of any of them fails.
 */
const USUAL_MINOR = DEFAULT_VERSION.replace(/^v|\d+$/g, '');
const VERSIONS = RELEASES.filter((release) => !release.startsWith(USUAL_MINOR));
const TESTS = ['delivery/delivery', 'rollouts/edit-during-rollout', 'delivery/repair'].map(
  (name) => `test/integration/${name}.test.ts`,
);
/** Injection needs Kubernetes 1.36. If a newer version injected other bytes, upgrading to it would restart every injected cluster. */
const INJECTION_TEST = 'test/integration/charts/injection.test.ts';

async function run(version: string): Promise<boolean> {
  const controlPlane = await startControlPlane({ version });
  try {
    console.log(`-- kube-apiserver ${controlPlane.version}`);
    const jest = ['--experimental-vm-modules', '--no-warnings', 'node_modules/jest/bin/jest.js'];
    const env = { AUDIT_POLICY_TEST_KUBECONFIG: controlPlane.kubeconfig, AUDIT_POLICY_TEST_VERSION: version };
    const tests = Number(version.split('.')[1]) >= 36 ? [...TESTS, INJECTION_TEST] : TESTS;
    return (
      (await runNode(
        [...jest, '--selectProjects', 'integration', '--ci', '--runTestsByPath', ...tests],
        env,
      )) === 0
    );
  } finally {
    await controlPlane.stop();
  }
}

const versions = process.argv.length > 2 ? process.argv.slice(2) : VERSIONS;
const failed: string[] = [];
for (const version of versions) if (!(await run(version))) failed.push(version);
console.log(
  `${versions.length - failed.length} versions passed, ${failed.length} failed ${failed.join(' ')}`,
);
process.exitCode = failed.length > 0 ? 1 : 0;
