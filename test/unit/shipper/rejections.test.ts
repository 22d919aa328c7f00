import { assertShortened, buildEvent } from '../../collectors/large-events.ts';
import { ACCEPTED, INVALID, Rig } from './rig.ts';

const build = (name: string, count: number, fields = {}) =>
  Array.from({ length: count }, (_, index) => buildEvent(`${name}-${index}`, fields));
const write = (rig: Rig, lines: string[]) => rig.write(`${lines.join('\n')}\n`);
const BODY = { requestObject: { data: 'a'.repeat(70_000) } };

test('a store that calls everything invalid gets every event unchanged once it works', async () => {
  using rig = new Rig();
  const lines = build('event', 20, BODY);
  write(rig, lines);
  rig.answer = () => INVALID;
  await rig.ship(100);
  rig.answer = () => ACCEPTED;
  await rig.ship();
  expect(rig.stored.toSorted()).toEqual(lines.toSorted());
  expect(rig.state.counts).toEqual({ shortened: 0, setAside: 0, givenUp: 0, gaps: 0 });
});

test('a batch that is too large is halved', async () => {
  using rig = new Rig();
  const lines = build('event', 100);
  write(rig, lines);
  rig.answer = (events) => (events.length > 7 ? INVALID : ACCEPTED);
  await rig.ship();
  expect(rig.stored).toEqual(lines);
});

test('an event that the store finds too large is shortened', async () => {
  using rig = new Rig();
  const lines = [...build('before', 3), buildEvent('large', BODY), ...build('after', 3)];
  write(rig, lines);
  rig.answer = (events) => (events.some(({ length }) => length > 64_000) ? INVALID : ACCEPTED);
  await rig.ship(1);
  expect(rig.stored).toHaveLength(7);
  assertShortened(
    lines[3]!,
    rig.stored.find((line) => !lines.includes(line))!,
  );
  expect(rig.state.counts).toEqual({ shortened: 1, setAside: 0, givenUp: 0, gaps: 0 });
});

test('events that the store never accepts delay no later event by more than one rejection, and are set aside whole', async () => {
  using rig = new Rig();
  const rejected = build('rejected', 30, BODY);
  rig.answer = (events) => (events.some((line) => line.includes('rejected-')) ? INVALID : ACCEPTED);
  write(rig, rejected);
  await rig.ship(40);
  expect(rig.readSetAside()).toEqual([]);
  for (const line of build('later', 3)) {
    write(rig, [line]);
    await rig.ship(1);
    expect(rig.stored).toContain(line);
    await rig.ship(40);
  }
  expect(rig.readSetAside().toSorted()).toEqual(rejected.toSorted());
  rig.kill();
  expect(rig.state.counts.setAside).toBe(30);
  expect(rig.state.unsent.bytes).toBe(0);
});

test('a store that accepts one batch between two outages gets at most one event set aside', async () => {
  using rig = new Rig();
  rig.answer = () => INVALID;
  write(rig, build('event', 5));
  await rig.ship(20);
  rig.answer = () => {
    rig.answer = () => INVALID;
    return ACCEPTED;
  };
  write(rig, build('later', 1));
  await rig.ship(20);
  expect(rig.readSetAside().length).toBeLessThanOrEqual(1);
});

test('a partial success is set aside, and never repeated', async () => {
  using rig = new Rig();
  const lines = build('event', 5);
  write(rig, lines);
  rig.answer = () => {
    rig.answer = () => ACCEPTED;
    return { result: 'partial', reason: '1 rejected' };
  };
  await rig.ship();
  expect([rig.stored, rig.readSetAside(), rig.state.counts.setAside]).toEqual([[], lines, 5]);
});
