import * as fc from 'fast-check';
import { parseSchedule } from '../../../../src/operator/plan/objects/window/parse.ts';
import { evaluateWindows } from '../../../../src/operator/plan/objects/window/schedule.ts';

const DAYS = ['Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'];

// 2027-01-01 is a Friday. In Berlin, clocks change at 01:00 UTC on March 28 and October 31.
test.each([
  ['Mon-Fri 22:00-04:00 Europe/Berlin', '01-01T20:59', 'closed until 01-01T21:00'],
  ['Mon-Fri 22:00-04:00 Europe/Berlin', '01-02T02:59', 'open until 01-02T03:00'],
  ['Mon-Fri 22:00-04:00 Europe/Berlin', '01-02T03:00', 'closed until 01-04T21:00'],
  ['sat,sun 2:00–4:00', '01-02T05:00', 'closed until 01-03T02:00'],
  ['Saturday 00:00-24:00', '01-02T00:00', 'open until 01-03T00:00'],
  ['Sun – Tues 1:00 - 2:00 utc;\n', '01-04T03:00', 'closed until 01-05T01:00'],
  ['Mon 1:00-2:00; 9:00-10:00 asia/kolkata', '01-01T00:00', 'closed until 01-01T03:30'],
  ['Sun 02:30-04:00 Europe/Berlin', '03-25T00:00', 'closed until 03-28T01:00'],
  ['Sun 02:00-03:00 Europe/Berlin', '03-21T02:00', 'closed until 04-04T00:00'],
  ['Sun 02:00-03:00 Europe/Berlin', '10-31T00:00', 'open until 10-31T02:00'],
  ['Sun 02:00-02:30 Europe/Berlin', '10-31T00:30', 'closed until 10-31T01:00'],
])('%j at %s is %s', (text, now, expected) => {
  const { isOpen, untilMs } = evaluateWindows(parseSchedule(text).windows, Date.parse(`2027-${now}Z`));
  expect(`${isOpen ? 'open' : 'closed'} until ${new Date(untilMs).toISOString().slice(5, 16)}`).toBe(
    expected,
  );
});

test('a window that covers the whole week never closes', () =>
  expect(evaluateWindows(parseSchedule('0:00-24:00').windows, 0)).toEqual({
    isOpen: true,
    untilMs: Infinity,
  }));

test.each([
  [' ; ', 'empty'],
  ['10pm-4am', 'does not have the form'],
  ['1:00-2:00; Mon-Fry 1:00-2:00', '"Mon-Fry" is not a day'],
  ['S 1:00-2:00', '"S" is not a day'],
  ['24:00-1:00', '24:00 is not a time'],
  ['1:00-2:60', '2:60 is not a time'],
  ['2:00-02:00', 'a whole day is 00:00-24:00'],
  ['1:00-2:00 Europe/Berln', 'not a time zone'],
  ['1:00-2:00 BST', 'not a time zone'],
  ['1:00-2:00;'.repeat(52), 'longer than 512'],
])('invalid window %# never opens, and its problem is named', (text, problem) => {
  expect(parseSchedule(text).windows).toEqual([]);
  expect(parseSchedule(text).problem).toContain(problem);
});

const anyWindow = fc.record({
  days: fc.subarray([0, 1, 2, 3, 4, 5, 6], { minLength: 1 }),
  start: fc.nat(1439),
  minutes: fc.integer({ min: 1, max: 1439 }),
  timeZone: fc.constantFrom(
    'UTC',
    'Europe/Berlin',
    'America/St_Johns',
    'America/Port-au-Prince',
    'Australia/Lord_Howe',
  ),
});

test('every way of typing a list of windows gives the same windows', async () => {
  const anyStyle = fc.record({
    letters: fc.constantFrom(2, 3, 9),
    digits: fc.constantFrom(1, 2),
    dash: fc.constantFrom('-', '–', ' — '),
    comma: fc.constantFrom(',', ', '),
    space: fc.constantFrom(' ', '\t ', '\u00a0'),
    letterCase: fc.constantFrom('toString', 'toLowerCase', 'toUpperCase'),
  });
  await fc.assert(
    fc.property(fc.array(anyWindow, { minLength: 1, maxLength: 4 }), anyStyle, (windows, style) => {
      const formatTime = (minute: number) =>
        `${String(Math.floor(minute / 60) % 24).padStart(style.digits, '0')}:${String(minute % 60).padStart(2, '0')}`;
      const texts = windows.map(({ days, minutes, start, timeZone }) => {
        const names = days.map((day) => DAYS[day]?.slice(0, style.letters)).join(style.comma);
        const times = [start, start + minutes].map(formatTime).join(style.dash);
        return [names[style.letterCase](), times, timeZone.replace('UTC', '')].join(style.space);
      });
      const isMixed = new Set(windows.map(({ timeZone }) => timeZone === 'UTC')).size === 2;
      expect(parseSchedule(texts.join(';'))).toEqual({ windows, hasMissingZone: isMixed || undefined });
    }),
  );
});

test('any text gives either windows or a problem', async () => {
  const piece = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 2 }),
    fc.constantFrom('Mon', '-', '1:00-2:00', '24:00', ' ', ';', ',', '/', 'UTC'),
  );
  await fc.assert(
    fc.property(fc.string({ unit: piece }), (text) => {
      const { problem, windows } = parseSchedule(text);
      expect(windows.length === 0).toBe(problem !== undefined);
    }),
    { numRuns: 2000 },
  );
});

test('a window agrees with the local clock until its next change, also in the weeks when clocks change', async () => {
  const anyWeek = fc.constantFrom('03-10', '03-24', '03-31', '09-29', '10-27', '11-03');
  await fc.assert(
    fc.property(anyWindow, anyWeek, fc.nat(5 * 86_400_000), (window, week, sinceMs) => {
      const { days, minutes, start, timeZone } = window;
      const format = new Intl.DateTimeFormat('en-GB', {
        timeZone,
        weekday: 'long',
        hour: 'numeric',
        minute: 'numeric',
      });
      const isOpenAt = (ms: number) => {
        const [name = '', hour, minute] = format.format(ms).split(/\W+/);
        const sinceOpening = Number(hour) * 60 + Number(minute) - start;
        const day = (DAYS.indexOf(name) + (sinceOpening < 0 ? 6 : 0)) % 7;
        return days.includes(day) && (sinceOpening + 1440) % 1440 < minutes;
      };
      const now = Date.parse(`2027-${week}`) + sinceMs;
      const { isOpen, untilMs } = evaluateWindows([window], now);
      const samples = Array.from({ length: 51 }, (_, step) => now + ((untilMs - 1 - now) * step) / 50);
      expect(samples.map(isOpenAt)).not.toContain(!isOpen);
      expect(isOpenAt(untilMs)).toBe(!isOpen);
    }),
  );
});

test('a time zone after the last window applies only to that window, and is flagged', () =>
  expect(parseSchedule('Mon-Fri 22:00-04:00; Sat,Sun 00:00-24:00 America/Los_Angeles')).toMatchObject({
    windows: [{ timeZone: 'UTC' }, { timeZone: 'America/Los_Angeles' }],
    hasMissingZone: true,
  }));
