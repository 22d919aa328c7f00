import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { editText } from '../../../src/analysis/edit/edit-text.ts';
import { checkInput } from '../../../src/cli/input/policies.ts';
import { type Change, insertAt, replaceAt, withChanges } from '../../../src/policy/change.ts';
import { NEWEST_TESTED } from '../../../src/policy/kubernetes-version.ts';

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const read = (text: string, name = 'policy.yaml') =>
  checkInput({ name, text, isNamed: true }, { version: NEWEST_TESTED, isChosen: false })[0]!;
const edit = (text: string, ...changes: Change[]) => editText(text, read(text), changes);
const VERBS = ['rules', 0, 'verbs'];

test.each<[string, string, Change, string]>([
  [
    'a value in a flow sequence',
    '  verbs: [get] # why\n',
    insertAt([...VERBS, 1], 'list'),
    '  verbs: [get, list] # why\n',
  ],
  [
    'a double-quoted value',
    '  verbs: ["get"]\n',
    insertAt([...VERBS, 1], 'list'),
    '  verbs: ["get", "list"]\n',
  ],
  ['a single-quoted value', "  verbs: ['GET']\n", replaceAt([...VERBS, 0], 'get'), "  verbs: ['get']\n"],
  [
    'a value in a block sequence',
    '  verbs:\n  - get # why\n',
    insertAt([...VERBS, 1], 'list'),
    '  verbs:\n  - get # why\n  - list\n',
  ],
  [
    'a value in a multi-line flow sequence',
    '  verbs: [\n    get, # why\n  ]\n',
    insertAt([...VERBS, 1], 'list'),
    '  verbs: [\n    get, # why\n    list\n  ]\n',
  ],
  [
    'replacing one value with two',
    '  verbs: [apply, get]\n',
    replaceAt([...VERBS, 0], 'create', 'patch'),
    '  verbs: [create, patch, get]\n',
  ],
  ['the last value in a list', '  verbs: [get, GET]\n', replaceAt([...VERBS, 1]), '  verbs: [get]\n'],
  [
    'a field with a comment',
    '  verbs: ["*"] # all\n  users: [a]\n',
    replaceAt(VERBS),
    '  # all\n  users: [a]\n',
  ],
  [
    'a name',
    '  "verb": [get]\n',
    { kind: 'rename', at: ['rules', 0, 'verb'], name: 'verbs' },
    '  "verbs": [get]\n',
  ],
  ['a new field', '  users: [a] # why\n', replaceAt(VERBS, ['get']), '  users: [a] # why\n  verbs: [get]\n'],
  [
    'replacing a string with an object',
    '  resources: ["secrets"]\n',
    replaceAt(['rules', 0, 'resources', 0], { resources: ['secrets'] }),
    '  resources: [{resources: ["secrets"]}]\n',
  ],
])('an edit to a policy file produces the expected text: %s', (_, fields, change, expected) => {
  const policy = (text: string) => `${HEAD}rules:\n- level: None\n${text}- level: Metadata\n`;
  expect(edit(policy(fields), change)).toBe(policy(expected));
});

const TWO_RULES = `${HEAD}rules:\n  # Reads.\n  - level: None\n    verbs: [get]\n\n  # The rest.\n  - level: Metadata`;

test("a new rule is inserted above the next rule's comments, and the surrounding spacing is preserved", () => {
  const rule = { level: 'Metadata', resources: [{ group: '', resources: ['secrets'] }] };
  expect(edit(TWO_RULES, insertAt(['rules', 1], rule, 'Secrets.'))).toBe(
    TWO_RULES.replace(
      '  # The rest.',
      '  # Secrets.\n  - level: Metadata\n    resources:\n      - group: ""\n        resources: [secrets]\n\n  # The rest.',
    ),
  );
});

test('moving a rule also moves its comments', () => {
  expect(edit(TWO_RULES, { kind: 'move', at: ['rules', 1], to: 0 })).toBe(
    `${HEAD}rules:\n  # The rest.\n  - level: Metadata\n\n  # Reads.\n  - level: None\n    verbs: [get]`,
  );
});

test('the editor does not remove a rule that has a comment, and does not modify a file that has a duplicate field', () => {
  expect(edit(TWO_RULES, replaceAt(['rules', 0]))).toBeUndefined();
  expect(edit(`${TWO_RULES}\n    level: None\n`, replaceAt(VERBS))).toBeUndefined();
});

