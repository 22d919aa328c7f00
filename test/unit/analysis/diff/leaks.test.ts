import { requestChanges } from '../../../../src/analysis/diff/changes.ts';
import { resourceText } from '../../../../src/analysis/request-space/describe.ts';
import type { PolicyRule } from '../../../../src/policy/types.ts';

const REST = { level: 'Metadata' };
const SECRETS = { resources: [{ resources: ['secrets'] }] };
const TOKENS = { resources: [{ resources: ['serviceaccounts/token'] }] };
const at = (level: string, fields: Partial<PolicyRule> = SECRETS): PolicyRule => ({ level, ...fields });

test.each<[string, PolicyRule[], PolicyRule[], string[]]>([
  ['level Request', [], [at('Request')], ['create secrets']],
  ['level RequestResponse', [], [at('RequestResponse')], ['get secrets']],
  ['responses, too', [at('Request')], [at('RequestResponse')], ['get secrets']],
  [
    'the response to a patch',
    [at('Request', { ...SECRETS, verbs: ['patch'] })],
    [at('RequestResponse', { ...SECRETS, verbs: ['patch'] })],
    ['patch secrets'],
  ],
  [
    'each kind of credentials',
    [at('None', {})],
    [at('RequestResponse', {})],
    ['get secrets', 'create serviceaccounts/token', 'create tokenreviews.authentication.k8s.io'],
  ],
  [
    'the removal of the only rule that names OpenShift',
    [at('Metadata', { resources: [{ group: 'oauth.openshift.io' }] }), at('RequestResponse', {})],
    [at('RequestResponse', {})],
    ['get oauthclients.oauth.openshift.io'],
  ],
  [
    'one secret by its name',
    [],
    [at('Request', { resources: [{ resources: ['secrets'], resourceNames: ['db'] }] })],
    ['update secrets'],
  ],
  [
    'a list of all namespaces',
    [],
    [at('RequestResponse', { namespaces: [''], ...SECRETS })],
    ['list secrets'],
  ],
  [
    'the stage that has the bodies',
    [at('Request', { ...SECRETS, omitStages: ['ResponseComplete'] })],
    [at('Request')],
    ['create secrets'],
  ],
  [
    'none: they were in the log before',
    [at('Request', { ...SECRETS, omitStages: ['Panic'] })],
    [at('Request')],
    [],
  ],
  ['none: a lower level', [at('RequestResponse')], [at('Request')], []],
  ['none: reads and deletions at Request', [], [at('Request', { verbs: ['get', 'list', 'delete'] })], []],
  ['none: a watch', [], [at('RequestResponse', { verbs: ['watch'] })], []],
  ['none: the request for a token', [], [at('Request', TOKENS)], []],
  ['none: anonymous requests', [], [at('RequestResponse', { users: ['system:anonymous'] })], []],
  [
    'none: token reviews have no namespace',
    [],
    [at('Metadata'), at('Request', { namespaces: ['prod'] })],
    [],
  ],
  ['none: secrets have one', [], [at('Request', { namespaces: [''], ...SECRETS })], []],
])('leaks of an edit: %s', (_, before, after, expected) => {
  const { changes, undecided } = requestChanges({ rules: [...before, REST] }, { rules: [...after, REST] });
  const examples = changes.map(({ leaked, request }) => leaked && `${request.verb} ${resourceText(request)}`);
  expect(undecided).toEqual([]);
  expect(examples.slice(0, expected.length)).toEqual(expected);
  expect(examples.slice(expected.length).filter(Boolean)).toEqual([]);
});

test('policies that are too large to compare whole still show the leaks of their first rules', () => {
  const many = (level: string) => ({
    rules: Array.from({ length: 40 }, (_, i) => ({ level, users: [`u${i}`] })),
  });
  const { changes, undecided } = requestChanges(many('Metadata'), many('Request'), { maxTotal: 70_000 });
  expect(undecided).not.toEqual([]);
  expect(changes[0]?.leaked).toBe('secrets');
});
