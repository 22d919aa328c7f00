import { LEASE_MS, LeaseWorld, RENEW_MS, RETRY_MS, type Replica } from '../../../support/lease-world.ts';

let world: LeaseWorld;
let a: Replica;
let b: Replica;

beforeEach(() => {
  world = new LeaseWorld();
  a = world.addReplica('a');
  b = world.addReplica('b');
});

/** Starts both replicas, so that `a` is the leader and `b` has observed its lease. */
async function startBoth(): Promise<void> {
  a.start();
  await world.advance(0);
  b.start();
  await world.advance(RETRY_MS);
  expect(world.leaders()).toEqual(['a']);
}

describe('the lease', () => {
  test('the first replica creates the lease, becomes leader and keeps renewing it', async () => {
    await startBoth();
    const first = world.lease!;
    expect(first).toMatchObject({ holder: 'a', durationMs: LEASE_MS, transitions: 0 });
    await world.advance(60_000);
    expect(world.lease).toMatchObject({ holder: 'a', acquiredAt: first.acquiredAt, transitions: 0 });
    expect(world.lease!.renewedAt).toBeGreaterThanOrEqual(first.acquiredAt + 60_000);
    expect([a.history, b.history]).toEqual([['won'], []]);
  });

  test('another replica takes over an expired lease, and the transition is counted', async () => {
    await startBoth();
    const silentSince = world.now;
    a.frozenUntil = Number.POSITIVE_INFINITY;
    await world.advance(LEASE_MS - RETRY_MS);
    expect(b.history).toEqual([]);
    await world.advance(RETRY_MS);
    expect(world.leaders()).toEqual(['b']);
    expect(world.lease).toMatchObject({ holder: 'b', transitions: 1 });
    expect(world.lease!.acquiredAt - Date.UTC(2026, 0, 1)).toBeLessThanOrEqual(silentSince + LEASE_MS);
  });

  test('the leader releases the lease on shutdown, and the standby takes over immediately', async () => {
    await startBoth();
    a.stop();
    await world.advance(0);
    await a.done;
    expect(a.history).toEqual(['won', 'ended']);
    expect(world.leaders()).toEqual(['b']);
    expect(world.lease).toMatchObject({ holder: 'b', transitions: 1 });
    expect(b.errors).toEqual([]);
  });

  test('the leader holds the lease during shutdown until its work has finished', async () => {
    const work = Promise.withResolvers<undefined>();
    a.onLead = async () => {
      await work.promise;
    };
    await startBoth();
    a.stop();
    await world.advance(2 * LEASE_MS);
    expect(world.leaders()).toEqual(['a']);
    work.resolve(undefined);
    await world.advance(0);
    expect(world.leaders()).toEqual(['b']);
  });

  test('the lease has no holder after the only replica stops', async () => {
    a.start();
    await world.advance(RETRY_MS);
    a.stop();
    await world.advance(0);
    expect(world.lease).toMatchObject({ holder: '', transitions: 0 });
  });

  test('stopping a standby does not modify the lease', async () => {
    await startBoth();
    const before = world.lease;
    b.stop();
    await world.advance(0);
    expect(world.lease).toEqual(before);
  });
});

