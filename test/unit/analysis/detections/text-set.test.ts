import * as fc from 'fast-check';
import {
  compileStringSet,
  pickRepresentatives,
  type StringSet,
} from '../../../../src/analysis/detections/detection.ts';

test.each<[StringSet, string[]]>([
  [{}, ['a', 'system:a', 'system:b', '']],
  [{ only: ['a', 'x'] }, ['a']],
  [{ startsWith: 'system:' }, ['system:a', 'system:b']],
  [{ startsWith: 'system:', except: ['system:b'] }, ['system:a']],
  [{ exceptStartsWith: 'system:', except: [''] }, ['a']],
])('the string set %j matches the expected strings', (set, expected) => {
  expect(['a', 'system:a', 'system:b', ''].filter(compileStringSet(set))).toEqual(expected);
});

test('pickRepresentatives returns the given strings that belong to a set, plus one other member of the set if there is one', () => {
  const named = ['a', 'system:a', '', 'jane'];
  expect(pickRepresentatives({}, named, ['jane', 'john'])).toEqual(['john', ...named]);
  expect(pickRepresentatives({ startsWith: 'system:' }, named, ['jane'])).toEqual([
    'system:jane',
    'system:a',
  ]);
  expect(pickRepresentatives({ exceptStartsWith: 'system:', except: [''] }, named, [])).toEqual([
    'other-1',
    'a',
    'jane',
  ]);
  expect(pickRepresentatives({ only: ['b', 'c'], except: ['c'] }, named, ['jane'])).toEqual(['b']);
});

test('pickRepresentatives returns only members of the set, including every given string that belongs to it', async () => {
  const text = fc.constantFrom('', 'a', 'b', 'system:', 'system:a', 'jane', 'other-1', 'system:other-1');
  const texts = fc.array(text, { maxLength: 3 });
  const set = fc.record(
    { startsWith: fc.constant('system:'), except: texts, exceptStartsWith: fc.constant('system:a') },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(set, texts, texts, (one, named, likely) => {
      const found = pickRepresentatives(one, named, likely);
      const isIn = compileStringSet(one);
      expect(found.filter((each) => !isIn(each))).toEqual([]);
      expect(named.filter(isIn).filter((each) => !found.includes(each))).toEqual([]);
      expect(named).not.toContain(found[0]);
    }),
  );
});
