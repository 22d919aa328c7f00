import { formatMessage, quoted } from '../../../src/text/escape.ts';

describe('user input in the message of a condition or an Event', () => {
  test.each([
    ['a line feed', 'a\nb', 'a\\nb'],
    ['a carriage return', 'a\rb', 'a\\u{d}b'],
    ['an escape sequence', '\u001b[2J', '\\u{1b}[2J'],
    ['a C1 control', '\u009b2J', '\\u{9b}2J'],
    ['a right-to-left override', '\u202egnp.exe', '\\u{202e}gnp.exe'],
    ['isolates', '\u2066x\u2069', '\\u{2066}x\\u{2069}'],
    ['a tag character', 'x\u{e0041}', 'x\\u{e0041}'],
    ['a lone surrogate', 'x\ud83d', 'x\\u{d83d}'],
    ['a line separator', 'a\u2028b', 'a\\u{2028}b'],
    ['letters of any script', 'é Ж 東 😀', 'é Ж 東 😀'],
  ])('%s', (_, text, shown) => expect(formatMessage(text)).toBe(shown));

  test('a message is limited to 4096 characters even after escaping', () => {
    for (const text of ['x'.repeat(100_000), '\u202e'.repeat(100_000), `${'x'.repeat(4095)}😀😀`]) {
      expect(formatMessage(text).length).toBeLessThanOrEqual(4096);
      expect(formatMessage(text)).toMatch(/…$/);
    }
    expect(formatMessage('x'.repeat(4096))).toBe('x'.repeat(4096));
  });

  test('escapes characters that look like Latin letters', () => {
    expect(quoted('m\u0435tadata')).toBe('"m\\u0435tadata"');
    expect(quoted('a"\n\u202e')).toBe('"a\\"\\n\\u202e"');
    expect(quoted('x'.repeat(1000))).toBe(`"${'x'.repeat(80)}"`);
  });
});
