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

test('a store that keeps only a part of each batch for a while gets at most one batch set aside', async () => {
  using rig = new Rig();
  const lines = build('event', 60, BODY);
  write(rig, lines);
  rig.answer = ({ length }) => (length > 1 ? { result: 'partial', reason: '1 rejected' } : INVALID);
  await rig.ship(30);
  rig.answer = () => ACCEPTED;
  await rig.ship();
  expect(rig.readSetAside().length).toBeLessThan(13);
  expect([...rig.stored, ...rig.readSetAside()].toSorted()).toEqual(lines.toSorted());
});

describe('a busy store', () => {
  const BUSY = { result: 'busy', reason: '429' } as const;
  const limitBurst = (events: readonly string[]) => (events.join('').length > 200_000 ? BUSY : ACCEPTED);

  test('gets batches below its burst size, and rejects few of them', async () => {
    using rig = new Rig();
    const lines = build('event', 100, BODY);
    write(rig, lines);
    rig.answer = limitBurst;
    await rig.ship(16);
    expect(rig.stored).toEqual(lines);
  });

  test('gets an event above its burst size in a shortened form', async () => {
    using rig = new Rig();
    const large = buildEvent('large', { requestObject: { data: 'a'.repeat(220_000) } });
    write(rig, [large, ...build('after', 3)]);
    rig.answer = limitBurst;
    await rig.ship(20);
    expect([rig.stored.length, rig.state.counts.shortened]).toEqual([4, 1]);
  });

  test('gets the events that follow one that it never accepts, and that event stays in the queue', async () => {
    using rig = new Rig();
    rig.answer = (events) => (events.join().includes('poison') ? BUSY : ACCEPTED);
    write(rig, [buildEvent('poison'), ...build('after', 3)]);
    await rig.ship(20);
    expect([rig.stored.toSorted(), rig.readSetAside()]).toEqual([build('after', 3), []]);
    expect(rig.state.unsent.bytes).toBeGreaterThan(0);
  });

  test('that also rejects the next requests after one bad event gets a later backlog quickly', async () => {
    using rig = new Rig();
    let closedFor = 0;
    rig.answer = (events) => {
      if (closedFor === 0 && !events.join().includes('poison')) return ACCEPTED;
      closedFor = closedFor === 0 ? 3 : closedFor - 1;
      return BUSY;
    };
    write(rig, [buildEvent('poison')]);
    await rig.ship(10);
    write(rig, build('later', 200, BODY));
    await rig.ship(25);
    expect(rig.stored).toHaveLength(200);
  });

  test('gets every event unchanged after an outage, and then large batches again', async () => {
    using rig = new Rig();
    const lines = build('event', 3000);
    write(rig, lines);
    rig.answer = () => BUSY;
    await rig.ship(200);
    const sizes: number[] = [];
    rig.answer = ({ length }) => (sizes.push(length), ACCEPTED);
    await rig.ship();
    expect(rig.stored.toSorted()).toEqual(lines.toSorted());
    expect(sizes.length).toBeLessThan(200);
  });
});

test('an event of backslashes above the limit for memory keeps no later event from the store', async () => {
  using rig = new Rig();
  const env = Array<object>(6).fill({ name: 'A', value: '\\'.repeat(3e6) });
  const huge = buildEvent('huge', { requestObject: { spec: { containers: [{ env }] } } });
  write(rig, [huge, buildEvent('next')]);
  await rig.ship();
  expect(rig.stored).toEqual([expect.stringContaining('"auditID":"huge"'), buildEvent('next')]);
  assertShortened(buildEvent('huge'), rig.stored[0]!);
});
