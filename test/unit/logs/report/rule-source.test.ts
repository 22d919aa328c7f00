import { extractRuleSources } from '../../../../src/logs/report/rule-source.ts';
import { policyTexts } from '../../../support/simulation.ts';

test("a rule's source excerpt consists of the rule's lines, dedented, and the comments directly above the rule", () => {
  const text = [
    'rules:',
    '  # first',
    '  - level: None',
    '    verbs: [get]',
    '',
    '  # second,',
    '  # in two lines',
    '  - level: Metadata',
    'omitStages: [RequestReceived]',
  ].join('\n');
  expect(extractRuleSources(text, [3, 8])).toEqual([
    ['# first', '- level: None', '  verbs: [get]'],
    ['# second,', '# in two lines', '- level: Metadata'],
  ]);
});

test('the source excerpt for the last rule ends where the rule list ends, even if the list is not indented', () => {
  const text = 'rules:\n- level: None\n  users: [a]\nomitStages: []\n---\nother: document\n';
  expect(extractRuleSources(text, [2])).toEqual([['- level: None', '  users: [a]']]);
});

test("the source excerpt for the last rule in a JSON file ends with the rule's closing bracket", () => {
  const rules = [{ level: 'None' }, { level: 'Metadata' }];
  expect(extractRuleSources(JSON.stringify({ rules }, null, 2), [3, 6])).toEqual([
    ['{', '  "level": "None"', '},'],
    ['{', '  "level": "Metadata"', '}'],
  ]);
});

test('rules that share a long line each get a truncated copy of it as their excerpt, and a rule without a line number has no excerpt', () => {
  const line = `{"rules": [{"level": "None"}, {"level": "Metadata", "users": ["${'u'.repeat(500)}"]}]}`;
  const [first, second, third] = extractRuleSources(line, [1, 1, undefined]);
  expect(first).toEqual([line.slice(0, 120), '… lines are cut after 120 characters']);
  expect(second).toEqual(first);
  expect(third).toEqual([]);
});

test('the source excerpt for a long rule is truncated, with a note that says how many lines were omitted', () => {
  const users = Array.from({ length: 40 }, (_, index) => `    - user-${index}`);
  const [source] = extractRuleSources(['- level: None', '  users:', ...users].join('\n'), [1]);
  expect(source).toHaveLength(21);
  expect(source?.at(-1)).toBe('… 22 more lines');
});

test('the source excerpt for a rule with 200,000 comment lines is truncated, and the content of the omitted lines does not affect the excerpt', () => {
  const comments = Array.from({ length: 200_000 }, () => '    #');
  const text = ['- level: None', ...comments, `  users: [${'u'.repeat(200)}]`].join('\n');
  expect(extractRuleSources(text, [1])[0]).toEqual([
    '- level: None',
    ...comments.slice(0, 19),
    '… 199982 more lines',
  ]);
});

test("in real-world policies, each rule's source excerpt starts with the level field", () => {
  for (const { text, ruleLines } of policyTexts()) {
    const sources = extractRuleSources(text, ruleLines).map((lines) =>
      lines.filter((line) => !line.startsWith('#')),
    );
    expect(sources.length).toBeGreaterThan(5);
    for (const [line] of sources) expect(line).toMatch(/^- level: /);
  }
});
