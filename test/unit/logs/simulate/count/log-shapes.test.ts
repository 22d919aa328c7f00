import { LINES } from '../../../../corpus/logs/events.ts';
import { isOneFile, scoreExplain, scoreFilter, scoreSimulate } from '../../../../corpus/logs/score.ts';
import { SHAPES } from '../../../../corpus/logs/shapes.ts';
import { cutBytes } from '../../../../corpus/logs/text.ts';

const RIGHT = { isRight: true, why: '' };

test.each(SHAPES)('simulate finds all events in the log format: $name', async (shape) => {
  expect(await scoreSimulate(shape)).toMatchObject(RIGHT);
});

test.each(SHAPES)(
  'filter prints the events exactly as they appear in the plain log: $name',
  async (shape) => {
    expect(await scoreFilter(shape)).toMatchObject(RIGHT);
  },
);

test.each(SHAPES.filter(isOneFile))(
  'explain --event finds all events in the log format: $name',
  async (shape) => {
    expect(await scoreExplain(shape)).toMatchObject(RIGHT);
  },
);

test('the journald fixture splits the long event in the middle of a character', () => {
  const [, rest] = cutBytes(LINES[7]!, 48 * 1024);
  expect(rest![0]! & 0xc0).toBe(0x80);
});
