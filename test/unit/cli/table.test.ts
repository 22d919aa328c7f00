import { Table } from '../../../src/cli/output/table.ts';

test('each column is as wide as its widest cell, and the last column is not padded', () => {
  expect(new Table(['A', 'LONGER', 'C']).withHeader([['wide cell', 'x', 'the end'], ['y']])).toBe(
    ['A           LONGER   C', 'wide cell   x        the end', 'y', ''].join('\n'),
  );
});

test('double-width characters count as two columns', () => {
  const [head, wide, narrow] = new Table(['NAME', 'X'])
    .withHeader([
      ['漢字漢字', '1'],
      ['abc', '2'],
    ])
    .split('\n');
  expect([head, wide, narrow]).toEqual(['NAME       X', '漢字漢字   1', 'abc        2']);
});

test('rows that are added to a table later use the existing column widths', () => {
  const table = new Table(['NAME', 'X']);
  table.withHeader([['abcdef', '1']]);
  expect(table.formatRows([['a', '2']])).toBe('a        2\n');
});

test('a table cell stays on one line, and its control characters are escaped', () => {
  const text = new Table(['A', 'B']).withHeader([['x\ny\tz', '\u001b[31mred\u202e']]);
  expect(text.split('\n')).toHaveLength(3);
  expect(text).toContain('x\\ny\\tz   \\u{1b}[31mred\\u{202e}');
});

test('a table does not contain colour escape sequences', () => {
  expect(new Table(['A']).withHeader([['b']])).toBe('A\nb\n');
});