const indent = (text: string, by: string) => text.replaceAll(/^(?=.)/gm, by);
const WRAPPINGS: Record<string, (policy: object, yaml: string) => string> = {
  'policy.yaml': (_, yaml) => HEAD + yaml,
  'windows.yaml': (_, yaml) => (HEAD + yaml).replaceAll('\n', '\r\n'),
  'policy.json': (policy) =>
    JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', ...policy }, null, 2),
  'line.json': (policy) => JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', ...policy }),
  'object.yaml': (_, yaml) =>
    `apiVersion: k0rdent.mirantis.com/v1beta1\nkind: ClusterAuditPolicy\nspec:\n  policy:\n${indent(yaml, '    ')}metadata: {name: a}\n`,
  'config-map.yaml': (_, yaml) =>
    `apiVersion: v1\nkind: ConfigMap\ndata:\n  a: |\n${indent(HEAD + yaml, '    ')}  b: c\n`,
  'values.yaml': (_, yaml) => `audit:\n  policy:\n${indent(yaml, '    ')}  enabled: true\n`,
  'script.sh': (_, yaml) => `#!/bin/sh\ncat <<EOF >policy.yaml\n${HEAD}${yaml}EOF\necho "done: $?"\n`,
  'tabs.sh': (_, yaml) => `write() {\n\tcat <<-EOF\n${indent(HEAD + yaml, '\t')}\tEOF\n}\n`,
};
const POLICY = {
  rules: [
    { verbs: ['get', 'list'], level: 'None', users: ['a'] },
    { level: 'Request', resources: [{ group: 'apps', resources: ['deployments'] }, { resources: ['pods'] }] },
    { level: 'Metadata' },
  ],
};
const word = fc.constantFrom('b', 'no', 'a b', 'a: b', '#a', "it's", '[a]', '010', 'system:masters', 'ü');
const change = fc.oneof(
  fc.tuple(fc.nat(1), word).map(([i, one]) => insertAt(['rules', 0, 'users', i], one)),
  fc
    .tuple(fc.nat(3), word)
    .map(([i, one]) => insertAt(['rules', i], { ...POLICY.rules[1], users: [one] }, 'Why.')),
  fc.tuple(fc.nat(2), word).map(([i, one]) => replaceAt(['rules', i, 'userGroups'], [one])),
  fc.tuple(fc.nat(2), fc.nat(2)).map(([i, to]): Change => ({ kind: 'move', at: ['rules', i], to })),
  fc.constantFrom(
    replaceAt(VERBS),
    replaceAt([...VERBS, 0]),
    replaceAt(['rules', 1, 'resources', 1]),
    replaceAt(['rules', 1, 'resources'], [{ group: 'batch' }]),
    replaceAt(['omitStages'], ['RequestReceived']),
  ),
);

test('an edit applies the change and preserves comments in every file format and style', async () => {
  const style = fc.record({
    indentSeq: fc.boolean(),
    collectionStyle: fc.constantFrom('any' as const, 'any' as const, 'flow' as const),
    defaultStringType: fc.constantFrom('PLAIN' as const, 'QUOTE_DOUBLE' as const, 'QUOTE_SINGLE' as const),
  });
  await fc.assert(
    fc.property(fc.constantFrom(...Object.keys(WRAPPINGS)), style, change, (name, options, one) => {
      const rules = stringify(POLICY.rules, { ...options, defaultKeyType: 'PLAIN' });
      const isIndented = options.indentSeq || options.collectionStyle === 'flow';
      const yaml = `rules:\n${indent(rules, isIndented ? '  ' : '')}`.replace(
        /(?:None|get)["']?,?$/gm,
        '$& # why',
      );
      const text = WRAPPINGS[name]!(POLICY, yaml);
      const after = editText(text, read(text, name), [one]) ?? '';
      expect(read(after, name).accepted?.policy).toEqual(withChanges(POLICY, [one]));
      expect(after.match(/# why/g)).toEqual(text.match(/# why/g));
      expect(after.replaceAll('\r\n', '').includes('\n')).toBe(
        name !== 'windows.yaml' && name !== 'line.json',
      );
    }),
    { numRuns: 300 },
  );
});
