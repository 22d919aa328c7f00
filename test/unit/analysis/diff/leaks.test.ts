import { diffRequests } from '../../../../src/analysis/diff/changes.ts';
import { formatResource } from '../../../../src/analysis/request-space/describe.ts';
import type { PolicyRule } from '../../../../src/policy/types.ts';

const CATCH_ALL = { level: 'Metadata' };
const SECRETS = { resources: [{ resources: ['secrets'] }] };
const TOKENS = { resources: [{ resources: ['serviceaccounts/token'] }] };
const buildRule = (level: string, fields: Partial<PolicyRule> = SECRETS): PolicyRule => ({
  level,
  ...fields,
});

test.each<[string, PolicyRule[], PolicyRule[], string[]]>([
  ['level Request', [], [buildRule('Request')], ['create secrets']],
  ['level RequestResponse', [], [buildRule('RequestResponse')], ['get secrets']],
  ['responses, too', [buildRule('Request')], [buildRule('RequestResponse')], ['get secrets']],
  [
    'the response to a patch',
    [buildRule('Request', { ...SECRETS, verbs: ['patch'] })],
    [buildRule('RequestResponse', { ...SECRETS, verbs: ['patch'] })],
    ['patch secrets'],
  ],
  [
    'each kind of credentials',
    [buildRule('None', {})],
    [buildRule('RequestResponse', {})],
    ['get secrets', 'create serviceaccounts/token', 'create tokenreviews.authentication.k8s.io'],
  ],
  [
    'removing the only rule that references OpenShift',
    [
      buildRule('Metadata', { resources: [{ group: 'oauth.openshift.io' }] }),
      buildRule('RequestResponse', {}),
    ],
    [buildRule('RequestResponse', {})],
    ['get oauthclients.oauth.openshift.io'],
  ],
  [
    'a single Secret selected by name',
    [],
    [buildRule('Request', { resources: [{ resources: ['secrets'], resourceNames: ['db'] }] })],
    ['update secrets'],
  ],
  [
    'a list across all namespaces',
    [],
    [buildRule('RequestResponse', { namespaces: [''], ...SECRETS })],
    ['list secrets'],
  ],
  [
    're-enabling ResponseComplete',
    [buildRule('Request', { ...SECRETS, omitStages: ['ResponseComplete'] })],
    [buildRule('Request')],
    ['create secrets'],
  ],
  [
    'none if the bodies were already logged',
    [buildRule('Request', { ...SECRETS, omitStages: ['Panic'] })],
    [buildRule('Request')],
    [],
  ],
  ['none if the level is lowered', [buildRule('RequestResponse')], [buildRule('Request')], []],
  [
    'none: reads and deletions at Request',
    [],
    [buildRule('Request', { verbs: ['get', 'list', 'delete'] })],
    [],
  ],
  ['none: a watch', [], [buildRule('RequestResponse', { verbs: ['watch'] })], []],
  ['none: a token request at level Request', [], [buildRule('Request', TOKENS)], []],
  ['none: anonymous requests', [], [buildRule('RequestResponse', { users: ['system:anonymous'] })], []],
  [
    'none: token reviews have no namespace',
    [],
    [buildRule('Metadata'), buildRule('Request', { namespaces: ['prod'] })],
    [],
  ],
  ['none: Secrets always have a namespace', [], [buildRule('Request', { namespaces: [''], ...SECRETS })], []],
])('the diff detects newly leaked credentials: %s', (_, before, after, expected) => {
  const { changes, undecided } = diffRequests(
    { rules: [...before, CATCH_ALL] },
    { rules: [...after, CATCH_ALL] },
  );
  const examples = changes.map(
    ({ leaked, request }) => leaked && `${request.verb} ${formatResource(request)}`,
  );
  expect(undecided).toEqual([]);
  expect(examples.slice(0, expected.length)).toEqual(expected);
  expect(examples.slice(expected.length).filter(Boolean)).toEqual([]);
});

test('credential leaks in the first few rules are reported even if the policies are too large to compare fully', () => {
  const buildLargePolicy = (level: string) => ({
    rules: Array.from({ length: 40 }, (_, i) => ({ level, users: [`u${i}`] })),
  });
  const { changes, undecided } = diffRequests(buildLargePolicy('Metadata'), buildLargePolicy('Request'), {
    maxTotal: 70_000,
  });
  expect(undecided).not.toEqual([]);
  expect(changes[0]?.leaked).toBe('secrets');
});
