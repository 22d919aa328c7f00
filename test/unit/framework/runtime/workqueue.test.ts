import * as fc from 'fast-check';

import { WorkQueue, type WorkQueueOptions } from '../../../../src/framework/runtime/workqueue.ts';
import { FakeClock, settle } from '../../../support/fake-clock.ts';

function setup(options: Partial<WorkQueueOptions> = {}): { clock: FakeClock; queue: WorkQueue } {
  const clock = new FakeClock();
  return { clock, queue: new WorkQueue({ clock, random: () => 0, ...options }) };
}

describe('WorkQueue', () => {
  test('the workqueue returns keys in FIFO order without duplicates', async () => {
    const { queue } = setup();
    for (const key of ['a', 'b', 'a', 'c']) queue.add(key);
    expect(queue.length).toBe(3);
    expect([await queue.get(), await queue.get(), await queue.get()]).toEqual(['a', 'b', 'c']);
    expect(queue.length).toBe(0);
  });

  test('the workqueue reports how long each key waited', async () => {
    const waited: number[] = [];
    const { clock, queue } = setup({ onWaited: (ms) => waited.push(ms) });
    queue.add('a');
    queue.addAfter('b', 50);
    await clock.advance(20);
    queue.add('a');
    await queue.get();
    await clock.advance(40);
    await queue.get();
    expect(waited).toEqual([20, 10]);
  });

  test('a key that is added during processing is requeued only after done() is called', async () => {
    const { queue } = setup();
    queue.add('a');
    expect(await queue.get()).toBe('a');
    queue.add('a');
    queue.add('a');
    expect(queue.length).toBe(0);
    const next = queue.get();
    await expect(isPending(next)).resolves.toBe(true);
    queue.done('a');
    expect(await next).toBe('a');
    queue.done('a');
    expect(queue.length).toBe(0);
  });

  test('if a key is scheduled several times, the earliest time wins', async () => {
    const { clock, queue } = setup();
    queue.addAfter('a', 1000);
    queue.addAfter('a', 200);
    queue.addAfter('a', 5000);
    expect(clock.timers).toBe(1);
    await clock.advance(199);
    expect(queue.length).toBe(0);
    await clock.advance(1);
    expect(queue.length).toBe(1);
    await clock.advance(10_000);
    expect(queue.length).toBe(1);
    expect(clock.timers).toBe(0);
  });

  test('the back-off doubles up to its maximum, and forget resets it', () => {
    const { queue } = setup();
    const delays = Array.from({ length: 18 }, () => queue.addRateLimited('a'));
    expect(delays.slice(0, 3)).toEqual([5, 10, 20]);
    expect(delays.slice(-3)).toEqual([163_840, 300_000, 300_000]);
    expect(queue.failures('a')).toBe(18);
    expect(queue.addRateLimited('b')).toBe(5);
    queue.forget('a');
    expect(queue.addRateLimited('a')).toBe(5);
  });

  test('jitter increases the back-off by up to ten percent', () => {
    const { queue } = setup({ random: () => 0.999 });
    expect(queue.addRateLimited('a')).toBeCloseTo(5.4995);
  });

  test("the server's retry delay is a lower bound for the back-off", () => {
    const { queue } = setup();
    expect(queue.addRateLimited('a', 3000)).toBe(3000);
  });

  test('processing a key early cancels its scheduled retry, and the next retry uses the new back-off', async () => {
    const { clock, queue } = setup();
    queue.addRateLimited('a', 3000);
    queue.add('a');
    expect(await queue.get()).toBe('a');
    await clock.advance(5000);
    expect(queue.addRateLimited('a', 3000)).toBe(3000);
    queue.done('a');
    expect([queue.length, clock.timers]).toEqual([0, 1]);
    await clock.advance(3000);
    expect(queue.length).toBe(1);
  });

  test('a delayed requeue still fires if the key was processed in the meantime', async () => {
    const { clock, queue } = setup();
    queue.addAfter('a', 4000);
    queue.addRateLimited('a', 3000);
    queue.add('a');
    expect(await queue.get()).toBe('a');
    queue.done('a');
    await clock.advance(4000);
    expect(await queue.get()).toBe('a');
  });

  test('the workqueue limits the overall retry rate across all keys', () => {
    const { queue } = setup();
    const delays = Array.from({ length: 502 }, (_, key) => queue.addRateLimited(String(key)));
    expect(delays.slice(498)).toEqual([5, 5, 20, 40]);
  });

  test('shutDown resolves pending and future get() calls, and new keys are ignored', async () => {
    const { clock, queue } = setup();
    queue.add('worked-on');
    expect(await queue.get()).toBe('worked-on');
    const waiting = queue.get();
    queue.addAfter('later', 10);
    queue.add('worked-on');
    queue.shutDown();
    expect(await waiting).toBeUndefined();
    queue.add('b');
    queue.done('worked-on');
    expect(await queue.get()).toBeUndefined();
    expect([queue.length, clock.timers]).toEqual([0, 0]);
  });
});

