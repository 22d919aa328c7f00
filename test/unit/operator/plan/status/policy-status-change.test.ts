import { readClusterAuditPolicy } from '../../../../../src/operator/plan/objects/audit-policy.ts';
import { planPolicyStatus } from '../../../../../src/operator/plan/status/policy-status.ts';
import { buildRolledOutCondition } from '../../../../../src/operator/plan/status/rolled-out.ts';
import { NOW } from '../fixtures.ts';

const COUNTS = { clusters: 3, clustersInPlace: 2 };
const ROLLED_OUT = buildRolledOutCondition('RollingOut', '2 of 3');

/** The operator must write a status if any part of it is wrong, and only then. */

const read = (rules: unknown, status: unknown = {}) =>
  readClusterAuditPolicy({
    metadata: { name: 'p', namespace: 'ns', uid: 'u', resourceVersion: '1', generation: 4 },
    spec: { policy: { rules } },
    status,
  });
const GOOD = [{ level: 'Metadata' }];
const BAD = [{ level: 'Metdt' }];
const withStatus = (rules: unknown) => {
  const { status } = planPolicyStatus(read(rules), COUNTS, ROLLED_OUT, NOW);
  if (status === undefined) throw new Error('a status is expected');
  return status;
};
const good = withStatus(GOOD);
const bad = withStatus(BAD);
const [ready, stalled, rolledOut] = bad.conditions;

test.each([
  ['accepted', GOOD, good],
  ['refused', BAD, bad],
])('policy %s and status up to date: no write and no Event', (_case, rules, status) =>
  expect(planPolicyStatus(read(rules, status), COUNTS, ROLLED_OUT, NOW + 1)).toEqual({
    delay: 'none',
    events: [],
  }),
);

test.each<[string, unknown, object, object]>([
  ['the generation', GOOD, good, { observedGeneration: 3 }],
  ['the hash', GOOD, good, { hash: 'x' }],
  ['the digest', GOOD, good, { sha256: 'x' }],
  ['the rules', GOOD, good, { rules: 2 }],
  ['no condition', GOOD, good, { conditions: [] }],
  ['another message', GOOD, good, { conditions: [{ ...good.conditions[0], message: 'x' }, rolledOut] }],
  ['an outdated Stalled condition', GOOD, good, { conditions: [...good.conditions, stalled] }],
  ['a hash from before the refusal', BAD, bad, { hash: good.hash }],
  ['a digest from before the refusal', BAD, bad, { sha256: good.sha256 }],
  ['a count of rules from before the refusal', BAD, bad, { rules: 1 }],
  ['no RolledOut, as earlier releases wrote it', BAD, bad, { conditions: [ready, stalled] }],
  ['one condition is wrong', BAD, bad, { conditions: [ready, { ...stalled, status: 'False' }, rolledOut] }],
  ['one condition comes twice', BAD, bad, { conditions: [ready, ready, rolledOut] }],
])('a wrong status is written again: %s', (_case, rules, status, change) =>
  expect(planPolicyStatus(read(rules, { ...status, ...change }), COUNTS, ROLLED_OUT, NOW).status).toEqual(
    status,
  ),
);

test('a policy that is refused again with the same message gets no second Event', () => {
  const { status, events } = planPolicyStatus(
    read(BAD, { ...bad, observedGeneration: 3 }),
    COUNTS,
    ROLLED_OUT,
    NOW,
  );
  expect(status).toEqual(bad);
  expect(events).toEqual([]);
});

test.each([
  ['refused with another message', { conditions: [{ ...ready, message: 'other words' }] }],
  ['accepted', good],
  ['Stalled with that message, but Ready had another', { conditions: [{ ...ready, type: 'Stalled' }] }],
])('an Event reports the refusal of a policy that was %s', (_case, status) =>
  expect(planPolicyStatus(read(BAD, status), COUNTS, ROLLED_OUT, NOW).events).toEqual([
    { reason: 'PolicyRefused', message: ready?.message },
  ]),
);

test('a refused policy has the conditions Ready=False and Stalled=True', () =>
  expect([ready, stalled]).toEqual([
    {
      type: 'Ready',
      status: 'False',
      reason: 'Refused',
      message: expect.stringContaining('Metadata') as string,
      lastTransitionTime: '2026-11-01T12:00:00Z',
      observedGeneration: 4,
    },
    {
      type: 'Stalled',
      status: 'True',
      reason: 'Refused',
      message: 'No cluster gets this policy until its errors are fixed.',
      lastTransitionTime: '2026-11-01T12:00:00Z',
      observedGeneration: 4,
    },
  ]));

test('the message of a refused policy shows its errors, not its warnings', () => {
  const both = { kind: 'Policy', rules: BAD };
  const { status } = planPolicyStatus(
    readClusterAuditPolicy({ metadata: { name: 'p' }, spec: { policy: both } }),
    COUNTS,
    ROLLED_OUT,
    NOW,
  );
  expect(status?.conditions[0]?.message).not.toContain('kind');
});
