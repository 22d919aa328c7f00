import { LogAggregator } from '../../../../src/framework/observability/log-aggregator.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

function make() {
  const clock = new FakeClock();
  const told: string[] = [];
  const tally = new LogAggregator(clock, 60_000, (what, count) => told.push(`${what} ${String(count)}`));
  return { clock, told, tally };
}

test('the first message is logged at once, further messages of an interval together', async () => {
  const { clock, told, tally } = make();
  for (let time = 0; time < 5; time += 1) tally.add('a');
  tally.add('b');
  expect(told).toEqual(['a 1', 'b 1']);
  await clock.advance(60_000);
  expect(told).toEqual(['a 1', 'b 1', 'a 4']);
});

test('after a quiet interval the next message is logged at once', async () => {
  const { clock, told, tally } = make();
  tally.add('a');
  await clock.advance(60_000);
  tally.add('a');
  expect(told).toEqual(['a 1', 'a 1']);
});

test('a flush logs the waiting messages, and nothing follows', async () => {
  const { clock, told, tally } = make();
  tally.add('a');
  tally.add('a');
  tally.flush();
  await clock.advance(120_000);
  expect(told).toEqual(['a 1', 'a 1']);
});
