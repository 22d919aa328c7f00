import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { configMapName } from '../../../../src/api/names.ts';
import { startGarbageCollector } from '../../../control-plane/garbage-collector.ts';
import { configMaps, secrets } from '../../../support/kinds.ts';
import { backdateCluster } from '../backdate.ts';
import { POLICY } from '../fleet.ts';
import { buildClosedWindow, SOAK_SECONDS, waitForSoleOwner, waitUntilGone } from '../rebuild.ts';
import { until } from '../until.ts';
import type { Platform } from '../without-flux/platform.ts';
import { waitForCondition } from '../without-flux/steps.ts';
import { CLUSTERS, INJECTION, LABEL_COMMAND, waitForControlPlanes } from './owners.ts';
import { applyPolicy, startInjectedFleet } from './rollout.ts';

const [STAGING, ...PRODUCTION] = CLUSTERS;

/** An injected staging cluster passes an edit while production's window is closed, and is rebuilt. Production needs no second soak time. */
export async function testInjectedRebuild(p: Platform): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const annotatePolicy = (annotations: string) =>
    p.run(`kubectl annotate --overwrite clusterauditpolicy ${POLICY} ${annotations}`);
  const annotateProduction = (annotation: string) =>
    p.run(`kubectl annotate clusterdeployment ${PRODUCTION.join(' ')} ${annotation}`);
  const deleteStaging = async () => {
    await p.run(`kubectl delete cluster ${STAGING} --timeout 10m`);
    await waitUntilGone(p.api, secrets('default', `${STAGING}-ca`));
  };
  await startInjectedFleet(p, INJECTION);
  cleanup.adopt(await startGarbageCollector(p.controlPlane), (collector) => collector.stop());
  for (const name of CLUSTERS) await backdateCluster(p.controlPlane.etcdUrl, 'default', name);
  await annotateProduction(`auditpolicy.dev/window=${buildClosedWindow()}`);
  await annotatePolicy(`auditpolicy.dev/canary-wave=-1 auditpolicy.dev/soak=${SOAK_SECONDS}s`);

  const boots = p.listBoots().length;
  await applyPolicy(p, [{ level: 'Metadata', users: ['edited'] }, { level: 'Metadata' }]);
  await until(() => assert.ok(p.listBoots().length > boots, 'staging has no new Machine'));
  await waitForControlPlanes(p);
  await waitForCondition(p, STAGING, 'Succeeded');
  await sleep(SOAK_SECONDS * 1000);

  await deleteStaging();
  // A second soak time would now outlast the test, however slow the host is.
  await annotatePolicy('auditpolicy.dev/soak=1d');
  await p.run(`kubectl apply -f ${STAGING}.yaml`);
  await p.run(LABEL_COMMAND);
  await waitForControlPlanes(p);
  await waitForCondition(p, STAGING, 'Succeeded');
  await waitForSoleOwner(p.api, 'default', STAGING);

  const others = p
    .listBoots()
    .slice(boots)
    .filter((boot) => !boot.startsWith(STAGING));
  assert.deepEqual(others, []);
  await annotateProduction('auditpolicy.dev/window-');
  for (const name of PRODUCTION) await waitForCondition(p, name, 'Succeeded');
  const [edited = ''] = p.listBoots().slice(boots);
  for (const name of PRODUCTION) assert.ok(p.listBoots().includes(edited.replace(STAGING, name)));

  await deleteStaging();
  await p.run(`kubectl delete clusterdeployment ${STAGING}`);
  await waitUntilGone(p.api, configMaps('default', configMapName(STAGING)));
}
