import { stringify } from 'yaml';
import { applyEdit } from '../../../src/analysis/edit/edit-text.ts';
import { renderLintResult } from '../../../src/page/findings.ts';
import { readPolicy } from '../../../src/page/read-policy.ts';

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n';

test.each([
  ['an empty text', '', 'There is no policy yet.\n<b>Paste one, or choose an example.</b>'],
  ['a missing field', HEAD.replace(/api.*\n/, ''), 'apiVersion is missing'],
  ['a missing level', `${HEAD}- users: [jane]\n`, 'level: Required value'],
  ['advice of lint about a level', `${HEAD}- level: Metadata\n`, 'Changes of RBAC are recorded'],
])('%s: the finding is a sentence, and names fields as they are written', (_, text, expected) => {
  expect(renderLintResult(text, readPolicy(text)).findings).toContain(`</a>: ${expected}`);
});

test('no advice names a preset or an option of the command line', () => {
  const some = `${HEAD}- level: Metadata\n  resources: [{group: '', resources: [secrets]}]\n`;
  const advice = [`${HEAD}- level: Metadata\n`, some].flatMap((text) =>
    renderLintResult(text, readPolicy(text)).notes.map((note) => note.advice),
  );
  expect(advice).toContain('add rules with level: None above this rule');
  expect(advice).toContainEqual(expect.stringMatching(/^record them in rules at the end.*nonResourceURLs$/));
  expect(advice.filter((one) => /preset|--/.test(one))).toEqual([]);
});

test('the findings include a minimum, and an invalid one is named', () => {
  const text = `${HEAD}- level: None\n  users: [robot]\n- level: Metadata\n`;
  const withMinimum = (rules: string) => renderLintResult(text, readPolicy(text), HEAD + rules);
  expect(withMinimum('# Everything.\n- level: Metadata\n').findings).toContain(
    'The minimum requires Metadata',
  );
  expect(withMinimum('- level: Loud\n').minimum).toContain('not a valid minimum');
});

test('the minimum can be the manifest of its ConfigMap', () => {
  const text = `${HEAD}- level: None\n  users: [robot]\n- level: Metadata\n`;
  const withKey = (key: string) => {
    const data = { [key]: `${HEAD}# Everything.\n- level: Metadata\n` };
    const manifest = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'audit-policy-minimum' },
      data,
    };
    return renderLintResult(text, readPolicy(text), stringify(manifest));
  };
  expect(withKey('refuse').findings).toMatch(/>error<.*The minimum requires Metadata/);
  expect(withKey('warn').findings).toMatch(/>warning<.*The minimum requires Metadata/);
  expect(withKey('minimum.yaml').minimum).toContain('the webhook would ignore this minimum');
});

test('one button corrects a field that is misspelt and no list', () => {
  const text = `${HEAD}- level: None\n  user: jane\n- level: Metadata\n`;
  const [first] = renderLintResult(text, readPolicy(text)).notes;
  expect(applyEdit(text, first!.edit!)).toBe(text.replace('user: jane', 'users: [jane]'));
});

test.each([
  ['user: [a]', ['write users', 'give the rule its condition back: rename user to users'], true],
  [
    'users: [a]\n  users: [b]',
    ['keep one of the two fields, and move the entries of the other into it'],
    false,
  ],
])('the advice for %j says what to do', (field, advice, hasButton) => {
  const text = `${HEAD}- level: None\n  ${field}\n- level: Metadata\n`;
  const { notes } = renderLintResult(text, readPolicy(text));
  expect(notes.map((note) => [note.advice, note.edit !== undefined])).toEqual(
    advice.map((one) => [one, hasButton]),
  );
});

test('advice that would break the minimum gets no button', () => {
  const text = `${HEAD}- level: Metadata\n`;
  const dropsNoise = (minimum?: string) =>
    renderLintResult(text, readPolicy(text), minimum).notes.some(({ edit }) =>
      edit?.text.includes('level: None'),
    );
  expect([dropsNoise(), dropsNoise(`${HEAD}# Everything.\n- level: Metadata\n`)]).toEqual([true, false]);
});

test('a button that --fix would not press says what changes', () => {
  const text = `${HEAD}- level: Metadata\n`;
  expect(renderLintResult(text, readPolicy(text)).findings).toMatch(
    /<\/button>\s*<p class="note">This change omits the stage RequestReceived of user=/,
  );
});
