import { Worker } from 'node:worker_threads';
import { JudgeThread } from '../../../src/webhook/judge-thread.ts';
import { FakeClock } from '../../support/fake-clock.ts';

/** The code that a thread runs for a task. `answer` stands for the code of the program. */
const DOES = {
  answer: 'parentPort.postMessage("judged")',
  hang: 'for (;;);',
  crash: 'throw new Error("a bug")',
  exit: 'process.exit(0)',
  'fill the memory': 'for (const all = [];;) all.push(new Array(1e5).fill(all.length))',
};

const clock = new FakeClock();
let judge: JudgeThread;
afterEach(() => judge.close());

/** Starts a judge whose threads behave like this, in the order in which they start. */
function startJudge(...does: (keyof typeof DOES | 'not start')[]): JudgeThread {
  judge = new JudgeThread({
    clock,
    startThread: () => {
      const next = does.shift() ?? 'answer';
      if (next === 'not start') throw new Error('EAGAIN');
      const code = `const { parentPort } = require('node:worker_threads');
        parentPort.on('message', () => { ${DOES[next]} });`;
      return new Worker(code, { eval: true, resourceLimits: { maxOldGenerationSizeMb: 16 } });
    },
  });
  return judge;
}

const BODY = Buffer.from('{}');

test.each(['crash', 'exit', 'fill the memory'] as const)(
  'a thread that would %s is replaced, and only its own request is refused',
  async (does) => {
    startJudge(does);
    const refused = judge.read(BODY);
    const next = judge.read(BODY);
    await expect(refused).rejects.toThrow('webhook: the check of the object failed. Shorten the object.');
    expect(await next).toBe('judged');
  },
);

test('a thread that cannot start is tried again with the next request', async () => {
  startJudge('not start', 'crash', 'not start');
  await expect(judge.read(BODY)).rejects.toThrow('EAGAIN');
  const requests = [judge.read(BODY), judge.read(BODY), judge.read(BODY)];
  const [crashed, refused, judged] = await Promise.allSettled(requests);
  expect(crashed).toMatchObject({
    status: 'rejected',
    reason: { message: expect.stringContaining('failed') as string },
  });
  expect(refused).toMatchObject({ status: 'rejected', reason: { message: 'EAGAIN' } });
  expect(judged).toEqual({ status: 'fulfilled', value: 'judged' });
});

test('a thread that takes too long is replaced, and only its own request is refused', async () => {
  startJudge('hang');
  const refused = judge.read(BODY);
  const next = judge.read(BODY);
  const message = 'webhook: the check of the object took longer than 5 seconds. Shorten the object.';
  await Promise.all([expect(refused).rejects.toThrow(message), clock.advance(5_000)]);
  expect(await next).toBe('judged');
});

test('when sixteen requests wait, a new request is refused, but not a request already read', async () => {
  startJudge('hang');
  const waiting = Array.from({ length: 17 }, () => judge.read(BODY));
  await expect(judge.read(BODY)).rejects.toThrow('too many objects wait for their check. Try again.');
  const read = judge.admitPolicy(BODY, { clusters: [] });
  await Promise.all([expect(waiting[0]).rejects.toThrow('took longer'), clock.advance(5_000)]);
  expect(await Promise.all([read, ...waiting.slice(1)])).toEqual(Array(17).fill('judged'));
});
