import { decodePolicyText } from '../../../src/policy/decode/file.ts';
import { processorMs } from '../../support/processor-time.ts';

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const MEGABYTE = 1024 * 1024 - 200;
const fill = (text: string, size = MEGABYTE) => text.repeat(Math.floor(size / text.length));

const bomb = `${HEAD}rules:\n- {level: None, users: &a [x,x,x,x,x,x,x,x,x]}\n${'bcdefghi'
  .split('')
  .map((name, i) => `- {level: None, users: &${name} [${fill(`*${'abcdefgh'.charAt(i)},`, 27)}]}\n`)
  .join('')}`;

/**
 * Measures how long it takes to read a text, in milliseconds. The limit in the tests is far below the time of an
 * unbounded reader.
 */
function timeDecode(text: string): { ms: number; codes: string[]; line: number | undefined } {
  const start = processorMs();
  const { problems } = decodePolicyText(text);
  const ms = processorMs() - start;
  return { ms, codes: [...new Set(problems.map(({ code }) => code))], line: problems[0]?.position?.line };
}

beforeAll(() => {
  for (let i = 0; i < 20; i++) decodePolicyText(`${HEAD}rules:\n- level: None\n  users: [a, "b"]\n`);
});

test.each<[string, string, string, number]>([
  ['an alias bomb', bomb, 'AliasNotAllowed', 5],
  ['deep bracket nesting', fill('['), 'TooDeep', 1],
  ['deep brace nesting', fill('{'), 'TooDeep', 1],
  ['deep JSON nesting', `{"a":${fill('[')}`, 'TooDeep', 1],
  ['deep dash nesting', fill('- '), 'TooDeep', 1],
  ['deep question-mark nesting', fill('? '), 'TooDeep', 1],
  [
    'deep indentation',
    Array.from({ length: 1400 }, (_, i) => `${' '.repeat(i)}a:\n`).join(''),
    'TooDeep',
    33,
  ],
  ['an unclosed quote', `${HEAD}rules: "${fill('x\\" ')}`, 'SyntaxError', 3],
  ['a long key', `${fill('k')}: 1\n`, 'SyntaxError', 1],
  ['an oversized file', HEAD + fill('rules: []\n', 4 * MEGABYTE), 'TooLarge', 1],
  ['a run of control characters', HEAD + fill('\0'), 'SyntaxError', 3],
  ['a template', fill('{{'), 'TooDeep', 1],
])('%s is rejected in under 500 ms, with a line number', (_, text, code, line) => {
  const outcome = timeDecode(text);
  expect(outcome).toMatchObject({ codes: [code], line });
  expect(outcome.ms).toBeLessThan(500);
});

// Each of these texts once took quadratic time, one object per character, or the whole call stack.
test.each<[string, string, string]>([
  ['commas', `${HEAD}rules: [${fill(',', 200_000)}]`, 'SyntaxError'],
  ['line breaks', fill('\n'), 'WrongType'],
  ['documents', fill('---\n', 100_000), 'WrongType'],
  ['unknown fields', HEAD + Array.from({ length: 8_000 }, (_, i) => `k${i}: 1\n`).join(''), 'UnknownField'],
  [
    'unknown fields on one line',
    `{"apiVersion":"audit.k8s.io/v1","kind":"Policy",${Array.from({ length: 8_000 }, (_, i) => `"k${i}":1`).join(',')}}`,
    'UnknownField',
  ],
  ['aliases', `${HEAD}metadata: {name: &a x}\nrules: [${fill('*a,', 100_000)}]\n`, 'AliasNotAllowed'],
  ['anchors', `${HEAD}rules: [${fill('&a x,', 80_000)}]`, 'WrongType'],
  ['repeated keys', HEAD + fill('rules: 1\n', 100_000), 'DuplicateField'],
  ['numbers', `${HEAD}rules: [${fill('1,', 50_000)}]`, 'TooLarge'],
  ['spaces before a line break', `${HEAD}rules: "${fill(' ')}\n "`, 'WrongType'],
  ['digits', `${HEAD}rules: ${fill('9')}`, 'WrongType'],
  ['dollar signs', `${HEAD}rules: "${fill('${')}"`, 'WrongType'],
  ['escapes', `${HEAD}rules: "${fill('\\n', 300_000)}"`, 'WrongType'],
])('a huge number of %s is reported as a problem in under 8 seconds', (_, text, code) => {
  const outcome = timeDecode(text);
  expect(outcome.codes).toContain(code);
  expect(outcome.ms).toBeLessThan(8_000);
});
