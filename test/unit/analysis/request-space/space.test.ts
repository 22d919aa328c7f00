import * as fc from 'fast-check';
import { isVerbSupported } from '../../../../src/policy/kubernetes-api.ts';
import { type RequestAttributes, compilePolicy, compileRule } from '../../../../src/policy/evaluate.ts';
import type { RequestPattern } from '../../../../src/analysis/request-space/request-condition.ts';
import { RequestSpace } from '../../../../src/analysis/request-space/space.ts';
import type { AuditPolicy, PolicyRule } from '../../../../src/policy/types.ts';
import { plainPolicy } from '../../support/arbitraries/policies.ts';
import { listAllRequests, validRequest, smallPolicy } from './small-world.ts';

const rules = (...list: Partial<PolicyRule>[]): AuditPolicy => ({
  rules: list.map((rule) => ({ level: 'Metadata', ...rule })),
});
const reach = (policy: AuditPolicy, rule: number) => new RequestSpace(policy).reach(rule);
/** Accounts with group memberships that are possible in kube-apiserver. */
const ALL_REQUESTERS: Pick<RequestAttributes, 'user' | 'groups'>[] = [
  { user: null, groups: [] },
  { user: 'system:anonymous', groups: ['system:unauthenticated'] },
  ...(
    [
      ...['alice', 'zoe'].flatMap((user) =>
        [[], ['dev'], ['system:masters'], ['dev', 'system:masters']].map((groups) => [user, ...groups]),
      ),
      ['system:apiserver', 'system:masters'],
      ['system:node:a', 'system:nodes'],
      ['system:node:z', 'system:nodes'],
      ['system:node:a', 'system:nodes', 'system:bootstrappers'],
      ['system:serviceaccount:a:b', 'system:serviceaccounts', 'system:serviceaccounts:a'],
      ['system:serviceaccount:a:z', 'system:serviceaccounts', 'system:serviceaccounts:a'],
      ['system:serviceaccount:z:z', 'system:serviceaccounts', 'system:serviceaccounts:z'],
      ['system:bootstrap:z', 'system:bootstrappers'],
      ['system:bootstrap:z', 'system:bootstrappers', 'system:bootstrappers:a'],
    ] satisfies string[][]
  ).map(([user = '', ...groups]) => ({ user, groups: [...groups, 'system:authenticated'] })),
];

