import { Worker } from 'node:worker_threads';
import { ValidatorThread } from '../../../../src/operator/webhook/validator-thread.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

/** The code that a worker runs for a task. `answer` stands in for the real validator. */
const BEHAVIOURS = {
  answer: 'parentPort.postMessage("validated")',
  hang: 'for (;;);',
  crash: 'throw new Error("a bug")',
  exit: 'process.exit(0)',
  'fill the memory': 'for (const all = [];;) all.push(new Array(1e5).fill(all.length))',
};

const clock = new FakeClock();
let validator: ValidatorThread;
afterEach(() => validator.close());

/** Starts a validator whose successive workers have the given behaviours. */
function startValidator(...behaviours: (keyof typeof BEHAVIOURS | 'not start')[]): ValidatorThread {
  validator = new ValidatorThread({
    clock,
    startThread: () => {
      const next = behaviours.shift() ?? 'answer';
      if (next === 'not start') throw new Error('EAGAIN');
      const code = `const { parentPort } = require('node:worker_threads');
        parentPort.on('message', () => { ${BEHAVIOURS[next]} });`;
      return new Worker(code, { eval: true, resourceLimits: { maxOldGenerationSizeMb: 16 } });
    },
  });
  return validator;
}

const BODY = Buffer.from('{}');

test.each(['crash', 'exit', 'fill the memory'] as const)(
  'a worker that fails (%s) is replaced, and only the current request is rejected',
  async (behaviour) => {
    startValidator(behaviour);
    const rejected = validator.read(BODY);
    const next = validator.read(BODY);
    await expect(rejected).rejects.toThrow(
      'webhook: the check of the object failed. Try again, or shorten the object.',
    );
    expect(await next).toBe('validated');
  },
);

test('a worker that fails to start is retried on the next request', async () => {
  startValidator('not start', 'crash', 'not start');
  await expect(validator.read(BODY)).rejects.toThrow('EAGAIN');
  const requests = [validator.read(BODY), validator.read(BODY), validator.read(BODY)];
  const [crashed, rejected, validated] = await Promise.allSettled(requests);
  expect(crashed).toMatchObject({
    status: 'rejected',
    reason: { message: expect.stringContaining('failed') as string },
  });
  expect(rejected).toMatchObject({ status: 'rejected', reason: { message: 'EAGAIN' } });
  expect(validated).toEqual({ status: 'fulfilled', value: 'validated' });
});

test('a worker that exceeds its deadline is replaced, and only the current request fails', async () => {
  startValidator('hang');
  const rejected = validator.read(BODY);
  const next = validator.read(BODY);
  const message =
    'webhook: the check of the object took longer than 5 seconds. Try again, or shorten the object.';
  await Promise.all([expect(rejected).rejects.toThrow(message), clock.advance(5_000)]);
  expect(await next).toBe('validated');
});

test('when the queue is full, new requests are rejected, but requests that were already parsed are still accepted', async () => {
  startValidator('hang');
  const waiting = Array.from({ length: 17 }, () => validator.read(BODY));
  await expect(validator.read(BODY)).rejects.toThrow(
    'too many objects are waiting to be checked. Try again.',
  );
  const read = validator.admitPolicy(BODY, {});
  await Promise.all([expect(waiting[0]).rejects.toThrow('took longer'), clock.advance(5_000)]);
  expect(await Promise.all([read, ...waiting.slice(1)])).toEqual(Array(17).fill('validated'));
});
