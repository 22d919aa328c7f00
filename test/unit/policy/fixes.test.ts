import * as fc from 'fast-check';
import { withChanges } from '../../../src/policy/change.ts';
import { readPolicyFile, readPolicySpec, type PolicyContent } from '../../../src/policy/content.ts';
import type { Problem } from '../../../src/policy/problem.ts';
import { TYPOS } from '../../typos/rows.ts';
import { lintText } from '../analysis/lint/lint-text.ts';

const HEAD = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy' };
const withRule = (fields: object) => ({ ...HEAD, rules: [{ level: 'None', ...fields }] });
const withResources = (...resources: unknown[]) => ({ resources });
const readFile = (policy: object) => readPolicyFile(JSON.stringify(policy));
const readSpec = (policy: object) => readPolicySpec({ policy }, () => ({ line: 1, column: 1 }));

/** Applies fixes one at a time. Each fix must resolve its problem without introducing an error. */
function applyFixes(policy: object, read: (policy: object) => PolicyContent = readFile): object {
  const { problems } = read(policy);
  const problem = problems.find(({ changes }) => changes !== undefined);
  if (problem?.changes === undefined) return policy;
  const changed = withChanges(policy, problem.changes);
  const name = ({ code, message }: Problem) => `${code} ${message}`;
  const left = read(changed).problems;
  const errors = left.filter(({ severity }) => severity === 'error').map(name);
  expect(left.map((one) => one.path + name(one))).not.toContain(problem.path + name(problem));
  expect(problems.map(name)).toEqual(expect.arrayContaining(errors));
  return applyFixes(changed, read);
}

const FIXABLE: [written: object, meant: object][] = [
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
  [withResources('secrets'), withResources({ group: '', resources: ['secrets'] })],
  [{ resources: '“pods”' }, withResources({ group: '', resources: ['pods'] })],
  [{ resources: 'deploy' }, withResources({ group: 'apps', resources: ['deployments'] })],
  [{ resources: { group: 'apps' } }, withResources({ group: 'apps' })],
  [withResources(null, { group: 'apps' }), withResources({ group: 'apps' })],
  [withResources({ group: 'core' }), withResources({ group: '' })],
  [withResources({ group: 'apps/v1' }), withResources({ group: 'apps' })],
  [withResources({ apiGroups: ['apps'] }), withResources({ group: 'apps' })],
  [withResources({ resources: ['Pods'] }), withResources({ resources: ['pods'] })],
  [
    withResources({ group: 'v1', resources: ['secrets', 'jobs'], resourceNames: ['a'] }),
    withResources(
      { group: '', resources: ['secrets'], resourceNames: ['a'] },
      { group: 'batch', resources: ['jobs'], resourceNames: ['a'] },
    ),
  ],
  [
    { apiGroups: [''], resources: ['secrets'], resourceNames: ['a'] },
    withResources({ group: '', resources: ['secrets'], resourceNames: ['a'] }),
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

test.each(FIXABLE)('the automatic fix changes %j to %j', (written, meant) => {
  expect(applyFixes(withRule(written))).toEqual(withRule(meant));
  expect(readFile(withRule(meant)).problems).toEqual([]);
});

const AMBIGUOUS: object[] = [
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
  withResources(null),
  withResources('widgets'),
  withResources('/api/v1/namespaces/prod/secrets'),
  withResources({ group: 'knative', resources: ['services'] }),
  withResources({ resources: ['secrets'], resourceNames: ['prod/db'] }),
  withResources({ apiGroups: ['', 'apps'], resources: ['pods', 'deployments'], verbs: ['get'] }),
  { group: 'serving.knative.dev', resources: ['services'] },
  { apiGroups: ['*'], resources: ['secrets'] },
  { nonResourceURLs: ['/debug/*/heap', 'pods', '', '/api/v1/nodes'] },
];

test.each(AMBIGUOUS)('the mistake in %j is not fixed automatically', (written) => {
  const { problems } = readFile(withRule(written));
  expect(problems).not.toEqual([]);
  expect(problems.flatMap(({ changes }) => changes ?? [])).toEqual([]);
});

test.each([
  { rules: [{ level: 'None' }] },
  { ...withRule({}), apiVersion: 'audit.k8s.io/v1beta1' },
  { ...withRule({}), kind: 'AuditPolicy' },
  { ...HEAD, rules: ['none'] },
  { ...HEAD, rules: { level: 'None' } },
])('fixing %j automatically results in a valid policy', (written) =>
  expect(applyFixes(written)).toEqual(withRule({})),
);

test('the automatic fixes do not convert a ClusterRole to a policy', () => {
  const role = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    rules: [{ verbs: ['get'] }],
  };
  expect(applyFixes(role)).toBe(role);
});

test('the automatic fixes remove fields that spec.policy ignores or rejects', () => {
  const written = { ...withRule({}), apiVersion: 'audit.k8s.io/v1beta1', metadata: { name: 'a' } };
  expect(applyFixes(written, readSpec)).toEqual({ rules: [{ level: 'None' }] });
});

test('applying the automatic fix to each sample typo results in a valid policy', () => {
  const results = TYPOS.flatMap(({ id, spec }) => {
    const { policy } = JSON.parse(spec) as { policy: object };
    const result = applyFixes(policy, readSpec);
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

test('each automatic fix resolves the corresponding problem, even if the rule has several mistakes', async () => {
  const mistake = fc.constantFrom(...FIXABLE.map(([written]) => written), ...AMBIGUOUS);
  await fc.assert(
    fc.property(fc.array(mistake, { minLength: 2, maxLength: 3 }), (mistakes) => {
      const policy = withRule(mistakes.reduce((all, one) => ({ ...all, ...one })));
      for (const { changes, path, message } of readFile(policy).problems) {
        if (changes === undefined) continue;
        const { problems } = readFile(withChanges(policy, changes));
        expect(problems).not.toContainEqual(expect.objectContaining({ path, message }));
      }
    }),
    { numRuns: 300, seed: 1 },
  );
});

test('automatic fixes are omitted from JSON output, and are not computed for objects read from the API server', () => {
  const policy = withRule({ namespaces: ['Prod'] });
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
  [withResources('secrets'), 'write {group: "", resources: [secrets]}'],
  [withResources({ apiGroups: ['apps'] }), 'rename apiGroups to group, and write group: apps'],
])('the hint for %j matches the fix that is applied', (written, hint) =>
  expect(lintText(JSON.stringify(withRule(written))).findings.map((one) => one.hint)).toContain(hint),
);
