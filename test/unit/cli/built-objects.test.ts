import { readObjects } from '../../../src/analysis/embedded/objects.ts';
import { at } from '../../../src/api/json.ts';
import { readBuiltObjects } from '../../../src/cli/input/built-objects.ts';

const build = (metadata: string) =>
  `data:\n  file: |\n    ---\n    metadata:\n      namespace: inner\nkind: ConfigMap\nmetadata:\n${metadata}spec:\n  namespace: other\n`;
const join = (...metadata: string[]) => metadata.map(build).join('---\n');

test.each([
  ['copies', join('  name: a\n  namespace: one\n', '  name: a\n  namespace: two\n', '  name: a\n')],
  ['a namespace that is no string', join('  namespace: 123\n', '  namespace: "123"\n')],
  ['a label called namespace', join('  labels:\n    namespace: label\n  namespace: one\n')],
  ['an empty line', join('  annotations:\n    a: |\n      b\n\n      c\n  namespace: one\n')],
  ['a folded namespace', join('  name: a\n  namespace: one\n    two\n')],
  ['nothing', ''],
])('output with %s has the same values as for the parser', (_, text) => {
  expect(readBuiltObjects(text).map(({ value }) => value)).toEqual(
    readObjects(text).map(({ value }) => value),
  );
});

test('the copies of a base are parsed once', () => {
  const [one, two] = readBuiltObjects(join('  name: a\n  namespace: one\n', '  name: a\n  namespace: two\n'));
  expect(at(one?.value, 'spec')).toEqual({ namespace: 'other' });
  expect(at(two?.value, 'spec')).toBe(at(one?.value, 'spec'));
});
