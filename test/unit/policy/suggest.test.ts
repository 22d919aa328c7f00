import * as fc from 'fast-check';
import { findClosest } from '../../../src/policy/suggest.ts';
import { LEVELS, STAGES } from '../../../src/policy/types.ts';

const suggestLevel = (word: string) => findClosest(word, LEVELS);

test.each([
  ['Metdt', 'Metadata'],
  ['metadata', 'Metadata'],
  ['METADATA', 'Metadata'],
  ['MetaData', 'Metadata'],
  ['none', 'None'],
  ['Non', 'None'],
  ['Requests', 'Request'],
  ['request-response', 'RequestResponse'],
  ['RequestRespons', 'RequestResponse'],
])('the suggestion for the invalid level %s is %s', (word, level) => expect(suggestLevel(word)).toBe(level));

test.each([
  ['requestReceived', 'RequestReceived'],
  ['request_received', 'RequestReceived'],
  ['RequestRecieved', 'RequestReceived'],
  ['ResponseCompleted', 'ResponseComplete'],
  ['panic', 'Panic'],
])('the suggestion for the invalid stage %s is %s', (word, stage) =>
  expect(findClosest(word, STAGES)).toBe(stage),
);

test.each(['', 'x', 'Everything', 'Debug', 'Audit', 'a'.repeat(41), 'Metadata'])(
  'there is no spelling suggestion for %s',
  (word) => expect(suggestLevel(word)).toBeUndefined(),
);

test('the spelling suggestion is the closest word, or the first candidate if there is a tie', () => {
  expect(findClosest('verbss', ['verb', 'verbs'])).toBe('verbs');
  expect(findClosest('abcdx', ['abcd1', 'abcd2'])).toBe('abcd1');
});

test('a level name with five or more letters and one typo is corrected to the intended level', async () => {
  const word = fc.constantFrom(...LEVELS.filter((level) => level.length > 4));
  const edited = fc
    .tuple(word, fc.nat(), fc.constantFrom('', 'z'))
    .map(([level, at, by]): [string, string] => {
      const index = at % level.length;
      return [level, level.slice(0, index) + by + level.slice(index + 1)];
    });
  await fc.assert(fc.property(edited, ([level, damaged]) => expect(suggestLevel(damaged)).toBe(level)));
});
