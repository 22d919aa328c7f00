import { formatTable, wrap } from '../../../tools/demo/layout.ts';

describe('layout', () => {
  test('wraps lines between words, and does not split an overlong word', () => {
    expect(wrap('a bb ccc dddddddd e', 6)).toEqual(['a bb', 'ccc', 'dddddddd', 'e']);
    expect(wrap('', 6)).toEqual([]);
  });

  test('columns are aligned three spaces apart, without trailing spaces', () => {
    expect(
      formatTable([
        ['NAME', 'STATUS'],
        ['shop-1', ''],
        ['a', 'up'],
      ]),
    ).toEqual(['NAME     STATUS', 'shop-1', 'a        up']);
  });
});
