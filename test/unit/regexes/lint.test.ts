import { Linter } from 'eslint';
import { KNOWN_OPENING } from '../../../src/logs/redaction/errors.ts';
import { EXPRESSIONS } from '../../../src/logs/redaction/passwords.ts';
import { SECRET_MARK } from '../../../src/logs/redaction/candidates.ts';
import { HEAD, TAIL } from '../../../src/logs/search/skim.ts';

/** Returns the IDs of the ESLint rules that reject this expression in src/. */
async function lintExpression(expression: string): Promise<(string | null)[]> {
  const path = '../../../eslint.config.mjs';
  const { default: config } = (await import(path)) as { default: Linter.Config[] };
  const rules = config.filter(({ plugins }) => plugins?.regexp !== undefined);
  return new Linter()
    .verify(`export default ${expression};`, rules, { filename: 'src/a.ts' })
    .map(({ ruleId }) => ruleId);
}

test.each([
  ['/0+$/', 'regexp/no-super-linear-move'],
  ['/(\\s*)x/', 'regexp/no-super-linear-move'],
  ['/[^a-z0-9]+$/', 'regexp/no-super-linear-move'],
  ['/^.*-.*-[ab]$/', 'regexp/no-super-linear-backtracking'],
  ['/^(a+)+b/', 'regexp/no-super-linear-backtracking'],
  ['new RegExp(globalThis.name)', 'no-restricted-syntax'],
  ['RegExp(globalThis.name)', 'no-restricted-syntax'],
])('ESLint rejects %s in the source code', async (expression, rule) => {
  expect(await lintExpression(expression)).toEqual([rule]);
});

test('ESLint accepts a regular expression that runs in linear time', async () => {
  expect(await lintExpression('/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/')).toEqual([]);
});

test('the expressions that skim a log line run in linear time', async () => {
  expect(await lintExpression(`[${String(HEAD)}, ${String(TAIL)}]`)).toEqual([]);
});

test('the expressions of the redaction run in linear time', async () => {
  const expressions = [new RegExp(KNOWN_OPENING), SECRET_MARK, ...Object.values(EXPRESSIONS)];
  expect(await lintExpression(`[${expressions.join()}]`)).toEqual([]);
});
