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
  ['a user', { users: ['bob'], resources: pods }, 'no event from bob'],
  [
    'a group of Kubernetes',
    { userGroups: ['system:serviceaccounts:prod'] },
    'no event from system:serviceaccounts:prod',
  ],
  ['a group of people', { userGroups: ['ops'] }, 'no event from ops; the log has jane list pods'],
  [
    'a resource of a user',
    { users: [BOT], resources: [{ group: 'coordination.k8s.io', resources: ['leases'] }] },
    `no event from ${BOT} about leases.coordination.k8s.io; the log has ${BOT} get deployments.apps`,
  ],
  [
    'a resource of nobody',
    { resources: [{ resources: ['pods/exec', 'pods/attach', 'secrets', 'a', 'b'] }, { group: 'batch' }] },
    'no event about pods/exec, pods/attach, secrets or 3 more',
  ],
  [
    'a subresource',
    { users: ['jane'], resources: [{ resources: ['pods/*'] }], verbs: ['get', 'watch'] },
    'no event from jane about pods/* with verb get or watch; the log has jane list pods',
  ],
  ['a URL', { nonResourceURLs: ['/livez*'] }, 'no event about /livez*'],
  ['a verb', { verbs: ['delete'] }, 'no event with verb delete'],
  [
    'a namespace',
    { users: [BOT], namespaces: ['prod'] },
    `no event from ${BOT} in prod; the log has ${BOT} get deployments.apps`,
  ],
  [
    'a name',
    { resources: [{ group: 'apps', resources: ['deployments'], resourceNames: ['db'] }] },
    `no event about deployments.apps in db; the log has ${BOT} get deployments.apps`,
  ],
])('a rule without events misses %s', (_, rule, why) => {
  const policy = policyWithRules({ level: 'None', ...rule }, { level: 'Metadata' });
  const [result] = simulate(LOG, { policies: [policy] }).policies;
  expect(result?.rules.map(({ whyDead }) => whyDead)).toEqual([why, undefined, undefined]);
});

test('a rule without events names the earlier rule that takes its requests', () => {
  const policy = policyWithRules(
    { level: 'None', userGroups: ['system:nodes'], verbs: ['get'] },
    { level: 'None', userGroups: ['system:nodes'], resources: [{ resources: ['nodes'] }] },
    { level: 'None', users: ['system:node:a'] },
    { level: 'Metadata' },
  );
  const [result] = simulate(LOG, { policies: [policy] }).policies;
  const why = 'rule 1 takes system:nodes get nodes first';
  expect(result?.rules.map(({ whyDead }) => whyDead)).toEqual([undefined, why, why, undefined, undefined]);
});
