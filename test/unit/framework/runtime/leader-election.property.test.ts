import * as fc from 'fast-check';
import { LEASE_MS, LeaseWorld, RETRY_MS } from '../../../support/lease-world.ts';
import { createRandom } from '../../../support/random.ts';

/** A fault that is injected into one of the replicas. */
interface Disruption {
  readonly afterMs: number;
  readonly replica: number;
  readonly what: 'freeze' | 'stop' | 'edit';
  readonly forMs: number;
}

const disruption: fc.Arbitrary<Disruption> = fc.record({
  afterMs: fc.integer({ min: 1, max: 8_000 }),
  replica: fc.nat(2),
  what: fc.oneof(
    { weight: 6, arbitrary: fc.constant('freeze' as const) },
    { weight: 1, arbitrary: fc.constantFrom('stop' as const, 'edit' as const) },
  ),
  forMs: fc.integer({ min: 1, max: 40_000 }),
});

const scenario = fc.record({
  seed: fc.integer(),
  // The simulated clocks drift more than real clocks do.
  rates: fc.tuple(...([0, 1, 2] as const).map(() => fc.double({ min: 0.9, max: 1.1, noNaN: true }))),
  lossPercent: fc.constantFrom(0, 2, 20),
  longestDelayMs: fc.constantFrom(10, 1_000, 12_000),
  mishaps: fc.array(disruption, { maxLength: 12 }),
});

const RUNS = 80;

test('despite delays, lost messages and frozen processes, a leader is eventually elected and there are never two', async () => {
  let changes = 0;
  await fc.assert(
    fc.property(scenario, async ({ seed, rates, lossPercent, longestDelayMs, mishaps }) => {
      const random = createRandom(seed);
      const world = new LeaseWorld();
      world.network = {
        delayMs: () => (random() * 100 < lossPercent ? undefined : Math.floor(random() * longestDelayMs)),
      };
      const replicas = rates.map((rate, index) => world.addReplica(String(index), { rate, random }));
      const check = (): void => expect(world.leaders().length).toBeLessThan(2);
      const stopped = new Set<number>();
      for (const replica of replicas) replica.start();
      await world.advance(RETRY_MS, check);
      for (const { afterMs, replica, what, forMs } of mishaps) {
        const leading = Number(world.leaders()[0] ?? replica);
        if (what === 'freeze') replicas[leading]!.frozenUntil = world.now + forMs;
        else if (what === 'edit') world.edit({});
        else if (stopped.size < 2) {
          replicas[replica]!.stop();
          stopped.add(replica);
        }
        await world.advance(afterMs, check);
      }
      world.network = { delayMs: () => 1 };
      for (const replica of replicas) replica.frozenUntil = 0;
      // In-flight requests may still arrive late, and a deposed leader may have to wait for its own lease to expire.
      await world.advance(2 * 12_000 + 3 * LEASE_MS, check);
      expect(world.leaders()).toHaveLength(1);
      changes += replicas.reduce(
        (sum, { history }) => sum + history.filter((line) => line === 'won').length,
        0,
      );
    }),
    { numRuns: RUNS },
  );
  // Make sure that the runs include real handovers, not just one election each.
  expect(changes).toBeGreaterThan(RUNS);
}, 60_000);
