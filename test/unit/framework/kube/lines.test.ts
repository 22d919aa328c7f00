import * as fc from 'fast-check';
import { anyCharacter } from '../../../support/any-character.ts';

import { LineSplitter } from '../../../../src/framework/kube/readers.ts';

function split(bytes: Buffer, cuts: readonly number[]): string[] {
  const lines: string[] = [];
  const splitter = new LineSplitter((line) => lines.push(line));
  const ends = [...new Set(cuts.map((cut) => cut % (bytes.length + 1)))].sort((a, b) => a - b);
  let start = 0;
  for (const end of [...ends, bytes.length]) {
    splitter.push(bytes.subarray(start, end));
    start = end;
  }
  splitter.end();
  return lines;
}

test('chunk boundaries do not affect how lines are split', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.string({ unit: anyCharacter }).map((text) => text.replaceAll('\n', ''))),
      fc.boolean(),
      fc.array(fc.nat(2000), { maxLength: 30 }),
      (lines, endsInLineFeed, cuts) => {
        const text = lines.join('\n') + (endsInLineFeed ? '\n' : '');
        // UTF-8 cannot encode a lone surrogate, so the test replaces it.
        const bytes = Buffer.from(text.toWellFormed());
        const expected = lines.filter((line) => line !== '').map((line) => line.toWellFormed());
        expect(split(bytes, cuts)).toEqual(expected);
      },
    ),
    { numRuns: 500 },
  );
});

test('decodes a four-byte character that is split across four chunks', () => {
  const bytes = Buffer.from('a🛡b\n');
  expect(split(bytes, [1, 2, 3, 4, 5, 6])).toEqual(['a🛡b']);
});

test('copies the bytes of a multi-chunk line only once', () => {
  const copy = jest.spyOn(Buffer, 'concat');
  const lines: string[] = [];
  const splitter = new LineSplitter((line) => lines.push(line));
  for (let count = 0; count < 100; count += 1) splitter.push(Buffer.alloc(64, 'x'));
  splitter.end();
  const copied = copy.mock.results.map(({ value }) => (value as Buffer).length);
  copy.mockRestore();
  expect(lines.map((line) => line.length)).toEqual([6_400]);
  expect(copied).toEqual([6_400]);
});

test('rejects a line that exceeds the length limit', () => {
  const splitter = new LineSplitter(() => undefined);
  const mebibyte = Buffer.alloc(2 ** 20, 'x');
  for (let count = 0; count < 64; count += 1) splitter.push(mebibyte);
  expect(() => splitter.push(Buffer.from('x'))).toThrow('exceeds 67108864 bytes');
});
