import { sharedApi } from '../../support/api.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { auditPolicies } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import {
  annotate,
  expectNoRollout,
  install,
  METADATA,
  REQUEST,
  rollOut,
} from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { POLL_MS, runRelease } from '../../support/under-release.ts';

/** Release 0.6.0 stored no trials, and took writes back. */

let s: Scenario;
beforeEach(async () => {
  const api = await sharedApi();
  s = Scenario.adopt(api, await createNamespace(api, 'unfinished'), {
    settings: { pollIntervalMs: POLL_MS },
  });
  await s.operator.stop();
  await runRelease(s, '0.6.0', async () => {
    for (const [wave, name] of ['staging', 'prod'].entries()) {
      await s.fleet.createPolicy(name);
      await install(s, name, { policy: name, wave });
    }
  });
  for (const name of ['staging', 'prod']) await s.fleet.editPolicy(name, REQUEST_RULES);
});
afterEach(() => s.stop());

test('an upgrade during a soak time changes no HelmRelease, and a revert in staging then keeps production waiting', async () => {
  const annotations = { 'auditpolicy.dev/soak': '1d' };
  await s.api.mergePatch(auditPolicies(s.namespace, 'staging'), { metadata: { annotations } });
  await runRelease(s, '0.6.0', () => rollOut(s, 'staging', REQUEST));
  await s.restartOperator();
  await expectNoRollout(s);

  await s.fleet.editPolicy('staging', METADATA_RULES);
  await rollOut(s, 'staging', METADATA);
  await s.restartOperator();
  await expectNoRollout(s);
  await s.waitFor('prod', 'False', 'TestAbandoned', METADATA);
});

test('an upgrade after a take-back changes no HelmRelease, and the cluster gets the edit once Flux works', async () => {
  // On a slow machine, 0.6.0 would reach its next deadline, and make production the canary.
  await annotate(s, 'prod', 'paused', 'true');
  await runRelease(
    s,
    '0.6.0',
    async () => {
      await s.waitForHash('staging', REQUEST);
      await s.waitForHash('staging', METADATA);
      await s.waitFor('staging', 'False', 'HelmReleasePending');
    },
    ['--roll-deadline=5s'],
  );
  await annotate(s, 'prod', 'paused', null);
  await s.restartOperator();
  await expectNoRollout(s);

  await s.flux.settle(s.namespace, 'staging');
  for (const name of ['staging', 'prod']) await rollOut(s, name, REQUEST);
});