describe('clocks', () => {
  async function startInOrder(first: Replica, second: Replica): Promise<void> {
    first.start();
    await world.advance(0);
    second.start();
    await world.advance(RETRY_MS);
  }

  test.each([
    ['an hour ahead', 3_600_000],
    ['an hour behind', -3_600_000],
  ])(
    "the lease is taken over only after the holder stops renewing it, even if the holder's wall clock is %s",
    async (_, wallClockOffMs) => {
      a = world.addReplica('c', { wallClockOffMs });
      await startInOrder(a, b);
      await world.advance(10 * LEASE_MS);
      expect(b.history).toEqual([]);
      a.frozenUntil = Number.POSITIVE_INFINITY;
      await world.advance(LEASE_MS + RETRY_MS);
      expect(world.leaders()).toEqual(['b']);
    },
  );

  test('a leader that is frozen for longer than the lease duration is no longer the leader when it resumes', async () => {
    await startBoth();
    a.frozenUntil = world.now + 2 * LEASE_MS;
    await world.advance(LEASE_MS + RETRY_MS);
    expect(world.leaders()).toEqual(['b']);
    // The replica's timers have not fired yet, so it has not reported the loss. It must still not hold the lease.
    await world.advance(a.frozenUntil - world.now - 1);
    expect(a.history).toEqual(['won']);
    expect(a.elector.isHeld()).toBe(false);
    await world.advance(1);
    expect(a.history).toEqual(['won', 'lost: lease: not renewed in time']);
    await world.advance(LEASE_MS);
    expect(world.leaders()).toEqual(['b']);
  });

  test('a leader that resumes from a freeze before another replica takes over steps down and is re-elected', async () => {
    await startBoth();
    a.frozenUntil = world.now + RENEW_MS + 1000;
    await world.advance(RENEW_MS + 1000);
    await world.advance(RETRY_MS);
    expect(a.history).toEqual(['won', 'lost: lease: not renewed in time', 'won']);
    expect(world.leaders()).toEqual(['a']);
    expect(world.lease).toMatchObject({ holder: 'a', transitions: 0 });
  });
});

describe('faults', () => {
  test('a leader that cannot reach the API server steps down before another replica can take over', async () => {
    await startBoth();
    world.network = { delayMs: () => undefined };
    await world.advance(RENEW_MS - RETRY_MS - 1);
    expect(world.leaders()).toEqual(['a']);
    await world.advance(RETRY_MS + 1);
    expect(world.leaders()).toEqual([]);
    expect(a.history).toEqual(['won', 'lost: lease: not renewed in time']);
  });

  test('exactly one replica is the leader after the API server recovers', async () => {
    await startBoth();
    world.network = { delayMs: () => undefined };
    await world.advance(10 * LEASE_MS);
    world.network = { delayMs: () => 5 };
    await world.advance(LEASE_MS, () => expect(world.leaders().length).toBeLessThan(2));
    expect(world.leaders()).toHaveLength(1);
  });

  test('the leader keeps its leadership if a user annotates the lease', async () => {
    await startBoth();
    world.edit({});
    await world.advance(LEASE_MS);
    expect(a.history).toEqual(['won']);
    expect(world.leaders()).toEqual(['a']);
  });

  test('exactly one replica is the leader after a user deletes the lease', async () => {
    await startBoth();
    world.edit(undefined);
    await world.advance(2 * LEASE_MS, () => expect(world.leaders().length).toBeLessThan(2));
    expect(world.leaders()).toHaveLength(1);
    expect(world.lease).toMatchObject({ holder: world.leaders()[0] });
  });

  test('the leader steps down at its next renewal if a user changes the holder', async () => {
    a.start();
    await world.advance(RETRY_MS);
    world.edit({ holder: 'somebody' });
    await world.advance(RETRY_MS);
    expect(a.history).toEqual(['won', 'lost: lease: taken by another process']);
    expect(world.leaders()).toEqual([]);
  });

  test('if a lease does not specify a duration, the replica uses its own configured duration', async () => {
    world.storeLease({ holder: 'x', durationMs: 0, acquiredAt: 0, renewedAt: 0, transitions: 4 });
    a.start();
    await world.advance(LEASE_MS - 1);
    expect(world.leaders()).toEqual([]);
    await world.advance(1);
    expect(world.leaders()).toEqual(['a']);
    expect(world.lease).toMatchObject({ holder: 'a', durationMs: LEASE_MS, transitions: 5 });
  });

  test('the leader releases the lease if its workload throws an error', async () => {
    a.onLead = () => Promise.reject(new Error('a bug'));
    a.start();
    const ended = a.done.catch(String);
    await world.advance(0);
    expect(await ended).toBe('Error: a bug');
    expect(world.lease).toMatchObject({ holder: '' });
  });
});
