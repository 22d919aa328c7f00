import * as fc from 'fast-check';
import { parse } from 'yaml';
import { listRelevantOperations } from '../../../../src/analysis/lint/enforcement/operations.ts';
import { findGaps } from '../../../../src/analysis/lint/enforcement/search.ts';
import { lintPolicy } from '../../../../src/analysis/lint/lint.ts';
import { readPolicySpec } from '../../../../src/policy/content.ts';
import { evaluate } from '../../../../src/policy/evaluate.ts';
import { KNOWN_RESOURCES, READS, WRITES } from '../../../../src/policy/kubernetes-api.ts';
import { parseRequest } from '../../../../src/policy/request-path.ts';
import type { PolicyRule } from '../../../../src/policy/types.ts';
import { readYamlBlock } from '../../../support/shown-commands.ts';
import { admit, readOffer } from './enforcement.ts';

const GUIDE = (parse(readYamlBlock('docs/gaps.md', 'rules:')) as { rules: PolicyRule[] }).rules;
const RELEVANT = GUIDE.slice(0, 2);
const ALL = { level: 'Metadata' };
const NONE = { level: 'None' };
const ANONYMOUS = { ...NONE, users: ['system:anonymous'] };
const LOGGED_IN = { userGroups: ['system:authenticated'] };
const on = (...resources: string[]) => ({ resources: [{ resources }] });
const PODS = { ...ALL, ...on('pods') };
const BUILT_IN = {
  ...ALL,
  resources: [...new Set(KNOWN_RESOURCES.map(({ group }) => group))].map((group) => ({ group })),
};
const lint = (rules: PolicyRule[], id = 'AP050') =>
  lintPolicy(readPolicySpec({ policy: { rules } }), { onlyIds: new Set([id]) }).findings;

describe.each<[string, string, PolicyRule[], PolicyRule]>([
  ['anonymous requests', 'after a rule for Pods', [PODS], ANONYMOUS],
  ['anonymous requests', 'after a rule for all built-in APIs', [BUILT_IN], ANONYMOUS],
  [
    'anonymous requests',
    'by group',
    [{ ...ALL, verbs: READS }],
    { ...NONE, userGroups: ['system:unauthenticated'] },
  ],
  ['anonymous requests', 'in one namespace', [], { ...ANONYMOUS, namespaces: ['vault'] }],
  ['anonymous requests', 'for Secrets', [], { ...ANONYMOUS, ...on('secrets') }],
  ['failed logins', 'for one verb', RELEVANT, { ...NONE, verbs: ['watch'] }],
  ['failed logins', 'after a rule for all users', [{ ...ALL, ...LOGGED_IN }], { ...NONE, ...on('secrets') }],
])('a rule that drops %s %s', (name, _, earlier, rule) => {
  const policy = { rules: [...earlier, rule, ALL] };

  test('is denied until it is accepted, and AP050 reports it', () => {
    const { message } = admit(policy, { before: { rules: [...earlier, ALL] } });
    expect(message).toContain(`rule ${earlier.length + 1} drops ${name}`);
    expect(admit(policy).allowed).toBe(false);
    expect(admit(policy, { accepted: readOffer(message) }).allowed).toBe(true);
    expect(lint(policy.rules)[0]?.message).toContain(name);
  });

  test('leaves a stored policy editable once it is accepted', () => {
    const edited = { rules: [{ ...NONE, ...on('events') }, ...policy.rules] };
    const { message } = admit(edited, { before: policy });
    expect(admit(edited, { before: policy, accepted: readOffer(message) }).allowed).toBe(true);
  });
});

test('anonymous health checks may be dropped', () => {
  const rules = [PODS, { ...ANONYMOUS, nonResourceURLs: ['/healthz*'] }, ALL];
  expect([admit({ rules }).allowed, lint(rules)]).toEqual([true, []]);
});

test('an earlier rule does not hide an omitted stage of failed logins', () => {
  const rules = [PODS, { ...ALL, omitStages: ['ResponseStarted'] }];
  expect(admit({ rules }).message).toMatch(/^rule 2 drops failed logins.*Omit no stage/);
  expect(lint(rules, 'AP031')).toHaveLength(1);
});

test('whatever comes earlier, a rule that newly drops a request without a login is found', async () => {
  const some = <T>(...values: T[]) => fc.oneof(fc.constant([]), fc.subarray(values));
  const scope = {
    verbs: some('get', 'list', 'delete'),
    namespaces: some('default', 'a'),
    userGroups: some('system:authenticated', 'system:unauthenticated'),
  };
  const earlier = fc.record({
    ...scope,
    level: fc.constant('Metadata'),
    resources: some({ group: '' }, { group: 'apps' }),
  });
  const requests = [
    { user: null, groups: [] },
    { user: 'system:anonymous', groups: ['system:unauthenticated'] },
  ].flatMap((user) =>
    ['default', 'a', 'b'].flatMap((namespace) =>
      ['get', 'list', 'delete', 'patch'].map((verb) => ({
        ...parseRequest('get', '/apis/b.io/v1/cats'),
        ...user,
        namespace,
        verb,
      })),
    ),
  );
  await fc.assert(
    fc.property(fc.array(earlier, { maxLength: 3 }), fc.record(scope), (first, dropped) => {
      const rules = [PODS, ...first, { ...NONE, ...dropped }, ALL];
      const isLost = requests.some((request) => evaluate({ rules }, request).level === 'None');
      const { gaps } = findGaps({ rules }, { before: { rules: rules.toSpliced(-2, 1) } });
      expect(gaps.some(({ unauthenticated }) => unauthenticated)).toBe(isLost);
      expect(lint(rules).some(({ hint }) => /health checks|add userGroups|write level/.test(hint))).toBe(
        isLost,
      );
    }),
  );
});

