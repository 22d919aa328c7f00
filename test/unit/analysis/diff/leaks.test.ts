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
    'the removal of the only rule that names OpenShift',
    [
      buildRule('Metadata', { resources: [{ group: 'oauth.openshift.io' }] }),
      buildRule('RequestResponse', {}),
    ],
    [buildRule('RequestResponse', {})],
    ['get oauthclients.oauth.openshift.io'],
  ],
  [
    'one secret by its name',
    [],
    [buildRule('Request', { resources: [{ resources: ['secrets'], resourceNames: ['db'] }] })],
    ['update secrets'],
  ],
  [
    'a list of all namespaces',
    [],
    [buildRule('RequestResponse', { namespaces: [''], ...SECRETS })],
    ['list secrets'],
  ],
  [
    'the stage that has the bodies',
    [buildRule('Request', { ...SECRETS, omitStages: ['ResponseComplete'] })],
    [buildRule('Request')],
    ['create secrets'],
  ],
  [
    'none: they were in the log before',
    [buildRule('Request', { ...SECRETS, omitStages: ['Panic'] })],
    [buildRule('Request')],
    [],
  ],
  ['none: a lower level', [buildRule('RequestResponse')], [buildRule('Request')], []],
  [
    'none: reads and deletions at Request',
    [],
    [buildRule('Request', { verbs: ['get', 'list', 'delete'] })],
    [],
  ],
  ['none: a watch', [], [buildRule('RequestResponse', { verbs: ['watch'] })], []],
  ['none: the request for a token', [], [buildRule('Request', TOKENS)], []],
  ['none: anonymous requests', [], [buildRule('RequestResponse', { users: ['system:anonymous'] })], []],
  [
    'none: token reviews have no namespace',
    [],
    [buildRule('Metadata'), buildRule('Request', { namespaces: ['prod'] })],
    [],
  ],
  ['none: secrets have one', [], [buildRule('Request', { namespaces: [''], ...SECRETS })], []],
])('leaks of an edit: %s', (_, before, after, expected) => {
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

test('policies that are too large to compare whole still show the leaks of their first rules', () => {
  const buildLargePolicy = (level: string) => ({
    rules: Array.from({ length: 40 }, (_, i) => ({ level, users: [`u${i}`] })),
  });
  const { changes, undecided } = diffRequests(buildLargePolicy('Metadata'), buildLargePolicy('Request'), {
    maxTotal: 70_000,
  });
  expect(undecided).not.toEqual([]);
  expect(changes[0]?.leaked).toBe('secrets');
});
