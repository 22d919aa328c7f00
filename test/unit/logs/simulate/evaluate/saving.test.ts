import type { PolicyRule } from '../../../../../src/policy/types.ts';
import type { Comparison } from '../../../../../src/logs/simulate/model/result.ts';
import { getTypicalSize } from '../../../../../src/logs/simulate/evaluate/usual-sizes.ts';
import { CATCH_ALL, event, policyWithRules, simulate, type Json } from '../events.ts';

const LEASES: PolicyRule = {
  level: 'None',
  resources: [{ group: 'coordination.k8s.io', resources: ['leases'] }],
};
const ONCE = { omitStages: ['RequestReceived'] };
const WRITES: PolicyRule = { level: 'Request', verbs: ['update'], ...ONCE };
const REST: PolicyRule = { level: 'Metadata', ...ONCE };
const RECORDER = policyWithRules(REST);

const lease = (fields: Json = {}): Json =>
  event({ requestURI: '/apis/coordination.k8s.io/v1/namespaces/ops/leases/agent', verb: 'patch', ...fields });
const times = (number: number, make: () => Json): Json[] => Array.from({ length: number }, make);
const measureLines = (lines: readonly Json[]): number =>
  lines.reduce((sum, line) => sum + Buffer.byteLength(JSON.stringify(line)) + 1, 0);

function compare(lines: Json[], from: PolicyRule[], to: PolicyRule[], recordedWith = RECORDER): Comparison {
  const [comparison] = simulate(lines, {
    policies: [policyWithRules(...from), policyWithRules(...to)],
    recordedWith,
  }).comparisons;
  if (comparison === undefined) throw new Error('nothing compared');
  return comparison;
}

describe('savings', () => {
  test('the reported saving is exact even if both policies record a body that is missing from the log', () => {
    const leases = times(3, lease);
    const { saving } = compare(
      [...leases, event({ verb: 'update' })],
      [WRITES, REST],
      [LEASES, WRITES, REST],
    );
    expect(saving).toMatchObject({
      bytes: measureLines(leases),
      isExact: true,
      isEstimated: false,
      unknownBodies: { from: 0, to: 0 },
    });
  });

  test('simulate assumes typical sizes for bodies that only one of the policies records, and reports the number of such bodies', () => {
    const lines = [...times(2, () => event({ verb: 'update' })), lease()];
    const { saving } = compare(lines, [REST], [WRITES, REST]);
    const { request } = getTypicalSize('update configmaps');
    const bytes = 2 * ('Metadata'.length - 'Request'.length - request);
    expect(saving).toMatchObject({
      ...{ bytes, lowBytes: bytes - 2 * request, highBytes: bytes + request },
      ...{ isExact: false, isEstimated: true, isComplete: true },
      ...{ unknownBodies: { from: 0, to: 0 }, usualBodies: { from: 0, to: 2 } },
    });
    expect(compare(lines, [WRITES, REST], [REST]).saving.usualBodies).toEqual({ from: 2, to: 0 });
  });

  test('the saving from dropping bodies is estimated from similar bodies in the log', () => {
    const known = times(5, () =>
      event({ verb: 'update', level: 'Request', requestObject: { data: 'x'.repeat(100) } }),
    );
    const { saving } = compare([...known, event({ verb: 'update' })], [WRITES, REST], [REST]);
    const body = ',"requestObject":'.length + JSON.stringify({ data: 'x'.repeat(100) }).length;
    expect(saving).toMatchObject({ isExact: false, isEstimated: true, unknownBodies: { from: 0, to: 0 } });
    expect(saving.bytes).toBe(6 * (body + 'Request'.length - 'Metadata'.length));
  });

  test('the reported saving is not exact if the policies differ on requests that were omitted from the log', () => {
    const recorder = policyWithRules(LEASES, REST);
    const gets: PolicyRule = { level: 'None', verbs: ['get'] };
    const isExact = (from: PolicyRule[], to: PolicyRule[]) =>
      compare([event(), event({ verb: 'list' })], from, to, recorder).saving.isExact;
    expect(isExact([LEASES, REST], [LEASES, gets, REST])).toBe(true);
    expect(
      isExact([REST], [{ ...gets, namespaces: ['day'], resources: [{ resources: ['pods'] }] }, REST]),
    ).toBe(true);
    expect(isExact([REST], [LEASES, REST])).toBe(false);
    expect(isExact([REST], [gets, REST])).toBe(false);
  });

  test('the reported saving is exact if the policy that produced the log sets omitManagedFields but does not record bodies', () => {
    const recorder = { ...RECORDER, omitManagedFields: true };
    const plan = { policies: [recorder, policyWithRules(LEASES, REST)], recordedWith: recorder };
    const { comparisons, policies } = simulate([event(), lease()], plan);
    expect(comparisons[0]?.saving.isExact).toBe(true);
    expect(policies.flatMap(({ rules }) => rules.flatMap(({ unknown }) => unknown))).toEqual([]);
  });

  test('the reported saving is not exact if the policy that produced the log is unknown', () => {
    const plan = { policies: [RECORDER, policyWithRules(LEASES, REST)] };
    const [comparison] = simulate([event(), lease()], plan).comparisons;
    expect(comparison?.saving).toMatchObject({ isExact: false, isEstimated: false });
  });
});

