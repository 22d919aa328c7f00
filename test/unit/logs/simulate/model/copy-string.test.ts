import { clip } from '../../../../../src/logs/simulate/model/strings.ts';
import { copyString } from '../../../../../src/text/escape.ts';

test('a long string is truncated with an ellipsis, and a short string is unchanged', () => {
  expect(clip('x'.repeat(200))).toBe('x'.repeat(200));
  expect(clip('x'.repeat(201))).toBe(`${'x'.repeat(199)}…`);
  for (const text of ['', 'é💥', '\ud800', 'a\udc00\0']) expect(copyString(text)).toBe(text);
});