const keys = fc.constantFrom('a', 'b', 'c', 'd');
const commands = fc.array(
  fc.oneof(
    fc.record({ do: fc.constant('add' as const), key: keys }),
    fc.record({ do: fc.constant('addAfter' as const), key: keys, ms: fc.integer({ min: 1, max: 40 }) }),
    fc.record({ do: fc.constant('advance' as const), ms: fc.integer({ min: 1, max: 30 }) }),
    fc.record({ do: fc.constant('get' as const) }),
    fc.record({ do: fc.constant('done' as const), key: keys }),
  ),
  { maxLength: 60 },
);

/** A naive reference model that the real queue is compared against. */
class Model {
  now = 0;
  waiting: string[] = [];
  processing = new Set<string>();
  again = new Set<string>();
  delayed: { key: string; due: number; serial: number }[] = [];
  getters = 0;
  out: string[] = [];
  serial = 0;

  add(key: string): void {
    if (this.processing.has(key)) this.again.add(key);
    else if (!this.waiting.includes(key)) this.waiting.push(key);
    this.handOut();
  }

  addAfter(key: string, ms: number): void {
    const due = this.now + ms;
    const known = this.delayed.find((one) => one.key === key);
    if (known !== undefined && known.due <= due) return;
    this.delayed = this.delayed.filter((one) => one !== known);
    this.delayed.push({ key, due, serial: this.serial++ });
  }

  advance(ms: number): void {
    this.now += ms;
    const due = this.delayed.filter((one) => one.due <= this.now);
    this.delayed = this.delayed.filter((one) => one.due > this.now);
    for (const { key } of due.sort((x, y) => x.due - y.due || x.serial - y.serial)) this.add(key);
  }

  get(): void {
    this.getters += 1;
    this.handOut();
  }

  done(key: string): void {
    if (this.processing.delete(key) && this.again.delete(key)) this.add(key);
  }

  handOut(): void {
    while (this.getters > 0 && this.waiting.length > 0) {
      const first = this.waiting.shift()!;
      this.processing.add(first);
      this.out.push(first);
      this.getters -= 1;
    }
  }
}

test('the workqueue matches a simple reference model for any sequence of calls', async () => {
  await fc.assert(
    fc.property(commands, async (steps) => {
      const { clock, queue } = setup();
      const model = new Model();
      const out: (string | undefined)[] = [];
      for (const step of steps) {
        if (step.do === 'add') {
          queue.add(step.key);
          model.add(step.key);
        } else if (step.do === 'addAfter') {
          queue.addAfter(step.key, step.ms);
          model.addAfter(step.key, step.ms);
        } else if (step.do === 'advance') {
          await clock.advance(step.ms);
          model.advance(step.ms);
        } else if (step.do === 'get') {
          void queue.get().then((key) => out.push(key));
          model.get();
        } else {
          queue.done(step.key);
          model.done(step.key);
        }
        await Promise.resolve();
        await Promise.resolve();
        expect(out).toEqual(model.out);
        expect([queue.length, clock.timers]).toEqual([model.waiting.length, model.delayed.length]);
      }
    }),
    { numRuns: 300 },
  );
});

async function isPending(promise: Promise<unknown>): Promise<boolean> {
  let isSettled = false;
  void promise.then(() => (isSettled = true));
  await settle();
  return !isSettled;
}
