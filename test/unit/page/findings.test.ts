import { stringify } from 'yaml';
import { applyEdit } from '../../../src/analysis/edit/edit-text.ts';
import { renderLintResult } from '../../../src/page/findings.ts';
import { readPolicy } from '../../../src/page/read-policy.ts';

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n';

test.each([
  ['an empty editor', '', 'There is no policy yet.</summary>'],
  ['a missing field', HEAD.replace(/api.*\n/, ''), 'apiVersion is missing'],
  ['a missing level', `${HEAD}- users: [jane]\n`, 'level: Required value'],
  ['a level that is too low', `${HEAD}- level: Metadata\n`, 'Changes to RBAC are recorded'],
])('the finding for %s is a sentence that preserves the spelling of field names', (_, text, expected) => {
  expect(renderLintResult(text, readPolicy(text)).findings).toContain(`<summary>${expected}`);
});

test('advice on the web page never mentions a preset or a CLI option', () => {
  const secretsOnly = `${HEAD}- level: Metadata\n  resources: [{group: '', resources: [secrets]}]\n`;
  const advice = [`${HEAD}- level: Metadata\n`, secretsOnly].flatMap((text) =>
    renderLintResult(text, readPolicy(text)).notes.flatMap(({ details, action }) => [...details, action]),
  );
  expect(advice).toContain('Add rules with level: None above this rule');
  expect(advice).toContainEqual(
    expect.stringMatching(/^Record them in rules at the end.*nonResourceURLs\.$/),
  );
  expect(advice.filter((text) => /preset|--/.test(text))).toEqual([]);
});

test('findings include violations of the minimum requirements, and invalid requirements are reported', () => {
  const text = `${HEAD}- level: None\n  users: [robot]\n- level: Metadata\n`;
  const withMinimum = (rules: string) => renderLintResult(text, readPolicy(text), HEAD + rules);
  expect(withMinimum('# Everything.\n- level: Metadata\n').findings).toContain(
    'The minimum requires Metadata',
  );
  expect(withMinimum('- level: Loud\n').minimum).toContain('not a valid minimum');
});

test('the minimum requirements can be provided as a ConfigMap manifest', () => {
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
  expect(withKey('refuse').findings).toMatch(
    />error<.*\s*<details>\s*<summary>.*The minimum requires Metadata/,
  );
  expect(withKey('warn').findings).toMatch(
    />warning<.*\s*<details>\s*<summary>.*The minimum requires Metadata/,
  );
  expect(withKey('minimum.yaml').minimum).toContain('the webhook would ignore this minimum');
});

test('a single fix button corrects a field that is misspelled and should also be a list', () => {
  const text = `${HEAD}- level: None\n  user: jane\n- level: Metadata\n`;
  const [first] = renderLintResult(text, readPolicy(text)).notes;
  expect(applyEdit(text, first!.edit!)).toBe(text.replace('user: jane', 'users: [jane]'));
});

test.each([
  ['user: [a]', ['Write users', 'Restore the condition: rename user to users'], true],
  [
    'users: [a]\n  users: [b]',
    ['Keep one of the two fields, and move the entries of the other into it.'],
    false,
  ],
])('gives actionable advice for %j', (field, advice, hasButton) => {
  const text = `${HEAD}- level: None\n  ${field}\n- level: Metadata\n`;
  const { notes } = renderLintResult(text, readPolicy(text));
  expect(notes.map((note) => [note.edit ? note.action : note.details[0], note.edit !== undefined])).toEqual(
    advice.map((expected) => [expected, hasButton]),
  );
});

test('the page does not offer a fix that would violate the minimum requirements', () => {
  const text = `${HEAD}- level: Metadata\n`;
  const dropsNoise = (minimum?: string) =>
    renderLintResult(text, readPolicy(text), minimum).notes.some(({ edit }) =>
      edit?.text.includes('level: None'),
    );
  expect([dropsNoise(), dropsNoise(`${HEAD}# Everything.\n- level: Metadata\n`)]).toEqual([true, false]);
});

test('the page describes the side effect of a fix that lint --fix would skip', () => {
  const text = `${HEAD}- level: Metadata\n`;
  expect(renderLintResult(text, readPolicy(text)).findings).toMatch(
    /<p>This fix omits the stage RequestReceived of user=.*<\/p>\s*<button/,
  );
});
