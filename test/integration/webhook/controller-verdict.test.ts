import { systemClock } from '../../../src/framework/runtime/clock.ts';
import { admitRevision, BackgroundJudge } from '../../../src/operator/webhook/verdicts.ts';
import { eventually } from '../../support/eventually.ts';
import { auditPolicies } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { EVERYTHING } from '../../support/webhook-minimum.ts';
import { readOffer } from '../../unit/operator/webhook/enforcement.ts';

const LEAK = [{ level: 'RequestResponse', resources: [{ resources: ['secrets'] }] }, EVERYTHING];

let s: Scenario;
/** Every check waits for this promise. */
let thread = Promise.resolve();

function createOptions() {
  const verdicts = new BackgroundJudge({
    admit: (revision) => thread.then(() => admitRevision(revision)),
    clock: systemClock,
    profiles: ['baseline'],
  });
  // Without polls, only an event can wake a cluster.
  return { verdicts, settings: { judge: verdicts.judge, pollIntervalMs: 3_600_000 } };
}

const annotate = (ids: string | null | undefined) =>
  s.api.mergePatch(auditPolicies(s.namespace, 'p'), {
    metadata: { annotations: { 'auditpolicy.dev/accepted-gaps': ids } },
  });

beforeEach(async () => {
  s = await Scenario.start('verdict', createOptions());
  await s.fleet.createPolicy('p', [EVERYTHING]);
  await s.deliver('a', 'p');
});

afterEach(() => s.stop());

test('a leak that no webhook has seen waits for the printed annotation, and then stays through a restart and a revert', async () => {
  const safe = String(await s.hash('a'));
  await s.fleet.editPolicy('p', LEAK);
  const message = await s.waitFor('a', 'False', 'PolicyDenied');
  expect(await s.hash('a')).toBe(safe);
  await annotate(readOffer(message));
  await s.waitForContent('a', 'secrets');
  await s.waitUntilSettled('a');
  const leaking = String(await s.hash('a'));

  await annotate(null);
  await s.restartOperator(createOptions());
  await s.fleet.editPolicy('p', [EVERYTHING]);
  await s.waitForHash('a', safe);
  await s.fleet.editPolicy('p', LEAK);
  await s.waitForHash('a', leaking);
});

test('a slow verdict delays only the clusters that need it', async () => {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  thread = promise;
  const names = Array.from({ length: 9 }, (_, index) => `more-than-workers-${index}`);
  await s.fleet.createPolicy('slow', [{ ...EVERYTHING, users: ['a'] }, EVERYTHING]);
  for (const name of names) {
    await s.fleet.createRelease(name);
    await s.fleet.createDeployment(name, { auditPolicy: 'slow' });
  }
  await s.deliver('b', 'p');
  const readHashes = () => Promise.all(names.map((name) => s.hash(name)));
  expect((await readHashes()).filter(Boolean)).toEqual([]);
  resolve(undefined);
  await eventually(async () => expect((await readHashes()).some(Boolean)).toBe(true));
});
