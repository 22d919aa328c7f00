import { compilePolicy } from '../../../../../src/policy/evaluate.ts';
import type { PolicyRule } from '../../../../../src/policy/types.ts';
import type { Caveat } from '../../../../../src/logs/simulate/model/result.ts';
import {
  CATCH_ALL,
  event,
  policyWithRules,
  simulatePlan,
  simulate,
  readTestLog,
  urlEvent,
  type Json,
} from '../events.ts';

const at = (time: string): Json => ({ requestReceivedTimestamp: time });
const DAY_1 = '2026-01-01T00:00:00.000000Z';
const DAY_2 = '2026-01-02T00:00:00.000000Z';

describe('daily figures', () => {
  test('a log without timestamps has no daily figures', () => {
    const { log, policies } = simulate([event(at('')), event({ requestReceivedTimestamp: undefined })], {
      policies: [CATCH_ALL],
    });
    expect(log).toMatchObject({ recorded: { events: 2 }, covered: 0 });
    expect(log).not.toHaveProperty('fromMs');
    expect(policies[0]).not.toHaveProperty('perDay');
    expect(policies[0]?.rules[0]).not.toHaveProperty('perSecond');
    expect(policies[0]?.timeline.bytes).toEqual([]);
  });

  test('a log whose events all have the same timestamp has no daily figures', () => {
    const { log, policies } = simulate([event(at(DAY_1)), event(at(DAY_1))], { policies: [CATCH_ALL] });
    expect(log).toMatchObject({ fromMs: Date.UTC(2026, 0, 1), toMs: Date.UTC(2026, 0, 1), covered: 1 });
    expect(policies[0]).not.toHaveProperty('perDay');
    expect(policies[0]?.timeline.bytes).toEqual([policies[0]?.written.bytes]);
    expect(log.timeline.byRequester).toMatchObject({ person: [log.recorded.bytes], node: [0] });
  });

  test('the daily figures of a one-day log equal its totals', () => {
    const { log, policies } = simulate([event(at(DAY_1)), event(at(DAY_2)), event(at('no time'))], {
      policies: [CATCH_ALL],
    });
    const [policy] = policies;
    expect(policy?.perDay).toEqual({
      events: policy ? policy.written.events + policy.estimated.events : 0,
      bytes: policy ? policy.written.bytes + policy.estimated.bytes : 0,
    });
    expect(log.covered).toBe(1);
    expect(policy?.timeline.bytes.filter((bytes) => bytes > 0)).toHaveLength(2);
  });

  test('an event is counted at its stage timestamp, regardless of when the request started', () => {
    const old = { requestReceivedTimestamp: '2025-12-01T00:00:00.000000Z', stageTimestamp: DAY_2 };
    const { log, policies } = simulate([event(at(DAY_1)), event(old)], { policies: [CATCH_ALL] });
    expect(log).toMatchObject({ fromMs: Date.UTC(2026, 0, 1), toMs: Date.UTC(2026, 0, 2) });
    const [policy] = policies;
    expect(policy?.perDay?.bytes).toBe(policy ? policy.written.bytes + policy.estimated.bytes : 0);
  });

  test('retention is computed per API server when several servers share a log', () => {
    const plan = { policies: [CATCH_ALL] };
    const simulator = readTestLog([event(at(DAY_1)), event(at(DAY_2))], plan);
    const limits = { maxSize: 1, maxBackup: 3 };
    const [policy] = simulatePlan(simulator, plan, { limits, servers: 2 }).policies;
    expect(policy?.retentionDays).toBeCloseTo((4 * 1024 * 1024) / ((policy?.perDay?.bytes ?? 0) / 2), 6);
    expect(simulatePlan(simulator, plan).policies[0]).not.toHaveProperty('retentionDays');
  });
});

