import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { prepareManagementCluster } from '../cluster-api/management-cluster.ts';
import { isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import { Fleet } from './rke2/fleet.ts';
import { skipUnlessProviderCanRun, startManagement } from './rke2/management.ts';
import { SCENARIOS } from './rke2/scenarios.ts';

/**
 * Rolls policies out with the real RKE2 provider: `node test/long/rke2.ts`.
 * The exit status is 1 when a scenario fails, and 77 when this machine cannot run the test.
 */

if (!isIsolated()) {
  skipUnlessProviderCanRun();
  await Promise.all([ensureBundle(), prepareManagementCluster()]);
  rerunIsolated();
}

const dir = mkdtempSync(join(tmpdir(), 'audit-policy-rke2-'));
console.log(`The logs are in ${dir}, and stay there after a failure.`);
{
  await using cleanup = new AsyncDisposableStack();
  const management = await startManagement(dir, cleanup);
  await Promise.all(
    Object.entries(SCENARIOS).map(async ([name, scenario]) => {
      const fleet = new Fleet(management, name, cleanup);
      try {
        await fleet.run(scenario);
        fleet.log('passed');
      } catch (error) {
        console.error(`${name} failed:`, error);
        process.exitCode = 1;
      }
    }),
  );
}
if (process.exitCode === undefined) rmSync(dir, { recursive: true });
