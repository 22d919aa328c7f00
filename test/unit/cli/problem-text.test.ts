import { formatProblems } from '../../../src/cli/output/problems.ts';
import {
  describeField,
  formatProblemLine,
  formatInvalidPolicy,
  type Problem,
  unknownFieldProblem,
} from '../../../src/policy/problem.ts';

function problem(part: Partial<Problem> = {}): Problem {
  return { code: 'UnknownField', severity: 'error', path: '', message: 'wrong', ...part };
}

function format(text: string, line: number, column: number): string[] {
  const source = { name: 'f.yaml', text, isNamed: true };
  return formatProblems(source, [problem({ position: { line, column } })]).split('\n');
}

describe('position and excerpt', () => {
  test('a validation problem is printed with file:line:column, the source line and a caret', () => {
    expect(format('one\n  two: 2\n', 2, 3)).toEqual([
      'f.yaml:2:3: error: wrong',
      ' 2 |   two: 2',
      '   |   ^',
      '',
    ]);
  });

  test('the caret under a source excerpt stays aligned after tabs', () => {
    expect(format('\t\tx: 1', 1, 3).slice(1, 3)).toEqual([' 1 |         x: 1', '   |         ^']);
  });

  test('the caret under a source excerpt stays aligned after double-width characters', () => {
    expect(format('漢字: x', 1, 5).slice(1, 3)).toEqual([' 1 | 漢字: x', '   |       ^']);
  });

  test('the caret under a source excerpt stays aligned after escaped control characters', () => {
    expect(format('\u202ea', 1, 2).slice(1, 3)).toEqual([' 1 | \\u{202e}a', '   |         ^']);
  });

  test("a long source line is truncated on both sides of the problem's position", () => {
    const [, shown = '', caret = ''] = format(`${'a'.repeat(500)}X${'b'.repeat(500)}`, 1, 501);
    expect(shown).toHaveLength(' 1 | '.length + 1 + 50 + 50 + 1);
    expect(shown[caret.indexOf('^')]).toBe('X');
    expect(shown).toMatch(/^ 1 \| …a+Xb+…$/);
  });

  test('a long source line is truncated only at the end if the problem is at the start of the line', () => {
    const [, shown = '', caret = ''] = format(`X${'b'.repeat(500)}`, 1, 1);
    expect(shown).toMatch(/^ 1 \| Xb{99}…$/);
    expect(caret.indexOf('^')).toBe(5);
  });

  test('the source excerpt shows a caret even if the position is past the end of the text', () => {
    expect(format('abc', 1, 4)).toEqual(['f.yaml:1:4: error: wrong', ' 1 | abc', '   |    ^', '']);
    expect(format('abc\n', 9, 9)).toEqual(['f.yaml:9:9: error: wrong', ' 9 | ', '   | ^', '']);
  });

  test('CRLF and a lone CR both count as line breaks', () => {
    expect(format('a\r\nb\rc', 3, 1)[1]).toBe(' 3 | c');
  });

  test('a problem without a position is printed without a source excerpt, and at most 100 problems are printed', () => {
    const source = { name: 'f.yaml', text: '', isNamed: true };
    const lines = formatProblems(source, Array<Problem>(250).fill(problem({ severity: 'warning' }))).split(
      '\n',
    );
    expect(lines[0]).toBe('f.yaml: warning: wrong');
    expect(lines.slice(99)).toEqual(['f.yaml: warning: wrong', 'f.yaml: and 150 more', '']);
  });
});

describe('an error message includes the path, the error and the suggestion exactly once', () => {
  const rows: [expected: string, given: Partial<Problem>][] = [
    ['wrong', {}],
    ['rule 1, verbs: expected a list', { path: 'rules[0].verbs', message: 'expected a list' }],
    [
      'rule 1 (line 9): unknown field "user", did you mean "users"?',
      {
        position: { line: 9, column: 7 },
        path: 'spec.policy.rules[0].user',
        ...unknownFieldProblem('"user"', 'did you mean "users"?'),
        suggestion: 'users',
      },
    ],
    ['unknown field "Rules", write "x"', { path: 'Rules', ...unknownFieldProblem('"Rules"', 'write "x"') }],
    [
      'rule 2 (line 4): expected a rule',
      { path: 'rules[1]', position: { line: 4, column: 3 }, message: 'expected a rule' },
    ],
    [
      'rule 2, level: stands here twice',
      { path: 'rules[1].level', message: '"level" stands here twice', detail: 'stands here twice' },
    ],
    [
      'apiVersion is empty: write it',
      { path: 'apiVersion', ...describeField('apiVersion', 'is empty: write it') },
    ],
    ['spec.policy.kind is ignored', { path: 'spec.policy.kind', ...describeField('kind', 'is ignored') }],
    [
      'rule 1, level: Unsupported value: "Metdt" (did you mean "Metadata"?)',
      {
        code: 'InvalidValue',
        path: 'rules[0].level',
        message: 'rules[0].level: Unsupported value: "Metdt"',
        detail: 'Unsupported value: "Metdt"',
        suggestion: 'Metadata',
      },
    ],
    [
      'rule 1, resources[2].group: Invalid value: "*"',
      {
        code: 'InvalidValue',
        path: 'rules[0].resources[2].group',
        message: 'rules[0].resources.group: Invalid value: "*"',
        detail: 'Invalid value: "*"',
      },
    ],
    [
      'kind: expected "Policy", found "Polcy": write kind: Policy',
      {
        path: 'kind',
        message: 'expected "Policy", found "Polcy": write kind: Policy',
        suggestion: 'Policy',
      },
    ],
  ];
  test.each(rows)('a problem is formatted as: %s', (expected, given) =>
    expect(formatProblemLine(problem(given))).toBe(expected),
  );
});

test('the summary of an invalid policy shows the policy name, the first few errors and the number of remaining errors', () => {
  const one = problem({
    path: 'rules[1].verbs',
    message: 'expected a list',
    position: { line: 4, column: 3 },
  });
  const warning = problem({ severity: 'warning' });
  expect(formatInvalidPolicy('policy.yaml', [warning, one])).toBe(
    'policy.yaml: invalid. rule 2, verbs (line 4): expected a list.',
  );
  expect(formatInvalidPolicy('policy.yaml', [one, problem(), problem(), problem(), problem()])).toBe(
    'policy.yaml: invalid. rule 2, verbs (line 4): expected a list; wrong; wrong; and 2 more.',
  );
});
