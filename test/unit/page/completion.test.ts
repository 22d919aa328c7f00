import { findCompletions } from '../../../src/page/completion.ts';
import { HTTP_METHODS, RESOURCE_VERBS } from '../../../src/policy/kubernetes-api.ts';
import { LEVELS, STAGES } from '../../../src/policy/types.ts';

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const RULE_FIELDS = [
  'users',
  'userGroups',
  'verbs',
  'resources',
  'namespaces',
  'nonResourceURLs',
  'omitStages',
  'omitManagedFields',
];

/** `‸` marks the cursor. */
const complete = (text: string) => findCompletions(text.replace('‸', ''), text.indexOf('‸'));
const listLabels = (text: string) => complete(text)?.options.map(({ label }) => label);

describe.each([
  ['a Policy', (policy: string) => HEAD + policy],
  [
    'a ClusterAuditPolicy',
    (policy: string) => `kind: ClusterAuditPolicy\nspec:\n  policy:\n${policy.replaceAll(/^/gm, '    ')}`,
  ],
])('in %s', (_, wrap) => {
  test.each<[string, string, readonly string[] | undefined]>([
    ['a level', 'rules:\n- level: ‸', LEVELS],
    ['a quoted level', 'rules:\n- level: "Me‸"', LEVELS],
    ['the first field of a rule', 'rules:\n  - ‸', ['level', ...RULE_FIELDS]],
    ['a field between rules', 'rules:\n- level: None\n  us‸\n- level: Metadata', RULE_FIELDS],
    ['a field in a flow mapping', 'rules: [{level: None, ‸}]', RULE_FIELDS],
    ['a field of resources', 'rules:\n- resources:\n  - group: ""\n    ‸', ['resources', 'resourceNames']],
    ['a verb in an unclosed list', 'rules:\n- verbs: [get, ‸\n- level: None', RESOURCE_VERBS],
    ['a verb in a block list', 'rules:\n- verbs:\n  - get\n  - ‸', RESOURCE_VERBS],
    ['a verb for a URL', 'rules:\n- verbs: [‸]\n  nonResourceURLs: [/metrics]', HTTP_METHODS],
    ['a stage of the policy', 'omitStages: [‸]', STAGES],
    ['a stage of a rule', 'rules:\n- omitStages:\n  - Req‸', STAGES],
    ['a user', 'rules:\n- users: [‸]', undefined],
    ['a comment', 'rules:\n- level: None # le‸', undefined],
    ['an unknown field', 'other:\n  level: ‸', undefined],
    ['a document with an unresolved alias', 'omitStages: *stages\nrules:\n- level: ‸', undefined],
  ])('suggests the completions that the schema allows for %s', (_, policy, expected) => {
    expect(listLabels(wrap(policy))).toEqual(expected);
  });
});

test('apiVersion, kind and metadata are suggested next to "rules" only in a Policy document', () => {
  expect(listLabels('rules: []\n‸')).toEqual([
    'apiVersion',
    'kind',
    'metadata',
    'omitStages',
    'omitManagedFields',
  ]);
  expect(listLabels('spec:\n  policy:\n    rules: []\n    ‸\nkind: ClusterAuditPolicy')).toEqual([
    'omitStages',
    'omitManagedFields',
  ]);
});

test('completion uses the kind of the YAML document that contains the cursor', () => {
  expect(listLabels(`kind: Role\nrules:\n- ‸\n---\n${HEAD}`)).toBeUndefined();
  expect(listLabels(`kind: Role\n---\n${HEAD}omitStages: [‸]`)).toEqual(STAGES);
});

test.each([
  ['- le‸', '- level: '],
  ['- le‸vl: None', '- level: None'],
  ['- verbs: g‸', '- verbs: [get]'],
  ['- verbs: [g‸e, list]', '- verbs: [get, list]'],
])('the first suggestion turns %j into %j', (rule, expected) => {
  const text = `rules:\n${rule}`;
  const { from, to, options } = complete(text)!;
  const plain = text.replace('‸', '');
  expect(plain.slice(0, from) + options[0]!.apply + plain.slice(to)).toBe(`rules:\n${expected}`);
});
