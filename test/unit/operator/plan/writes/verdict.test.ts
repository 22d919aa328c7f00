import { planCluster } from '../../../../../src/operator/plan/cluster.ts';
import type { Verdict } from '../../../../../src/operator/plan/objects/audit-policy.ts';
import { inheritDelays } from '../../../../../src/operator/plan/objects/distribution.ts';
import { changesValues, type Observed } from '../../../../../src/operator/plan/types.ts';
import { findDecisiveDelay, isQueued } from '../../../../../src/operator/plan/waits.ts';
import { createJudge } from '../../../../../src/operator/webhook/verdicts.ts';
import { admit, readOffer } from '../../webhook/enforcement.ts';
import {
  accepted,
  deployment,
  edited,
  metadata,
  observed,
  policy,
  request,
  settings,
  steady,
  without,
} from '../fixtures.ts';

const DENIED: Verdict = { state: 'denied', message: 'a gap' };
const plan = (given: Observed, verdict: Verdict = DENIED) =>
  planCluster(given, { ...settings, judge: () => verdict });
const listTypes = ({ actions }: ReturnType<typeof plan>) => actions.map(({ type }) => type);

describe.each([
  ['a first policy', observed()],
  ['an edit', edited],
  [
    'a forced edit',
    { ...edited, deployment: deployment(undefined, {}, { 'auditpolicy.dev/change-now': request.hash }) },
  ],
])('%s', (_, given) => {
  test('is delivered if it is admitted', () =>
    expect(listTypes(plan(given, { state: 'admitted' }))).toContain('SetPolicyRef'));

  test('is neither delivered nor stored if it is denied, and is judged again later', () =>
    expect(plan(given)).toMatchObject({
      actions: [],
      condition: { reason: 'PolicyDenied' },
      requeueAfterMs: settings.pollIntervalMs,
    }));

  test('keeps its place in the rollout and writes nothing while its verdict is pending', () =>
    expect(plan(given, { state: 'pending' })).toMatchObject({
      actions: [],
      condition: 'keep',
      waits: ['verdict'],
    }));
});

test('the rollout queue, which wakes a cluster whenever a slot is free, does not hold a cluster that waits for its verdict', () =>
  expect(isQueued(findDecisiveDelay(plan(edited, { state: 'pending' }).waits))).toBe(false));

test('a revision that the namespace has had is not judged', () =>
  expect(listTypes(plan({ ...edited, storedRevisions: [metadata.sha256, request.sha256] }))).toContain(
    'SetPolicyRef',
  ));

test('a delivered revision stays, and its ConfigMap is repaired', () => {
  for (const given of [steady, without(steady, 'configMap')])
    expect(plan(given)).toEqual(planCluster(given, settings));
});

test.each<Verdict>([DENIED, { state: 'pending' }])(
  'the deployed revision is repaired while an edit is $state',
  (verdict) => expect(listTypes(plan(without(edited, 'configMap'), verdict))).toEqual(['CreateConfigMap']),
);

test('a halt in another namespace stores only an admitted revision, which would otherwise pass as delivered', () => {
  const halt = { namespace: 'other', cluster: 'a', error: 'down', sinceMs: 1 };
  const given = { ...edited, fleet: { clusters: 2, changing: 0, desired: { isPromoted: false, halt } } };
  expect(listTypes(plan(given, { state: 'admitted' }))).toEqual(['RecordHalt']);
  expect(listTypes(plan(given))).toEqual([]);
});

describe("KCM's copy of a policy with a gap", () => {
  const rules = [{ level: 'RequestResponse' }];
  const annotations = {
    'auditpolicy.dev/accepted-gaps': readOffer(admit(accepted(policy(rules)).policy).message),
  };

  test.each([
    ['its source accepts the gap', true, policy(rules), policy(rules, annotations)],
    ['its source does not accept the gap', false, policy(rules), policy(rules)],
    ['its source is unreadable', false, policy(rules), undefined],
    ['it accepts the gap itself', true, policy(rules, annotations), undefined],
  ])('is delivered if %s: %s', (_, isDelivered, copy, source) => {
    const given = observed({ policy: inheritDelays(copy, 'kcm-system', source) });
    const { actions } = planCluster(given, { ...settings, judge: createJudge(['baseline']) });
    expect(actions.some(changesValues)).toBe(isDelivered);
  });
});
