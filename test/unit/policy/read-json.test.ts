import * as fc from 'fast-check';
import { isJson, looksLikeJson, readJson } from '../../../src/policy/yaml/read-json.ts';
import type { Path } from '../../../src/policy/yaml/tree.ts';

function read(text: string, maxDepth = 100) {
  const repeated: [Path, number, number][] = [];
  const { value } = readJson(text, maxDepth, {
    error: () => undefined,
    warn: () => undefined,
    repeatedKey: (...found) => repeated.push(found),
  });
  return { value, repeated };
}

test('the JSON reader parses any JSON value like JSON.parse, regardless of formatting', async () => {
  const value = fc.jsonValue({ stringUnit: 'binary' });
  await fc.assert(
    fc.property(value, fc.constantFrom(undefined, 1, '\t'), (json, space) => {
      const text = JSON.stringify(json, null, space);
      expect(read(text).value).toEqual(JSON.parse(text));
    }),
  );
});

test('the JSON reader treats __proto__ as an ordinary key', () => {
  const { value } = read('{"__proto__":{"polluted":true}}');
  expect(Object.keys(value as object)).toEqual(['__proto__']);
  expect((value as { polluted?: unknown }).polluted).toBeUndefined();
  expect({}).not.toHaveProperty('polluted');
});

test('the JSON reader replaces a lone surrogate with U+FFFD', () =>
  expect(read('["\\ud800"]').value).toEqual(['\ufffd']));

test('the JSON reader reports duplicate keys with their positions, and the last value wins', () => {
  expect(read('{"a":1,"b":[{"c":1,"c":2}],"a":3}')).toEqual({
    value: { a: 3, b: [{ c: 2 }] },
    repeated: [
      [['b', 0, 'c'], 19, 13],
      [['a'], 27, 1],
    ],
  });
});

test('the JSON reader rejects excessive nesting and reports the position where the limit is exceeded', () => {
  const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth);
  expect(isJson(nested(1_000_000))).toBe(true);
  expect(() => read(nested(1_000_000), 32)).toThrow(
    expect.objectContaining({ offset: 32, code: 'TooDeep' }) as Error,
  );
  expect(() => read(nested(32), 32)).not.toThrow();
});

test.each([
  ['{', true],
  [' \n\t{', true],
  ['\u00a0{', true],
  ['[', false],
  ['\ufeff{', false],
  ['# {', false],
  ['', false],
])('checking whether %j looks like JSON returns %s', (text, expected) =>
  expect(looksLikeJson(text)).toBe(expected),
);
