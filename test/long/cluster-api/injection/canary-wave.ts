import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { FATAL } from '../../../cluster-api/kubeadm.ts';
import { DISPOSABLE_LOG, policyManifest } from '../../../support/fleet.ts';
import { formatDocuments } from '../../machines/manifests.ts';
import { until } from '../until.ts';
import type { Platform } from '../without-flux/platform.ts';
import { waitForCondition, waitForRollout } from '../without-flux/steps.ts';
import { CLUSTERS, INJECTION, readConfigs } from './owners.ts';
import { applyPolicy, startInjectedFleet } from './rollout.ts';

const [STAGING, ...PRODUCTION] = CLUSTERS;
/** The platform's roll deadline is one minute, and so is the wait for the rest of a commit. */
const PAST_DEADLINES_MS = 70_000;
const buildRules = (user: string) => [{ level: 'Metadata', users: [user] }, { level: 'Metadata' }];

/** The canary wave keeps a bad edit from production while staging is paused, reverted or deleted. A good edit then goes in order. */
export async function testCanaryWave(p: Platform): Promise<void> {
  await startInjectedFleet(p, INJECTION);
  const [configs, boots] = [await readConfigs(p), p.listBoots().length];
  const expectStall = async (cause: RegExp) => {
    for (const name of PRODUCTION) await waitForCondition(p, name, 'ChangeQueued');
    await sleep(PAST_DEADLINES_MS);
    assert.match(await p.show('kubectl audit-policy status', 1), cause);
    assert.deepEqual(await readConfigs(p), configs);
  };

  await p.run(`kubectl annotate clusterdeployment ${STAGING} auditpolicy.dev/paused=true`);
  await applyPolicy(p, buildRules(FATAL));
  await expectStall(/Repair or resume .*change-now=/s);

  p.files.write(
    'copy.yaml',
    formatDocuments(policyManifest('copy', [{ level: 'Metadata' }], DISPOSABLE_LOG)),
  );
  await p.run('kubectl apply -f copy.yaml');
  await p.run(
    `kubectl patch clusterdeployment ${STAGING} --type merge -p 'spec: {auditPolicy: copy}\nmetadata: {annotations: {auditpolicy.dev/paused: null}}'`,
  );
  await expectStall(/Give the same rules to/);

  await p.run(`kubectl delete clusterdeployment ${STAGING}`);
  await expectStall(/No listed cluster is in wave -1/);

  await applyPolicy(p, buildRules('good'));
  await until(() => assert.equal(p.listBoots().length, boots + CLUSTERS.length));
  const hash = await waitForRollout(p);
  const [first, ...others] = p.listBoots().slice(boots);
  assert.deepEqual(
    [first, ...others.sort()],
    CLUSTERS.map((name) => `${name} ${hash}`),
  );
}
