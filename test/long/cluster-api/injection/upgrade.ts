import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { REPO_ROOT } from '../../../control-plane/paths.ts';
import { LAST_RELEASE } from '../../../fixtures/released/last-release.ts';
import { unpackReleasedProgram } from '../../../support/operator-process.ts';
import { readSectionCommands } from '../../../support/reader.ts';
import { QUIET_MS } from '../until.ts';
import type { Platform } from '../without-flux/platform.ts';
import { WATCH } from '../without-flux/steps.ts';
import {
  assertOwnersChangeNothing,
  INJECTION,
  listMachineNames,
  readConfigs,
  waitForControlPlanes,
} from './owners.ts';
import { startInjectedFleet } from './rollout.ts';

/** The last release's chart and operator inject a policy. Neither the upgrade nor any owner's next write may replace a Machine. */
export async function testInjectedUpgrade(p: Platform): Promise<void> {
  const { tree, version } = LAST_RELEASE;
  using cleanup = new DisposableStack();
  p.node.releases.set(
    version,
    cleanup.adopt(unpackReleasedProgram(), (program) => program.remove()),
  );
  await p.run(`git -C ${REPO_ROOT} archive --prefix=released/ ${tree} charts | tar -x`);
  await startInjectedFleet(p, INJECTION, './released/charts/audit-policy-operator');
  const readState = async () => [await listMachineNames(p), await readConfigs(p)];
  const [before, released] = [await readState(), p.node.operator];

  p.files.copyFromProject('charts', 'charts');
  for (const command of readSectionCommands('docs/upgrade.md', 'Upgrade the operator')) await p.show(command);
  assert.notEqual(p.node.operator, released);
  await sleep(QUIET_MS);
  await assertOwnersChangeNothing(p);
  await sleep(QUIET_MS);
  await waitForControlPlanes(p);
  assert.deepEqual(await readState(), before);
  await p.show(WATCH);
}
