import fc from 'fast-check';
import { withChanges } from '../../../src/policy/change.ts';
import { readPolicyFile, readPolicySpec, type PolicyContent } from '../../../src/policy/content.ts';
import type { Problem } from '../../../src/policy/problem.ts';
import { TYPOS } from '../../typos/rows.ts';
import { lintText } from '../analysis/lint/lint-text.ts';

const HEAD = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy' };
const ofRule = (fields: object) => ({ ...HEAD, rules: [{ level: 'None', ...fields }] });
const inEntry = (...resources: unknown[]) => ({ resources });
const readFile = (policy: object) => readPolicyFile(JSON.stringify(policy));
const readSpec = (policy: object) => readPolicySpec({ policy }, () => ({ line: 1, column: 1 }));

/** Applies one correction after the other. Each must remove its problem, and add no error. */
function corrected(policy: object, read: (policy: object) => PolicyContent = readFile): object {
  const { problems } = read(policy);
  const problem = problems.find(({ changes }) => changes !== undefined);
  if (problem?.changes === undefined) return policy;
  const changed = withChanges(policy, problem.changes);
  const name = ({ code, message }: Problem) => `${code} ${message}`;
  const left = read(changed).problems;
  const errors = left.filter(({ severity }) => severity === 'error').map(name);
  expect(left.map((one) => one.path + name(one))).not.toContain(problem.path + name(problem));
  expect(problems.map(name)).toEqual(expect.arrayContaining(errors));
  return corrected(changed, read);
}

const SURE: [written: object, meant: object][] = [
  [{ user: ['a'] }, { users: ['a'] }],
  [{ user: 'a' }, { users: ['a'] }],
  [{ '“users”': ['a'] }, { users: ['a'] }],
  [{ vebrs: ['get'] }, { verbs: ['get'] }],
  [{ groups: ['system:nodes'] }, { userGroups: ['system:nodes'] }],
  [{ skipStages: ['Panic'] }, { omitStages: ['Panic'] }],
  [{ users: ['a'], user: ['a', 'b'] }, { users: ['a', 'b'] }],
  [{ verbs: 'get, list' }, { verbs: ['get', 'list'] }],
  [{ userGroups: 'Domain Admins' }, { userGroups: ['Domain Admins'] }],
  [{ userGroups: { system: 'nodes' } }, { userGroups: ['system:nodes'] }],
  [{ users: [{ name: 'jane' }, ['a']] }, { users: ['jane', 'a'] }],
  [
    { users: [{ kind: 'ServiceAccount', namespace: 'ci', name: 'a' }] },
    { users: ['system:serviceaccount:ci:a'] },
  ],
  [{ level: false }, {}],
  [{ level: ['Metadata'] }, { level: 'Metadata' }],
  [{ level: '“metadata”' }, { level: 'Metadata' }],
  [{ omitStages: ['ResponseCompleted'] }, { omitStages: ['ResponseComplete'] }],
  [{ omitManagedFields: 'True' }, { omitManagedFields: true }],
  [inEntry('secrets'), inEntry({ group: '', resources: ['secrets'] })],
  [{ resources: '“pods”' }, inEntry({ group: '', resources: ['pods'] })],
  [{ resources: 'deploy' }, inEntry({ group: 'apps', resources: ['deployments'] })],
  [{ resources: { group: 'apps' } }, inEntry({ group: 'apps' })],
  [inEntry(null, { group: 'apps' }), inEntry({ group: 'apps' })],
  [inEntry({ group: 'core' }), inEntry({ group: '' })],
  [inEntry({ group: 'apps/v1' }), inEntry({ group: 'apps' })],
  [inEntry({ apiGroups: ['apps'] }), inEntry({ group: 'apps' })],
  [inEntry({ resources: ['Pods'] }), inEntry({ resources: ['pods'] })],
  [
    inEntry({ group: 'v1', resources: ['secrets', 'jobs'], resourceNames: ['a'] }),
    inEntry(
      { group: '', resources: ['secrets'], resourceNames: ['a'] },
      { group: 'batch', resources: ['jobs'], resourceNames: ['a'] },
    ),
  ],
  [
    { apiGroups: [''], resources: ['secrets'], resourceNames: ['a'] },
    inEntry({ group: '', resources: ['secrets'], resourceNames: ['a'] }),
  ],
  [{ verbs: ['GET', 'list|watch'] }, { verbs: ['get', 'list', 'watch'] }],
  [{ namespaces: ['“Prod”'] }, { namespaces: ['prod'] }],
  [
    { nonResourceURLs: ['healthz', '^/livez.*$', '“/x”'] },
    { nonResourceURLs: ['/healthz', '/livez*', '/x'] },
  ],
  [{ nonResourceURLs: ['/version?timeout=32s'] }, { nonResourceURLs: ['/version'] }],
  [
    { nonResourceURLs: '/x', verbs: ['POST'] },
    { nonResourceURLs: ['/x'], verbs: ['post'] },
  ],
];