describe('unreachable rules', () => {
  test.each<[string, AuditPolicy, number[] | 'reachable' | 'empty']>([
    ['the first rule', rules({ verbs: ['get'] }), 'reachable'],
    ['a rule after a catch-all', rules({}, { verbs: ['get'] }), [0]],
    ['a rule after a rule for another verb', rules({ verbs: ['list'] }, { verbs: ['get'] }), 'reachable'],
    [
      'a rule shadowed by two of three earlier rules',
      rules({ users: ['z'] }, { verbs: ['get'] }, { verbs: ['list'] }, { verbs: ['get', 'list'] }),
      [1, 2],
    ],
    ['a catch-all after a rule for one group', rules({ userGroups: ['a'] }, {}), 'reachable'],
    [
      'a list of groups shadows each of its groups',
      rules({ userGroups: ['a', 'b'] }, { userGroups: ['b'] }),
      [0],
    ],
    [
      'one group does not shadow a longer list of groups',
      rules({ userGroups: ['a'] }, { userGroups: ['a', 'b'] }),
      'reachable',
    ],
    [
      'separate rules for each group shadow the combined list',
      rules({ userGroups: ['a'] }, { userGroups: ['b'] }, { userGroups: ['a', 'b'] }),
      [0, 1],
    ],
    [
      'a group does not shadow a user who may be outside it',
      rules({ userGroups: ['a'] }, { users: ['bob'] }),
      'reachable',
    ],
    [
      'requests without a user are left for an unconstrained rule',
      rules(
        { resources: [{ group: '*' }], userGroups: ['system:authenticated'] },
        { resources: [{ group: '*' }] },
      ),
      'reachable',
    ],
    [
      'pods/* covers pods and its subresources',
      rules({ resources: [{ resources: ['pods/*'] }] }, { resources: [{ resources: ['pods', 'pods/log'] }] }),
      [0],
    ],
    [
      '*/log covers pods/log',
      rules({ resources: [{ resources: ['*/log'] }] }, { resources: [{ resources: ['pods/log'] }] }),
      [0],
    ],
    [
      'pods does not cover pods/log',
      rules({ resources: [{ resources: ['pods'] }] }, { resources: [{ resources: ['pods/log'] }] }),
      'reachable',
    ],
    ['a prefix covers a URL', rules({ nonResourceURLs: ['/api*'] }, { nonResourceURLs: ['/api/v1'] }), [0]],
    [
      '/api/* does not cover /api',
      rules({ nonResourceURLs: ['/api/*'] }, { nonResourceURLs: ['/api'] }),
      'reachable',
    ],
    [
      'a rule for URLs does not shadow a rule for a namespace',
      rules({ nonResourceURLs: ['*'] }, { namespaces: ['a'] }),
      'reachable',
    ],
    [
      'all resources and all URLs together cover every request',
      rules({ resources: [{ group: '*' }] }, { nonResourceURLs: ['*'] }, {}),
      [0, 1],
    ],
    [
      'a resource with three segments matches nothing',
      rules({ resources: [{ resources: ['a/b/c'] }] }),
      'empty',
    ],
    ['a group name under users matches nothing', rules({ users: ['system:nodes'] }), 'empty'],
    [
      'the scheduler is not in system:nodes',
      rules({ users: ['system:kube-scheduler'], userGroups: ['system:nodes'] }),
      'empty',
    ],
    [
      'k0s puts the scheduler in a group of the same name',
      rules({ users: ['system:kube-scheduler'], userGroups: ['system:kube-scheduler'] }),
      'reachable',
    ],
    [
      'ServiceAccounts are in system:authenticated',
      rules({ userGroups: ['system:authenticated'] }, { userGroups: ['system:serviceaccounts'] }),
      [0],
    ],
    [
      'one namespace does not cover all ServiceAccounts',
      rules({ userGroups: ['system:serviceaccounts:a'] }, { userGroups: ['system:serviceaccounts'] }),
      'reachable',
    ],
    [
      'a distribution-specific account is reachable',
      rules({ users: ['system:k3s-controller'] }),
      'reachable',
    ],
  ])('the reachability check determines whether the last rule can match: %s', (_, policy, expected) => {
    const answer = reach(policy, (policy.rules?.length ?? 0) - 1);
    const isState = typeof expected === 'string';
    expect(answer).toMatchObject(
      isState ? { state: expected } : { state: 'unreachable', coveredBy: expected },
    );
  });

  test('each reachable rule has an example request, and random requests never reach a rule that is reported as unreachable', async () => {
    await fc.assert(
      fc.property(
        plainPolicy,
        fc.array(validRequest, { minLength: 20, maxLength: 20 }),
        (policy, requests) => {
          const space = new RequestSpace(policy);
          const decide = compilePolicy(policy);
          const wrong = [...(policy.rules ?? []).keys()].filter((index) => {
            const { state } = space.reach(index);
            const witness = space.findRequest(index, {});
            if (typeof witness !== 'object')
              return witness === 'undecided' || requests.some((one) => decide(one).rule === index);
            return state !== 'reachable' || decide(witness.request).rule !== index || witness.rule !== index;
          });
          expect(wrong).toEqual([]);
        },
      ),
      { numRuns: 1000 },
    );
  });

  test('the reachability check gives the same result as a brute-force evaluation of every request', async () => {
    const requests = listAllRequests();
    await fc.assert(
      fc.property(smallPolicy, (policy) => {
        const space = new RequestSpace(policy);
        const decide = compilePolicy(policy);
        const reached = new Set(requests.map((one) => decide(one).rule));
        for (const index of (policy.rules ?? []).keys())
          expect([index, space.reach(index).state === 'reachable']).toEqual([index, reached.has(index)]);
        const isLeft = requests.some((one) => isVerbSupported(one) && decide(one).rule === -1);
        expect(space.findRequest(-1, {}) !== undefined).toBe(isLeft);
      }),
      { numRuns: 400 },
    );
  });

  test('the reachability check gives the same result as a brute-force evaluation of requests from typical accounts', async () => {
    const [request] = listAllRequests();
    const users = ['alice', 'system:anonymous', 'system:apiserver', 'system:node:a', 'system:nodes'];
    const groups = [
      'dev',
      'system:authenticated',
      'system:unauthenticated',
      'system:masters',
      'system:nodes',
    ];
    const ofSome = ['serviceaccounts', 'serviceaccounts:a', 'bootstrappers', 'bootstrappers:a'];
    const pickSome = (words: string[]) => fc.array(fc.constantFrom(...words), { maxLength: 2 });
    const rule = fc.record({
      level: fc.constant('Metadata'),
      users: pickSome([...users, 'system:serviceaccount:a:b']),
      userGroups: pickSome([...groups, ...ofSome.map((name) => `system:${name}`)]),
    });
    await fc.assert(
      fc.property(fc.array(rule, { maxLength: 6 }), (list) => {
        const space = new RequestSpace({ rules: list });
        const decide = compilePolicy({ rules: list });
        const reached = new Set(ALL_REQUESTERS.map((who) => decide({ ...request!, ...who }).rule));
        const found = [...list.keys(), -1].filter((index) => space.findRequest(index, {}) !== undefined);
        expect(new Set(found)).toEqual(reached);
      }),
      { numRuns: 1000 },
    );
  });

  test('coveredBy lists a minimal set of earlier rules that together shadow an unreachable rule', async () => {
    await fc.assert(
      fc.property(smallPolicy, (policy) => {
        const space = new RequestSpace(policy);
        const wrong = [...(policy.rules ?? []).entries()].filter(([index, rule]) => {
          const answer = space.reach(index);
          if (answer.state !== 'unreachable') return false;
          const getStateAfter = (indices: readonly number[]) =>
            reach({ rules: [...indices.flatMap((one) => policy.rules?.[one] ?? []), rule] }, indices.length)
              .state;
          const { coveredBy } = answer;
          const isRedundant = (left: number) =>
            getStateAfter(coveredBy.filter((one) => one !== left)) !== 'reachable';
          return getStateAfter(coveredBy) !== 'unreachable' || coveredBy.some(isRedundant);
        });
        expect(wrong).toEqual([]);
      }),
      { numRuns: 500 },
    );
  });
});

