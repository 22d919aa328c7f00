import { isGoPrintable } from '../../../src/policy/go-printable.ts';
import { goJson, goQuote } from '../../../src/policy/go-quote.ts';

test.each([
  ['', '""'],
  ['a b~', '"a b~"'],
  ['"\\', '"\\"\\\\"'],
  ['\x07\b\f\n\r\t\v', '"\\a\\b\\f\\n\\r\\t\\v"'],
  ['\0\x1f\x7f', '"\\x00\\x1f\\x7f"'],
  ['\u0080\u00a0\u00ad\u2028\ufeff\uffff', '"\\u0080\\u00a0\\u00ad\\u2028\\ufeff\\uffff"'],
  ['é日本\u0300\ufffd', '"é日本\u0300\ufffd"'],
  ['😀\u{10ffff}\u{2fffe}', '"😀\\U0010ffff\\U0002fffe"'],
  // Only the first of these code points is assigned in Unicode 16.
  ['\u{1c89}\u{1c8b}', '"\u{1c89}\\u1c8b"'],
  ['<&>', '"<&>"'],
  ['\ud83d', '"\ufffd"'],
])("the Go-style quoting matches Go's %%q for %j", (text, expected) => {
  expect(goQuote(text)).toBe(expected);
});

test.each([
  ['<a & b>', '"\\u003ca \\u0026 b\\u003e"'],
  ['\u2028\u2029', '"\\u2028\\u2029"'],
  ['\b\f\n\r\t\x01\x7f"\\/é😀', '"\\b\\f\\n\\r\\t\\u0001\x7f\\"\\\\/é😀"'],
  ['\ud83d', '"\ufffd"'],
  [['a', '<', '\ud83d'], '["a","\\u003c","\ufffd"]'],
  [[], '[]'],
])("the JSON encoding of %j matches Go's json.Marshal", (value, expected) => {
  expect(goJson(value)).toBe(expected);
});

test('isGoPrintable agrees with Go at the range boundaries', () => {
  const points = [
    0x1f, 0x20, 0x7e, 0x7f, 0xa0, 0xa1, 0xac, 0xad, 0xae, 0x377, 0x378, 0x379, 0x37a, 0xe0100, 0xe01ef,
    0xe01f0,
  ];
  expect(points.filter((point) => isGoPrintable(point))).toEqual([
    0x20, 0x7e, 0xa1, 0xac, 0xae, 0x377, 0x37a, 0xe0100, 0xe01ef,
  ]);
  expect(isGoPrintable(0x10ffff)).toBe(false);
});
