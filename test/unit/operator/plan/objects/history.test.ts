import {
  formatHistory,
  MAX_HISTORY_BYTES,
  parseHistory,
} from '../../../../../src/operator/plan/objects/history.ts';
import { createRandom } from '../../../../support/random.ts';

const STORED = `2027-01-05T10:30:00Z done confirmed 61d03756
<2027-01-05T10:30:00Z rolling confirmed 61d03756,da099788
2026-11-03T07:12:00Z done confirmed da099788
2026-11-01T00:00:00Z deleted unknown none`;

test('a stored history is written back unchanged', () => {
  const entries = parseHistory(STORED);
  expect(entries).toHaveLength(4);
  expect(entries[1]).toEqual({
    sinceMs: Date.UTC(2027, 0, 5, 10, 30),
    isStartUnknown: true,
    state: 'rolling',
    evidence: 'confirmed',
    hashes: ['61d03756', 'da099788'],
  });
  expect(formatHistory(entries)).toBe(STORED);
});

test.each([
  ['is damaged', STORED.replace('rolling', 'roling')],
  ['is out of order', STORED.replace('<2027', '<2028')],
])('nothing is known before a line that %s', (_, text) => expect(parseHistory(text)).toHaveLength(1));

test('a full history drops its oldest entries whole, and holds a year of daily updates', () => {
  const [done, rolling] = parseHistory(STORED);
  const text = formatHistory(Array.from({ length: 2000 }, () => [done!, rolling!]).flat());
  expect(text.length).toBeLessThanOrEqual(MAX_HISTORY_BYTES);
  expect(parseHistory(text)).toHaveLength(text.split('\n').length);
  expect(parseHistory(text).length).toBeGreaterThan(2 * 600);
});

test('a mutated history never throws, and keeps the entries that are newer than the mutation', () => {
  const random = createRandom(1);
  const whole = parseHistory(STORED);
  for (let round = 0; round < 2000; round += 1) {
    const index = Math.floor(random() * STORED.length);
    const mutated = STORED.slice(0, index) + String.fromCharCode(random() * 128) + STORED.slice(index + 1);
    const intact = STORED.slice(0, index).split('\n').length - 1;
    const entries = parseHistory(mutated);
    expect(entries.slice(0, intact)).toEqual(whole.slice(0, intact));
    expect(parseHistory(formatHistory(entries))).toEqual(entries);
  }
});