describe('findRequest', () => {
  const PATTERNS: RequestPattern[] = [
    { resources: [{ resources: ['pods', '*/log'] }], verbs: ['get'] },
    { resources: [{ resources: ['nodes'] }], hasUser: true },
    { userGroups: ['dev'], namespaces: ['default'] },
    { nonResourceURLs: ['/api/*'], users: ['alice'] },
  ];

  test('findRequest gives the same result as a brute-force evaluation of every request', async () => {
    const requests = listAllRequests().filter(isVerbSupported);
    await fc.assert(
      fc.property(smallPolicy, (policy) => {
        const space = new RequestSpace(policy);
        const decide = compilePolicy(policy);
        for (const pattern of PATTERNS) {
          const isRelevant = compileRule({ level: '', ...pattern });
          const decided = new Set(requests.filter(isRelevant).map((one) => decide(one).rule));
          const wrong = [-1, ...(policy.rules ?? []).keys()].filter((index) => {
            const witness = space.findRequest(index, pattern);
            if (typeof witness === 'object')
              return !isRelevant(witness.request) || decide(witness.request).rule !== index;
            return witness === 'undecided' || (pattern.hasUser !== true && decided.has(index));
          });
          expect(wrong).toEqual([]);
        }
      }),
      { numRuns: 100 },
    );
  });

  test('the request search assumes that every user is in system:authenticated or system:unauthenticated', () => {
    const policy = rules(
      { userGroups: ['system:authenticated'] },
      { userGroups: ['system:unauthenticated'] },
      {},
    );
    const space = new RequestSpace(policy);
    expect(space.findRequest(2, { hasUser: true })).toBeUndefined();
    expect(space.findRequest(2, {})).toMatchObject({ request: { user: null }, rule: 2 });
    expect(space.findRequest(1, { hasUser: true })).toMatchObject({
      request: { user: 'system:anonymous', groups: ['system:unauthenticated'] },
    });
  });
});