describe('rule results', () => {
  test('the simulation result for a rule counts each request once and lists the top users and resources', () => {
    const policy = policyWithRules(
      { level: 'None', users: ['joe'] },
      { level: 'Metadata', omitStages: ['RequestReceived'] },
      { level: 'Request' },
    );
    const { policies } = simulate(
      [
        event({ stage: 'RequestReceived' }),
        event(),
        event({ user: { username: 'joe' } }),
        event({ stage: 'Panic' }),
      ],
      { policies: [policy] },
    );
    const [joe, all, dead, none] = policies[0]?.rules ?? [];
    expect(joe).toMatchObject({
      rule: 0,
      requests: 1,
      seen: { events: 1 },
      written: { events: 0, bytes: 0 },
      topUsers: [{ name: 'joe', events: 1 }],
      isDead: false,
    });
    expect(all).toMatchObject({
      rule: 1,
      requests: 2,
      seen: { events: 3 },
      written: { events: 2 },
      topUsers: [{ name: 'jane', events: 2 }],
      topResources: [{ name: 'configmaps', events: 2 }],
    });
    expect(dead).toMatchObject({ rule: 2, isDead: true, unknown: [{ reason: 'unreachable' }] });
    expect(none).toMatchObject({ rule: -1, requests: 0, seen: { events: 0 } });
  });

  test('the simulation result for a rule counts an authentication failure, even though the failure is logged only at ResponseStarted', () => {
    const { policies } = simulate(
      [event({ user: {}, stage: 'ResponseStarted', responseStatus: { code: 401 } })],
      { policies: [CATCH_ALL] },
    );
    expect(policies[0]?.rules[0]).toMatchObject({
      requests: 1,
      topUsers: [{ name: 'no user (401)' }],
      estimated: { events: 0 },
    });
  });

  test('simulate estimates the events for stages that are missing from the log', () => {
    const { policies } = simulate([event(), event()], {
      policies: [CATCH_ALL, { ...CATCH_ALL, omitStages: ['RequestReceived'] }],
    });
    expect(policies.map(({ estimated }) => estimated.events)).toEqual([2, 0]);
  });

  test('body sizes are estimated from similar requests, and are reported as unknown if the log has no similar requests', () => {
    const body = (size: number) => ({ requestObject: { data: 'x'.repeat(size) } });
    const update = { verb: 'update', level: 'Request' };
    const known = [100, 110, 120, 130, 140].map((size) =>
      event({ ...update, ...body(size), user: { username: 'joe' } }),
    );
    const lines = [...known, event({ verb: 'update' }), event({ verb: 'update' }), event({ verb: 'patch' })];
    const { policies } = simulate(lines, { policies: [policyWithRules({ level: 'Request' })] });
    const [rule] = policies[0]?.rules ?? [];
    const each = JSON.stringify(body(120)).length - 1;
    const received = rule ? rule.estimated.bytes - 2 * each : 0;
    // The log has no RequestReceived events, so one is estimated for each request.
    expect(rule?.estimated.events).toBe(lines.length);
    expect(received).toBeGreaterThan(0);
    expect(rule?.unknown).toContainEqual({
      reason: 'bodies',
      message: expect.stringContaining('patch configmaps') as string,
    });
  });
});

