import type { PolicyRule } from '../../../../../src/policy/types.ts';
import { event, policyWithRules, simulate, urlEvent } from '../events.ts';

const BOT = 'system:serviceaccount:ci:bot';
const LOG = [
  event({ user: { username: BOT }, requestURI: '/apis/apps/v1/namespaces/shop/deployments/web' }),
  event({ user: { username: BOT }, requestURI: '/apis/apps/v1/namespaces/shop/deployments/web' }),
  event({ user: { username: 'jane', groups: ['dev'] }, verb: 'list', requestURI: '/api/v1/pods' }),
  event({ user: { username: 'system:node:a', groups: ['system:nodes'] }, requestURI: '/api/v1/nodes/a' }),
  urlEvent('/healthz/etcd', { user: { username: 'system:anonymous' } }),
];

const pods = [{ resources: ['pods'] }];

test.each<[string, Omit<PolicyRule, 'level'>, string]>([
  ['its user', { users: ['bob'], resources: pods }, 'no event from bob'],
  [
    'its built-in group',
    { userGroups: ['system:serviceaccounts:prod'] },
    'no event from system:serviceaccounts:prod',
  ],
  ['its custom group', { userGroups: ['ops'] }, 'no event from ops; the log has jane list pods'],
  [
    'its combination of user and resource',
    { users: [BOT], resources: [{ group: 'coordination.k8s.io', resources: ['leases'] }] },
    `no event from ${BOT} about leases.coordination.k8s.io; the log has ${BOT} get deployments.apps`,
  ],
  [
    'its resources',
    { resources: [{ resources: ['pods/exec', 'pods/attach', 'secrets', 'a', 'b'] }, { group: 'batch' }] },
    'no event about pods/exec, pods/attach, secrets or 3 more',
  ],
  [
    'its subresource and verbs',
    { users: ['jane'], resources: [{ resources: ['pods/*'] }], verbs: ['get', 'watch'] },
    'no event from jane about pods/* with verb get or watch; the log has jane list pods',
  ],
  ['its URL', { nonResourceURLs: ['/livez*'] }, 'no event about /livez*'],
  ['its verb', { verbs: ['delete'] }, 'no event with verb delete'],
  [
    'its namespace',
    { users: [BOT], namespaces: ['prod'] },
    `no event from ${BOT} in prod; the log has ${BOT} get deployments.apps`,
  ],
  [
    'its resource name',
    { resources: [{ group: 'apps', resources: ['deployments'], resourceNames: ['db'] }] },
    `no event about deployments.apps in db; the log has ${BOT} get deployments.apps`,
  ],
])('simulate explains that a rule is unused because no event matches %s', (_, rule, why) => {
  const policy = policyWithRules({ level: 'None', ...rule }, { level: 'Metadata' });
  const [result] = simulate(LOG, { policies: [policy] }).policies;
  expect(result?.rules.map(({ whyDead }) => whyDead)).toEqual([why, undefined, undefined]);
});

test('simulate reports which earlier rule shadows a rule that does not match any events', () => {
  const policy = policyWithRules(
    { level: 'None', userGroups: ['system:nodes'], verbs: ['get'] },
    { level: 'None', userGroups: ['system:nodes'], resources: [{ resources: ['nodes'] }] },
    { level: 'None', users: ['system:node:a'] },
    { level: 'Metadata' },
  );
  const [result] = simulate(LOG, { policies: [policy] }).policies;
  const why = 'rule 1 matches system:nodes get nodes first';
  expect(result?.rules.map(({ whyDead }) => whyDead)).toEqual([undefined, why, why, undefined, undefined]);
});
