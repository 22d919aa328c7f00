import { renderLintResult } from '../../../src/page/findings.ts';
import { findRuleLines, readPolicy } from '../../../src/page/read-policy.ts';
import { buildOmitStageRow } from '../../../src/page/suggestions.ts';
import { applyEdit } from '../../../src/analysis/edit/edit-text.ts';

const POLICY = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
- level: Metadata
- level: None
  users: [jane]
`;
const TYPO = POLICY.replace('users', 'user');

/** Returns a ConfigMap with a policy before its other fields. */
const configMap = (policy: string): string =>
  `data:\n  policy: |\n${policy.replaceAll(/^(?=.)/gm, '    ')}  other: text\nkind: ConfigMap\napiVersion: v1\n`;

const listNotes = (text: string) => renderLintResult(text, readPolicy(text)).notes;

/** Returns the text after a click on each advice. */
const applyFixes = (text: string): string[] =>
  listNotes(text).flatMap(({ edit }) => (edit === undefined ? [] : [applyEdit(text, edit)]));

test('a policy in a ConfigMap: the advice is at its line, and a click changes only the policy', () => {
  expect(listNotes(configMap(TYPO))).toContainEqual(
    expect.objectContaining({ line: 10, severity: 'error', advice: 'write users' }),
  );
  // The error and the warning about the lost condition offer the same correction.
  expect(applyFixes(configMap(TYPO))).toEqual([configMap(POLICY), configMap(POLICY)]);
});

test.each([
  ['ConfigMap', configMap(POLICY.replace('None', 'Metadata'))],
  [
    'ClusterAuditPolicy',
    `kind: ClusterAuditPolicy\nspec:\n  policy:\n    rules:\n    - level: Metadata\n    - level: Metadata\n      users: [jane]\nstatus: {}\n`,
  ],
])('a click removes the last rule of a %s, and what follows stays', (_, text) => {
  expect(applyFixes(text)).toContain(text.replace(/ +- level: Metadata\n +users.*\n/, ''));
});

test('the lines of the last rule end before other fields', () => {
  const text = configMap(POLICY);
  expect(findRuleLines(readPolicy(text), text, 1)).toEqual([9, 10]);
  const json = JSON.stringify({ a: { rules: [{ level: 'None' }] }, b: 1 }, null, 2);
  expect(findRuleLines(readPolicy(json), json, 0)).toEqual([4, 6]);
});

test.each([
  ['a text in quotation marks', `kind: ConfigMap\ndata:\n  policy: ${JSON.stringify(TYPO)}\n`],
  ['a list of quoted texts', `kind: X\nfiles:\n- content: ${JSON.stringify(POLICY)}\n`],
])('%s: findings without a click', (_, text) => {
  expect(listNotes(text)).toContainEqual(expect.objectContaining({ line: 3 }));
  expect(applyFixes(text)).toEqual([]);
});

test('a click corrects rules without a head', () => {
  const text = 'kind: X\ncustom_rules:\n- level: None\n  user: [jane]\n';
  const corrected = text.replace('user', 'users');
  expect(applyFixes(text)).toEqual([corrected, corrected]);
});

test('a stage to leave out is offered for a policy in a block, and not for a text in quotation marks', () => {
  const policy = POLICY.replace(/omitStages.*\n/, '');
  const findOfferedEdit = (text: string) => buildOmitStageRow(readPolicy(text), text, '1 MB').edit;
  const text = configMap(policy);
  expect(applyEdit(text, findOfferedEdit(text)!)).toBe(
    text.replace('    rules:', '    omitStages: [RequestReceived]\n    rules:'),
  );
  expect(findOfferedEdit(`kind: ConfigMap\ndata:\n  policy: ${JSON.stringify(policy)}\n`)).toBeUndefined();
});

test('two ConfigMaps: the page reads the first and says so', () => {
  const { accepted, problems } = readPolicy(`${configMap(POLICY)}---\n${configMap(TYPO)}`);
  expect(accepted?.rules).toBe(2);
  expect(problems).toMatchObject([{ code: 'MultipleDocuments', position: { line: 17 } }]);
});

test('an object without a policy: the only finding names its kind', () => {
  expect(readPolicy('kind: ConfigMap\ndata: { a: b }\n').problems).toMatchObject([
    { message: 'this is a ConfigMap, and no audit policy is in it' },
  ]);
});