describe('missing information in the log', () => {
  const WIDE: PolicyRule = { level: 'RequestResponse' };
  const reasons = (unknown: readonly Caveat[] | undefined) => unknown?.map(({ reason }) => reason).toSorted();

  test.each<[string, PolicyRule[], string[]]>([
    ['everything', [WIDE], []],
    ['nothing for one user', [{ level: 'None', users: ['joe'] }, WIDE], ['unrecorded']],
    ['only some verbs', [{ ...WIDE, verbs: ['get'] }], ['unrecorded']],
    ['all but one stage', [{ ...WIDE, omitStages: ['RequestReceived'] }], ['stages']],
    ['no managed fields', [{ ...WIDE, omitManagedFields: true }], ['managed-fields']],
    [
      'less in all of these ways',
      [
        { level: 'None', users: ['joe'] },
        { ...WIDE, omitStages: ['Panic'], omitManagedFields: true },
      ],
      ['managed-fields', 'stages', 'unrecorded'],
    ],
  ])(
    'simulate reports which information is missing when the policy that produced the log records %s',
    (_, rules, expected) => {
      const { policies, log } = simulate([event({ level: 'RequestResponse' })], {
        policies: [policyWithRules(WIDE)],
        recordedWith: policyWithRules(...rules),
      });
      expect(reasons(policies[0]?.rules[0]?.unknown)).toEqual(expected);
      expect(log.recordedWith).toEqual({ title: 'recorder', disagreeing: 0 });
    },
  );

  test('when simulate warns that requests are missing from the log, its example is one that only the simulated policy would record', () => {
    const recordedWith = policyWithRules(
      {
        level: 'None',
        users: ['joe'],
        verbs: ['list'],
        resources: [{ group: 'apps', resources: ['deployments'] }],
      },
      { level: 'Metadata' },
    );
    const { policies } = simulate([event()], { policies: [CATCH_ALL], recordedWith });
    const [unknown] = policies[0]?.rules[0]?.unknown ?? [];
    expect(unknown?.message).toMatch(/user=joe .*verb=list deployments\.apps .*\(its rule 1\)/);
    const witness = {
      user: 'joe',
      groups: [],
      verb: 'list',
      namespace: '',
      apiGroup: 'apps',
      apiVersion: 'v1',
      resource: 'deployments',
      subresource: '',
      name: '',
      path: '/apis/apps/v1/deployments',
      isResourceRequest: true,
    };
    expect(compilePolicy(recordedWith)(witness).level).toBe('None');
  });

  test('if the policy that produced the log is not given, simulate reports both that policy and the body sizes as unknown', () => {
    const { policies, log } = simulate([event()], { policies: [policyWithRules(WIDE)] });
    expect(reasons(policies[0]?.rules[0]?.unknown)).toEqual(['bodies', 'recorder']);
    expect(log).not.toHaveProperty('recordedWith');
  });

  test('simulate counts the events that are inconsistent with the policy said to have produced the log, and reports where the first one is', () => {
    const recordedWith = policyWithRules(
      { level: 'None', users: ['joe'] },
      { level: 'Metadata', omitStages: ['RequestReceived'] },
    );
    const lines = [
      event(),
      event({ level: 'Request' }),
      event({ user: { username: 'joe' } }),
      event({ stage: 'RequestReceived' }),
      event(),
    ];
    const { log } = simulate(lines, { policies: [CATCH_ALL], recordedWith });
    expect(log.recordedWith).toEqual({
      title: 'recorder',
      disagreeing: 3,
      example: { file: 'log', line: 2 },
    });
  });
});

describe('policy comparison', () => {
  test('a policy comparison counts the dropped, added and changed requests, and gives the first request in each category as an example', () => {
    const before = policyWithRules(
      { level: 'None', verbs: ['watch'] },
      { level: 'Request', verbs: ['create'] },
      { level: 'Metadata' },
    );
    const after = policyWithRules(
      { level: 'None', verbs: ['get'] },
      { level: 'RequestResponse', verbs: ['update'] },
      { level: 'Metadata' },
    );
    const name = (name: string) => `/api/v1/namespaces/day/configmaps/${name}`;
    const lines = [
      event({ requestURI: name('first'), stage: 'RequestReceived' }),
      event({ requestURI: name('first') }),
      event({ requestURI: name('second') }),
      event({ verb: 'watch', stage: 'ResponseStarted' }),
      event({ verb: 'watch', objectRef: { resource: 'configmaps', name: 'watched' } }),
      event({ verb: 'create', level: 'Request', requestObject: {} }),
      event({ verb: 'update', stage: 'Panic' }),
      event({ verb: 'delete' }),
      urlEvent('/healthz/etcd', { verb: 'get' }),
    ];
    const [comparison] = simulate(lines, { policies: [before, after] }).comparisons;
    expect(comparison).toMatchObject({ from: 0, to: 1, lost: 3, gained: 1, lessBody: 1, moreBody: 1 });
    expect(
      comparison?.changes.map(({ kind, requests, verb, resource, before, after, example }) => [
        kind,
        requests,
        verb,
        resource,
        before.rule,
        after.rule,
        example.name,
      ]),
    ).toEqual([
      ['lost', 2, 'get', 'configmaps', 2, 0, 'first'],
      ['less-body', 1, 'create', 'configmaps', 1, 2, 'web'],
      ['more-body', 1, 'update', 'configmaps', 2, 1, 'web'],
      ['gained', 1, 'watch', 'configmaps', 0, 2, 'watched'],
      ['lost', 1, 'get', '/healthz', 2, 0, ''],
    ]);
  });

  test('simulate does not find any changes when a policy is compared with itself', () => {
    const [comparison] = simulate([event(), event({ verb: 'create' })], {
      policies: [CATCH_ALL, CATCH_ALL],
    }).comparisons;
    expect(comparison).toMatchObject({
      lost: 0,
      gained: 0,
      lessBody: 0,
      moreBody: 0,
      changes: [],
      detections: [],
    });
  });
});