describe('example requests', () => {
  test.each<[string, Partial<PolicyRule>, Partial<RequestAttributes>]>([
    [
      'an unconstrained example uses familiar values',
      {},
      {
        user: 'jane',
        groups: ['system:authenticated'],
        verb: 'get',
        resource: 'pods',
        namespace: 'default',
        name: 'example',
      },
    ],
    ['an example list has no object name', { verbs: ['list'] }, { verb: 'list', name: '' }],
    [
      'an example exec has a supported verb',
      { resources: [{ resources: ['pods/exec'] }] },
      { verb: 'create', subresource: 'exec' },
    ],
    [
      'an example uses a resource that supports the verb',
      { verbs: ['delete'], resources: [{ resources: ['pods/log', 'pods/exec', 'secrets'] }] },
      { verb: 'delete', resource: 'secrets', subresource: '' },
    ],
    [
      'a cluster-scoped example has no namespace',
      { resources: [{ resources: ['nodes'] }] },
      { resource: 'nodes', namespace: '' },
    ],
    [
      'an example for a group uses one of its resources',
      { resources: [{ group: 'apps' }] },
      { apiGroup: 'apps', resource: 'controllerrevisions' },
    ],
    [
      'an example for an unknown group is invented',
      { resources: [{ group: 'x.io' }] },
      { apiGroup: 'x.io', verb: 'get' },
    ],
    [
      'an unauthenticated example uses the anonymous user',
      { userGroups: ['system:unauthenticated'] },
      { user: 'system:anonymous', groups: ['system:unauthenticated'] },
    ],
    [
      'an example for a URL is a non-resource request',
      { nonResourceURLs: ['/healthz'] },
      { path: '/healthz', isResourceRequest: false },
    ],
  ])('findRequest returns the expected example request for a rule: %s', (_, rule, expected) => {
    const witness = new RequestSpace(rules(rule)).findRequest(0, {});
    expect(witness).toMatchObject({ request: expected, rule: 0 });
  });
});

test('a rule with an unsupported verb has no example request but is still reachable', () => {
  const space = new RequestSpace(rules({ verbs: ['create'], resources: [{ resources: ['pods/log'] }] }));
  expect(space.findRequest(0, {})).toBeUndefined();
  expect(space.reach(0)).toEqual({ state: 'reachable' });
});

describe('the work limit', () => {
  const many = rules(...Array.from({ length: 400 }, (_, i) => ({ users: [`u${i}`], verbs: ['get'] })), {
    verbs: ['get'],
  });

  test('a query that exceeds the per-query work limit is left undecided, but the next query is still answered', () => {
    const space = new RequestSpace(many, { maxPerQuestion: 500 });
    expect(space.reach(400)).toEqual({ state: 'undecided' });
    expect(space.findRequest(400, {})).toBe('undecided');
    expect(space.reach(1).state).toBe('reachable');
  });

  test('once the total work limit is exceeded, all further queries are left undecided', () => {
    const space = new RequestSpace(many, { maxTotal: 100 });
    expect(space.reach(1).state).toBe('reachable');
    expect(space.reach(400).state).toBe('undecided');
    expect(space.reach(2).state).toBe('undecided');
    expect(space.findRequest(1, {})).toBe('undecided');
  });

  test('analysing a policy with two hundred rules stays within the work limit', () => {
    const policy = rules(
      ...Array.from({ length: 199 }, (_, i) => ({
        userGroups: [`g${i}`, `h${i}`],
        verbs: ['get', 'list'],
        resources: [{ resources: [`r${i}`] }],
      })),
      {},
    );
    const space = new RequestSpace(policy);
    const states = policy.rules?.map((_, index) => space.reach(index).state);
    expect(new Set(states)).toEqual(new Set(['reachable']));
  });
});