test.each(SURE)('%j becomes %j', (written, meant) => {
  expect(corrected(ofRule(written))).toEqual(ofRule(meant));
  expect(readFile(ofRule(meant)).problems).toEqual([]);
});

const UNSURE: object[] = [
  { user: null },
  { user: [] },
  { Level: 'Metadata' },
  { emitStages: ['Panic'] },
  { noNamespaces: ['prod'] },
  { groups: ['apps'] },
  { serviceAccounts: ['robot'] },
  { excludeUsers: ['a'] },
  { users: '' },
  { users: 'CN=jane,O=dev' },
  { users: [{ except: 'jane' }] },
  { users: [{ kind: 'ServiceAccount', name: 'a' }] },
  { users: ['!jane', 'system:serviceaccount:ci:a,b'] },
  { namespaces: [8, 'Prod'] },
  { verbs: '-get -list' },
  { verbs: ['Edit'] },
  { level: 'RequestResp' },
  { level: 'Panic' },
  { omitStages: ['RequestComplete'] },
  { resources: {} },
  inEntry(null),
  inEntry('widgets'),
  inEntry('/api/v1/namespaces/prod/secrets'),
  inEntry({ group: 'knative', resources: ['services'] }),
  inEntry({ resources: ['secrets'], resourceNames: ['prod/db'] }),
  inEntry({ apiGroups: ['', 'apps'], resources: ['pods', 'deployments'], verbs: ['get'] }),
  { group: 'serving.knative.dev', resources: ['services'] },
  { apiGroups: ['*'], resources: ['secrets'] },
  { nonResourceURLs: ['/debug/*/heap', 'pods', '', '/api/v1/nodes'] },
];

test.each(UNSURE)('%j is left to the author', (written) => {
  const { problems } = readFile(ofRule(written));
  expect(problems).not.toEqual([]);
  expect(problems.flatMap(({ changes }) => changes ?? [])).toEqual([]);
});

test.each([
  { rules: [{ level: 'None' }] },
  { ...ofRule({}), apiVersion: 'audit.k8s.io/v1beta1' },
  { ...ofRule({}), kind: 'AuditPolicy' },
  { ...HEAD, rules: ['none'] },
  { ...HEAD, rules: { level: 'None' } },
])('%j becomes a policy', (written) => expect(corrected(written)).toEqual(ofRule({})));

test('a ClusterRole does not become a policy', () => {
  const role = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    rules: [{ verbs: ['get'] }],
  };
  expect(corrected(role)).toBe(role);
});

test('fields that spec.policy ignores or refuses are removed', () => {
  const written = { ...ofRule({}), apiVersion: 'audit.k8s.io/v1beta1', metadata: { name: 'a' } };
  expect(corrected(written, readSpec)).toEqual({ rules: [{ level: 'None' }] });
});

test('the table of typos: each correction leaves a valid policy', () => {
  const results = TYPOS.flatMap(({ id, spec }) => {
    const { policy } = JSON.parse(spec) as { policy: object };
    const result = corrected(policy, readSpec);
    return result === policy ? [] : [[id, ...readSpec(result).problems]];
  });
  expect(results.flat()).toEqual([
    'misspelt-field',
    'misspelt-field-in-resources',
    'misspelt-rules',
    'misspelt-level',
    'text-for-list',
    'misspelt-stage',
    'url-without-slash',
  ]);
});

test('with several mistakes in a rule, each correction still removes its problem', () => {
  const mistake = fc.constantFrom(...SURE.map(([written]) => written), ...UNSURE);
  fc.assert(
    fc.property(fc.array(mistake, { minLength: 2, maxLength: 3 }), (mistakes) => {
      const policy = ofRule(mistakes.reduce((all, one) => ({ ...all, ...one })));
      for (const { changes, path, message } of readFile(policy).problems) {
        if (changes === undefined) continue;
        const { problems } = readFile(withChanges(policy, changes));
        expect(problems).not.toContainEqual(expect.objectContaining({ path, message }));
      }
    }),
    { numRuns: 300, seed: 1 },
  );
});

test('changes are in no JSON, and an object from the API has none', () => {
  const policy = ofRule({ namespaces: ['Prod'] });
  const { problems } = readFile(policy);
  expect(problems[0]?.changes).toHaveLength(1);
  expect(JSON.stringify(problems)).not.toContain('changes');
  expect(readPolicySpec({ policy }).problems.map(({ changes }) => changes)).toEqual(Array(3).fill(undefined));
});

test.each<[object, string]>([
  [{ user: ['a'] }, 'write users'],
  [{ users: ['a'], user: ['b'] }, 'move its entries into "users"'],
  [{ verbs: 'get' }, 'write verbs: [get]'],
  [{ namespaces: ['a,b'] }, 'write a, b'],
  [inEntry('secrets'), 'write {group: "", resources: [secrets]}'],
  [inEntry({ apiGroups: ['apps'] }), 'rename apiGroups to group, and write group: apps'],
])('the hint for %j says what the changes do', (written, hint) =>
  expect(lintText(JSON.stringify(ofRule(written))).findings.map((one) => one.hint)).toContain(hint),
);
