import { LogAggregator } from '../../../../src/framework/observability/log-aggregator.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

function setup() {
  const clock = new FakeClock();
  const reported: string[] = [];
  const aggregator = new LogAggregator(clock, 60_000, (what, count) =>
    reported.push(`${what} ${String(count)}`),
  );
  return { clock, told: reported, tally: aggregator };
}

test('the aggregator logs the first message immediately, and combines repeats within the interval', async () => {
  const { clock, told: reported, tally: aggregator } = setup();
  for (let time = 0; time < 5; time += 1) aggregator.add('a');
  aggregator.add('b');
  expect(reported).toEqual(['a 1', 'b 1']);
  await clock.advance(60_000);
  expect(reported).toEqual(['a 1', 'b 1', 'a 4']);
});

test('after an interval without repeats, the next message is logged immediately', async () => {
  const { clock, told: reported, tally: aggregator } = setup();
  aggregator.add('a');
  await clock.advance(60_000);
  aggregator.add('a');
  expect(reported).toEqual(['a 1', 'a 1']);
});

test('flush logs the pending repeats and cancels the timer', async () => {
  const { clock, told: reported, tally: aggregator } = setup();
  aggregator.add('a');
  aggregator.add('a');
  aggregator.flush();
  await clock.advance(120_000);
  expect(reported).toEqual(['a 1', 'a 1']);
});