test.each<[string, PolicyRule[]]>([
  ['drops-9abdb464', [ANONYMOUS, ALL]],
  ['drops-cada2047', [{ ...NONE, namespaces: ['lab'] }, ALL]],
  ['drops-9d94dfc6', [PODS, { ...NONE, verbs: READS }, ALL]],
  ['drops-118f971f', [PODS]],
])('the id %s of 0.10.0 still accepts its rule, in a new policy and in an edit', (accepted, rules) => {
  expect(readOffer(admit({ rules }).message)).toBe(accepted);
  // This edit newly loses only requests without a login.
  const before = { rules: [{ ...ALL, ...on('nodes') }, ...rules] };
  expect(admit({ rules }, { before }).allowed).toBe(false);
  for (const options of [{}, { before }])
    expect(admit({ rules }, { ...options, accepted }).allowed).toBe(true);
});

test('the id for requests without a login accepts neither another verb nor a lost protection', () => {
  const secrets = { ...ALL, ...on('secrets') };
  const watches = { ...ANONYMOUS, verbs: ['watch'] };
  const isAccepted = (...rules: PolicyRule[]) =>
    admit({ rules: [...rules, ALL] }, { accepted: 'drops-b8076124' }).allowed;
  expect(isAccepted(secrets, PODS, watches)).toBe(true);
  expect(isAccepted(PODS, { ...ALL, verbs: WRITES }, secrets, watches)).toBe(true);
  expect(isAccepted(secrets, PODS, { ...watches, verbs: ['watch', 'list'] })).toBe(false);
  expect(isAccepted(secrets, watches)).toBe(false);
});

describe('following a denial', () => {
  const bodies = { level: 'Request', verbs: WRITES, ...on('pods') };
  const [reads, writes] = [
    { ...NONE, verbs: READS },
    { ...ALL, verbs: WRITES },
  ];
  const listing = { user: 'jane', groups: LOGGED_IN.userGroups, ...parseRequest('get', '/api/v1/pods') };

  test.each<[string, PolicyRule[], RegExp, PolicyRule[]]>([
    [
      'drops reads',
      [bodies, ...RELEVANT, reads, ALL],
      /\)\. Add userGroups: \[system:authenticated\] to this rule\. Keep dropping health checks/,
      [bodies, ...RELEVANT, { ...reads, ...LOGGED_IN }, ALL],
    ],
    [
      'records only writes',
      [writes],
      /Add a rule that .* end with a rule at level None for userGroups: \[system:authenticated\], and "- level: Metadata".*docs gaps/,
      [writes, ...GUIDE],
    ],
  ])('repairs a policy that %s, and records no more lists', (_, rules, advice, repaired) => {
    expect(admit({ rules }).message).toMatch(advice);
    expect(admit({ rules: repaired }).allowed).toBe(true);
    expect(evaluate({ rules: repaired }, listing).level).toBe('None');
  });

  test.each([
    ['record the reads of Pods', { ...writes, ...on('secrets', 'pods') }, on('secrets')],
    ['record the content of Secrets', { level: 'Request', verbs: ['get'], ...on('secrets') }, on('secrets')],
    [
      'leave a resource out',
      { ...ALL, verbs: ['create'], ...on('nodes/proxy') },
      on('nodes/proxy', 'pods/proxy'),
    ],
  ])('adds no verbs that would %s', (_, rule, dropped) => {
    expect(admit({ rules: [rule, { ...NONE, ...dropped }, ALL] }).message).toContain('Narrow that rule');
  });

  test('does not remove the only user of a rule, which would then drop everybody', () => {
    expect(admit({ rules: [{ ...ANONYMOUS, namespaces: ['a'] }, ALL] }).message).toContain(
      'Remove this rule',
    );
  });
});

describe("the guide's rules", () => {
  test.each(['baseline', 'cis', 'pci'] as const)('have no gap under %s', (profile) => {
    expect(findGaps({ rules: GUIDE }, { profiles: [profile] })).toEqual({ gaps: [], isUndecided: false });
  });

  test('list only security-relevant resources', () => {
    const relevant = listRelevantOperations().map(({ key }) => key.split(' ')[1]);
    for (const { group = '', resources } of RELEVANT.flatMap((rule) => rule.resources ?? []))
      for (const name of resources ??
        KNOWN_RESOURCES.filter((each) => each.group === group).map(({ resource }) => resource))
        expect(relevant).toContain(`${group}/${name}`);
  });
});
