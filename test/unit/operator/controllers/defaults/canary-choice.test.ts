import { printStatus } from '../../../../model/status.ts';
import { Site, type Member } from '../proof/site.ts';
import { INJECTED } from '../proof/stories.ts';

const FIRST = { wave: -1 };
const LARGE: Member = { ...FIRST, ...INJECTED };
const SINGLE: Member = { ...LARGE, kind: 'single' };

test.each([
  [{ a: SINGLE, b: LARGE }, 'b'],
  [{ a: LARGE, b: SINGLE }, 'a'],
])('a single node is not the canary of a wave with a larger cluster (%#)', (fleet, canary) =>
  Site.start({ fleet }, async (s) => {
    s.edit('bad', 'breaks all');
    await s.pass(60);
    expect(s.updated).toEqual([canary]);
  }),
);

test('a single node is not the canary of the second kind either', () =>
  Site.start({ fleet: { a: FIRST, b: SINGLE, c: LARGE } }, async (s) => {
    s.edit();
    await s.pass(90);
    expect(s.updated).toEqual(['a', 'c', 'b']);
  }));

test('a fleet of single nodes finishes', () =>
  Site.start({ fleet: { a: SINGLE, b: SINGLE } }, async (s) => {
    s.edit();
    await s.pass(90);
    expect(s.updated.toSorted()).toEqual(['a', 'b']);
  }));

test('a halted revision returns to the recovered canary only with change-now', () =>
  Site.start({ fleet: { a: LARGE, b: LARGE } }, async (s) => {
    s.edit('bad', 'breaks all');
    await s.pass(60);
    const [canary = ''] = s.updated;
    s.edit('first');
    await s.pass(90);
    expect(s.get(canary).runs(s.hash)).toBe(true);

    s.edit('bad', 'breaks all');
    await s.pass(60);
    expect(s.updated).toEqual([]);
    expect(await printStatus(s.model)).toContain(`change-now=${s.hash}`);
    s.set({ changeNow: s.hash }, canary);
    await s.pass(5);
    expect(s.updated).toEqual([canary]);
  }));
