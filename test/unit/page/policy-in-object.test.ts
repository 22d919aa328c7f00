import { gzipSync } from 'node:zlib';
import { renderLintResult } from '../../../src/page/findings.ts';
import { extractPolicy, findRuleLines, readPolicy } from '../../../src/page/read-policy.ts';
import { buildStageRow } from '../../../src/page/suggestions.ts';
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

/** Returns the text that results from applying each offered fix separately. */
const applyFixes = (text: string): string[] =>
  listNotes(text).flatMap(({ edit }) => (edit === undefined ? [] : [applyEdit(text, edit)]));

test('for a policy in a ConfigMap, advice points to the correct line and a fix changes only the policy', () => {
  expect(listNotes(configMap(TYPO))).toContainEqual(
    expect.objectContaining({ line: 10, severity: 'error', action: 'Write users' }),
  );
  // The error and the warning about the lost condition offer the same fix.
  expect(applyFixes(configMap(TYPO))).toEqual([configMap(POLICY), configMap(POLICY)]);
});

test.each([
  ['ConfigMap', configMap(POLICY.replace('None', 'Metadata'))],
  [
    'ClusterAuditPolicy',
    `kind: ClusterAuditPolicy\nspec:\n  policy:\n    rules:\n    - level: Metadata\n    - level: Metadata\n      users: [jane]\nstatus: {}\n`,
  ],
])('a fix removes the last rule of a %s and preserves the text that follows', (_, text) => {
  expect(applyFixes(text)).toContain(text.replace(/ +- level: Metadata\n +users.*\n/, ''));
});

test("the last rule's line range excludes the fields that follow it", () => {
  const text = configMap(POLICY);
  expect(findRuleLines(readPolicy(text), text, 1)).toEqual([9, 10]);
  const json = JSON.stringify({ a: { rules: [{ level: 'None' }] }, b: 1 }, null, 2);
  expect(findRuleLines(readPolicy(json), json, 0)).toEqual([4, 6]);
});

test.each([
  ['a quoted string', `kind: ConfigMap\ndata:\n  policy: ${JSON.stringify(TYPO)}\n`],
  ['a list of quoted strings', `kind: X\nfiles:\n- content: ${JSON.stringify(POLICY)}\n`],
])('the page reports findings but does not offer fixes for a policy in %s', (_, text) => {
  expect(listNotes(text)).toContainEqual(expect.objectContaining({ line: 3 }));
  expect(applyFixes(text)).toEqual([]);
});

test('fixes a list of rules that has no apiVersion or Policy kind', () => {
  const text = 'kind: X\ncustom_rules:\n- level: None\n  user: [jane]\n';
  const corrected = text.replace('user', 'users');
  expect(applyFixes(text)).toEqual([corrected, corrected]);
});

test('the page offers the fix that omits a stage if the policy is in a block scalar, but not if it is in a quoted string', () => {
  const policy = POLICY.replace(/omitStages.*\n/, '');
  const findOfferedEdit = (text: string) => buildStageRow(readPolicy(text), text, '1 MB').edit;
  const text = configMap(policy);
  expect(applyEdit(text, findOfferedEdit(text)!)).toBe(
    text.replace('    rules:', '    omitStages: [RequestReceived]\n    rules:'),
  );
  expect(findOfferedEdit(`kind: ConfigMap\ndata:\n  policy: ${JSON.stringify(policy)}\n`)).toBeUndefined();
});

const MANIFEST = 'kind: ClusterAuditPolicy\nspec: { policy: { rules: [{ level: Metadata }] } }\n';

test.each([
  ['two ConfigMaps', `${configMap(POLICY)}---\n${configMap(TYPO)}`, 'MultipleDocuments', 17],
  ['a ClusterAuditPolicy and a ConfigMap', `${MANIFEST}---\n${configMap(POLICY)}`, 'MultipleDocuments', 6],
  ['a ConfigMap and a ClusterAuditPolicy', `${configMap(POLICY)}---\n${MANIFEST}`, 'MultipleDocuments', 15],
  ['a ClusterAuditPolicy and a policy file', `${MANIFEST}---\n${POLICY}`, 'MultipleDocuments', 4],
  ['a policy file and a ClusterAuditPolicy', `${POLICY}---\n${MANIFEST}`, 'MultipleDocuments', 10],
  ['a ClusterAuditPolicy and a list of rules', `${MANIFEST}---\n- level: None\n`, 'MultipleDocuments', 4],
  [
    'a ClusterAuditPolicy and a compressed policy',
    `${MANIFEST}---\ncontent: ${gzipSync(POLICY).toString('base64')}\n`,
    'MultipleDocuments',
    4,
  ],
  ['a ClusterAuditPolicy and a broken document', `${MANIFEST}---\nrules: "`, 'SyntaxError', 4],
  ['two manifests without a separator', MANIFEST + MANIFEST, 'DuplicateField', 3],
])('a text with %s is invalid, because a policy would stay unchecked', (_, text, code, line) => {
  const { accepted, problems } = readPolicy(text);
  expect(accepted).toBeUndefined();
  expect(problems[0]).toMatchObject({ code, severity: 'error', position: { line } });
  expect(listNotes(text)).toContainEqual(expect.objectContaining({ severity: 'error', line }));
});

test('a policy beside an object without a policy is valid', () => {
  expect(readPolicy(`kind: Namespace\n---\n${MANIFEST}`).accepted?.rules).toBe(1);
});

const SECRET = 'kind: Secret\nstringData: { token: hunter2 }\n';

test.each([
  ['an invalid policy file', `# kind: any\n${TYPO}`, `# kind: any\n${TYPO}`],
  ['a ClusterAuditPolicy', MANIFEST, MANIFEST],
  ['a ConfigMap', configMap(TYPO), TYPO],
  ['a ClusterAuditPolicy and a Secret', `${MANIFEST}---\n${SECRET}`, readPolicy(MANIFEST).accepted?.yaml],
  ['a policy file and a Secret', `${POLICY}---\n${SECRET}`, undefined],
  ['a Secret', SECRET, undefined],
  ['a broken Secret', `${SECRET}"`, undefined],
  [
    'an invalid policy among other values',
    'token: hunter2\naudit: { rules: [{ level: None, a: b }] }',
    undefined,
  ],
])('a link to %s has the policy only, or cannot be made', (_, text, expected) => {
  expect(extractPolicy(text)).toBe(expected);
});

test("if an object does not contain a policy, the page reports the object's kind", () => {
  expect(readPolicy('kind: ConfigMap\ndata: { a: b }\n').problems).toMatchObject([
    { message: 'this is a ConfigMap, and it contains no audit policy' },
  ]);
});
