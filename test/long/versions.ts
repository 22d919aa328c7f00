import { dirname } from 'node:path';
import { ensureBinaries } from '../control-plane/build.ts';
import { DEFAULT_VERSION } from '../control-plane/paths.ts';
import { RELEASES } from '../control-plane/releases.ts';
import { runNode } from './child.ts';

/**
 * Runs the whole delivery against the API servers of the Kubernetes versions that the other tests do not use. The oldest version that
 * docs/install.md allows for a management cluster is combined with the oldest Helm and Flux.
 * `node test/long/versions.ts [VERSION...]`; exit status 1 when a test of any of them fails.
 */
const USUAL_MINOR = DEFAULT_VERSION.replace(/^v|\d+$/g, '');
const OLDEST = '1.30.14';
const VERSIONS = [OLDEST, ...RELEASES.filter((release) => !release.startsWith(USUAL_MINOR))];
const TESTS = ['delivery/delivery', 'rollouts/edit-during-rollout', 'delivery/repair', 'cli/yaml-apply'];
const HELM_TESTS = ['charts/install', 'rollouts/flux-end-to-end', 'cli/flux-dependency'];
/** Flux 2.7 waits for no custom resource, so it never gives up on a control plane. */
const WITHOUT_HELM_WAIT = '--testNamePattern=^(?!if Flux gives up during a rollout)';
/** Injection needs Kubernetes 1.36. If a newer version injected other bytes, upgrading to it would restart every injected cluster. */
const INJECTION_TESTS = ['charts/injection'];

const readMinor = (version: string): number => Number(version.split('.')[1]);

async function run(version: string): Promise<boolean> {
  const isOldest = readMinor(version) === readMinor(OLDEST);
  const env = {
    // Some tests start their own API server.
    KUBEBUILDER_ASSETS: dirname((await ensureBinaries({ version })).kubeApiserver),
    AUDIT_POLICY_TEST_OLDEST: isOldest ? '1' : '',
  };
  console.log(`-- kube-apiserver ${version}${isOldest ? ', with the oldest Helm and Flux' : ''}`);
  const jest = ['node_modules/jest/bin/jest.js'];
  if (isOldest) jest.push(WITHOUT_HELM_WAIT);
  const tests = [
    ...TESTS,
    ...(isOldest ? HELM_TESTS : []),
    ...(readMinor(version) >= 36 ? INJECTION_TESTS : []),
  ];
  const paths = tests.map((name) => `test/integration/${name}.test.ts`);
  return (
    (await runNode(
      [...jest, '--selectProjects', 'integration', '--ci', '--runTestsByPath', ...paths],
      env,
    )) === 0
  );
}

const versions = process.argv.length > 2 ? process.argv.slice(2) : VERSIONS;
const failed: string[] = [];
for (const version of versions) if (!(await run(version))) failed.push(version);
console.log(
  `${versions.length - failed.length} versions passed, ${failed.length} failed ${failed.join(' ')}`,
);
process.exitCode = failed.length > 0 ? 1 : 0;