describe('change classification', () => {
  const user = (username: string) => ({ user: { username } });
  const robot = user('system:serviceaccount:ops:agent');
  const pod = (fields: Json) => event({ requestURI: '/api/v1/namespaces/day/pods/web', ...fields });
  const secret = (fields: Json) => event({ requestURI: '/api/v1/namespaces/day/secrets/db', ...fields });

  test('a policy comparison lists security-relevant changes first and routine changes last', () => {
    const lines = [
      ...times(9, () => lease(robot)),
      ...times(3, () => pod({ verb: 'list' })),
      pod({ verb: 'delete' }),
      pod({ requestURI: '/api/v1/namespaces/day/pods/web/exec', verb: 'create' }),
      secret(robot),
      secret(user('system:node:a')),
    ];
    const { changes } = compare(lines, [REST], [{ level: 'None' }]);
    expect(changes.map(({ verb, resource, isRoutine }) => [verb, resource, isRoutine])).toEqual([
      ['create', 'pods/exec', false],
      ['delete', 'pods', false],
      ['get', 'secrets', false],
      ['get', 'secrets', false],
      ['list', 'pods', false],
      ['patch', 'leases.coordination.k8s.io', true],
    ]);
  });

  test("dropping a ServiceAccount's change to a webhook configuration counts as a security-relevant loss", () => {
    const requestURI = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations';
    const { changes } = compare(
      [event({ requestURI, verb: 'create', ...robot })],
      [REST],
      [{ level: 'None' }],
    );
    expect(changes).toMatchObject([{ isRoutine: false }]);
  });

  test('it is not a security-relevant loss if a policy stops recording the contents of Secrets', () => {
    const update = { verb: 'update', level: 'Request', requestObject: {} };
    const { changes } = compare(
      [secret(update), pod(update)],
      [WRITES, REST],
      [REST],
      policyWithRules(WRITES),
    );
    expect(changes.map(({ kind, resource, isRoutine }) => [kind, resource, isRoutine])).toEqual([
      ['less-body', 'pods', false],
      ['less-body', 'secrets', true],
    ]);
  });
});

test('the size of a truncated body is reported as unknown, even if the log has similar bodies', () => {
  const body = { data: 'x'.repeat(100) };
  const bodies = { verb: 'update', level: 'Request', requestObject: body };
  const cut = event({ verb: 'update', level: 'Request', annotations: { 'audit.k8s.io/truncated': 'true' } });
  const { log, policies } = simulate([...times(5, () => event(bodies)), cut], {
    policies: [policyWithRules(WRITES)],
    recordedWith: policyWithRules(WRITES),
  });
  expect(log.truncated).toBe(1);
  expect(policies[0]).toMatchObject({ unknownBodies: 1, estimated: { bytes: 0 } });
});

test('a Falco detection counts only the requests that have the status code that the Falco rule requires', () => {
  const get = (code: number) =>
    event({ requestURI: '/api/v1/namespaces/day/secrets/db', responseStatus: { code } });
  const { detections } = compare([get(200), get(200), get(404)], [REST], [{ level: 'None' }]);
  const counted = detections.map(({ name, requestsBefore, requestsAfter }) => [
    name,
    requestsBefore,
    requestsAfter,
  ]);
  expect(counted).toContainEqual(['K8s Secret Get Successfully', 2, 0]);
  expect(counted).toContainEqual(['K8s Secret Get Unsuccessfully Tried', 1, 0]);
  expect(counted).toContainEqual(['Disallowed K8s User', 3, 0]);
});

test('a policy that does not record anything saves 100 percent of the log volume', () => {
  const { saving } = compare([event()], [REST], [{ level: 'None' }]);
  expect(saving).toMatchObject({ share: 1, isExact: true });
  expect(compare([event()], [{ level: 'None' }], [REST]).saving).toMatchObject({ share: 0, isExact: true });
  expect(simulate([event()], { policies: [CATCH_ALL] }).comparisons).toEqual([]);
});
