import { ControlPlanes } from '../../support/control-planes.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { Scenario } from '../../support/scenario.ts';

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('hold');
  await s.fleet.createPolicy('metadata', METADATA_RULES);
  await s.fleet.createPolicy('request', REQUEST_RULES);
});
afterAll(() => s.stop());

describe('a change during a rollout', () => {
  test('a change waits for an unfinished rollout, but only until the deadline', async () => {
    await s.restartOperator({ settings: { rollDeadlineMs: 2_000, pollIntervalMs: 300 } });
    await s.deliver('stuck', 'metadata');
    await s.pauseFlux();
    await s.fleet.setReference('stuck', 'request');
    await s.waitForHash('stuck', '61d03756');
    const planes = new ControlPlanes(s.api, s.namespace);
    await planes.create('stuck', 'OtherControlPlane');
    await planes.setRolledOut('stuck', 'OtherControlPlane', false);
    await s.fleet.setReference('stuck', 'metadata');
    await s.waitFor('stuck', 'False', 'RollInProgress');
    await s.waitForHash('stuck', 'da099788');
    await planes.setRolledOut('stuck', 'OtherControlPlane', true);
    s.resumeFlux();
    await s.waitFor('stuck', 'True', 'Succeeded', 'da099788');
    await s.restartOperator({ settings: {} });
  });
});
