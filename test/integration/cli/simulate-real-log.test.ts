import { explainMissingBody } from '../../../src/analysis/recorded-bodies.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import type { RuleResult, Simulation, Caveat } from '../../../src/logs/simulate/model/result.ts';
import { diffEvents } from '../../support/audit-log/differences.ts';
import { maskLine } from '../../support/audit-log/mask.ts';
import {
  BODIES,
  loadComparedPolicies,
  ENDS,
  EVERYTHING,
  USUAL_RECORDING,
} from '../../support/audit-log/policies.ts';
import { recordDay } from '../../support/audit-log/record.ts';
import {
  indexRules,
  simulate,
  sumSimulatedVolumes,
  sumVolumes,
  type Volumes,
} from '../../support/audit-log/simulate.ts';
import { asRecord, dig } from '../../support/json.ts';
import {
  filterLines,
  simulateEvents,
  readWrittenEvents,
  type WrittenEvent,
} from '../../support/audit-log/written.ts';

const NO_OBJECT = {
  namespace: '',
  apiGroup: '',
  apiVersion: '',
  resource: '',
  subresource: '',
  name: '',
};

const policies = await loadComparedPolicies();
/** Policies to record. Each needs its own API server, so only `npm run test:long -- --only audit-logs` runs them all. */
const recorded = process.env.AUDIT_POLICY_TEST_RECORDINGS === 'all' ? policies : policies.slice(-2);
let steps: ReadonlyMap<string, { title: string; status: number }>;
let unwritten: number;
/** Lines that a catch-all rule at RequestResponse wrote, masked. */
let everything: readonly string[];

beforeAll(async () => {
  const day = await recordDay(EVERYTHING);
  ({ steps, unwritten } = day);
  everything = day.lines.map(maskLine);
});

test('every step of the recording has the expected status, stages and events', () => {
  // The title of a step contains its expected status.
  const odd = [...steps.values()].filter(({ title, status }) => {
    const expected = /: (\d{3})\b/.exec(title)?.[1];
    return expected !== undefined && expected !== String(status);
  });
  expect(odd).toEqual([]);
  const events = readWrittenEvents(everything, EVERYTHING);
  expect([...new Set(events.map(({ event }) => event.stage))].sort()).toEqual([
    'RequestReceived',
    'ResponseComplete',
    'ResponseStarted',
  ]);
  const recorded = new Set(events.map(({ event }) => event.userAgent));
  expect([...steps.keys()].filter((step) => !recorded.has(step))).toEqual([]);
  const answered = new Set(
    events.filter(({ event }) => event.stage !== 'RequestReceived').map(({ event }) => event.userAgent),
  );
  expect(events.filter(({ event }) => !answered.has(event.userAgent)).map(getStepTitle)).toEqual([]);
  expect(unwritten).toBe(0);
});

test('parsing each audit event yields the request that kube-apiserver evaluated the audit rules against', () => {
  const events = readWrittenEvents(everything, EVERYTHING);
  // At this stage the objectRef has not been completed yet, so it is exactly what the API server's audit rules saw.
  for (const { event, request } of events.filter(({ event }) => event.stage === 'RequestReceived')) {
    const isResourceRequest = event.objectRef !== undefined;
    const { namespace, apiGroup, apiVersion, resource, subresource, name } = request;
    const seen = { namespace, apiGroup, apiVersion, resource, subresource, name, isResourceRequest };
    expect(seen).toEqual({
      ...NO_OBJECT,
      ...asRecord(event.objectRef ?? {}, 'objectRef'),
      isResourceRequest,
    });
  }
  const ofSteps = Map.groupBy(events, ({ event }) => event.userAgent);
  for (const [first, ...later] of ofSteps.values())
    expect(later.map(({ request }) => request)).toEqual(later.map(() => first?.request));
});

test('the body of a streaming or non-resource request is not recorded at any audit level, unless the request fails', () => {
  const events = readWrittenEvents(everything, EVERYTHING).filter(
    ({ event }) => Number(dig(event, 'responseStatus', 'code') ?? 0) < 400,
  );
  const [without = [], others = []] = [true, false].map((isExpected) =>
    events.filter(({ request }) => (explainMissingBody(request) !== undefined) === isExpected),
  );
  const hasBody = ({ requestBody, responseBody }: WrittenEvent) => requestBody + responseBody > 0;
  expect(without.filter(hasBody).map(getStepTitle)).toEqual([]);
  const streams = without.filter(({ request }) => request.isResourceRequest);
  expect([...new Set(streams.map(({ request }) => request.subresource || request.verb))].sort()).toEqual([
    'attach',
    'exec',
    'log',
    'portforward',
    'proxy',
    'watch',
  ]);
  expect(others.some(hasBody)).toBe(true);
});

test.each(recorded)('%s: the simulation matches a real kube-apiserver event for event', async (_, policy) => {
  const { lines } = await recordDay(policy);
  const real = readWrittenEvents(lines.map(maskLine), policy);
  expect(diffEvents(simulateEvents(everything, policy), real)).toEqual([]);
  expect(diffEvents(readWrittenEvents(filterLines(everything, policy), policy), real)).toEqual([]);
  const simulation = await simulate(policy, everything, EVERYTHING);
  expect(sumSimulatedVolumes(simulation)).toEqual(sumVolumes(real));
  expect(simulation.policies[0]?.estimated.events).toBe(0);
  expect(countSimulatedRequests(simulation)).toEqual(countLoggedRequests(policy));
  expect(simulation.log).toMatchObject({ duplicates: 0, foreign: 0, recordedWith: { disagreeing: 0 } });
  // This log contains less than the full recording. Simulating other policies on it must still produce no false results.
  for (const other of [BODIES, ENDS]) {
    const narrow = await simulate(other, lines.map(maskLine), policy);
    const truth = sumVolumes(simulateEvents(everything, other));
    expect(findFalseClaims(indexRules(narrow), truth, ['unrecorded', 'stages', 'managed-fields'])).toEqual(
      [],
    );
  }
  // A policy that writes almost nothing would prove nothing.
  expect(real.length).toBeGreaterThan(50);
});

describe('on a recording that is missing a stage and most bodies', () => {
  let usual: readonly string[];
  beforeAll(async () => {
    const { lines } = await recordDay(USUAL_RECORDING);
    usual = lines.map(maskLine);
  });

  test.each([...policies, ['everything', EVERYTHING], ['bodies of some', BODIES]] as [string, AuditPolicy][])(
    '%s: the simulation does not report incorrect results for events or bodies',
    async (_, policy) => {
      const truth = sumVolumes(simulateEvents(everything, policy));
      const told = indexRules(await simulate(policy, usual, USUAL_RECORDING));
      const untold = indexRules(await simulate(policy, usual));
      expect(findFalseClaims(told, truth)).toEqual([]);
      expect(findFalseClaims(untold, truth, ['recorder'])).toEqual([]);
      const reached = [...untold.values()].filter(({ isDead }) => !isDead);
      expect(reached.every(({ unknown }) => unknown.some(({ reason }) => reason === 'recorder'))).toBe(true);
    },
  );

  test('missing bodies are estimated from recorded bodies, to within 5% of the real total size', async () => {
    const rules = indexRules(await simulate(BODIES, usual, USUAL_RECORDING));
    const truth = sumVolumes(simulateEvents(everything, BODIES));
    for (const number of [1, 3]) {
      const { written, estimated, unknown } = rules.get(number)!;
      expect(unknown.map(({ reason }) => reason)).not.toContain('bodies');
      expect(estimated.lowBytes).toBeLessThan(estimated.highBytes);
      const whole = written.bytes + estimated.bytes;
      expect(Math.abs(whole / truth[number]!.bytes - 1)).toBeLessThan(0.05);
    }
    expect(rules.get(4)?.unknown.map(({ reason }) => reason)).toContain('bodies');
  });
});

/**
 * Returns the estimated results that contradict the known truth.
 * @param open reasons for unknown figures; where the simulation reports one of them, its figures may be too low
 */
function findFalseClaims(
  rules: ReadonlyMap<number, RuleResult>,
  truth: Volumes,
  open: readonly Caveat['reason'][] = [],
): string[] {
  return [...rules].flatMap(([number, { written, estimated, unknown, level }]) => {
    const { events, bytes } = truth[number] ?? { events: 0, bytes: 0 };
    const told = written.events + estimated.events;
    const low = written.bytes + estimated.lowBytes;
    const high = written.bytes + estimated.highBytes;
    const isOpen = unknown.some(({ reason }) => open.includes(reason));
    const lacksBodies = unknown.some(({ reason }) => reason === 'bodies');
    const isExact = level === 'Metadata' || level === 'None';
    return [
      ...(told > events || (told < events && !isOpen)
        ? [`rule ${number}: ${told} events for ${events}`]
        : []),
      ...(low > bytes ? [`rule ${number}: at least ${low} bytes for ${bytes}`] : []),
      ...(high < bytes && !isOpen && !lacksBodies
        ? [`rule ${number}: at most ${high} bytes for ${bytes}`]
        : []),
      ...(isExact && low !== high ? [`rule ${number}: ${low} to ${high} bytes without any body`] : []),
      ...(isExact && lacksBodies ? [`rule ${number}: misses bodies that it does not write`] : []),
    ];
  });
}

function getStepTitle({ event }: WrittenEvent): string {
  return steps.get(String(event.userAgent))?.title ?? '';
}

/** Returns how many requests each rule matches, according to the simulation. */
function countSimulatedRequests(simulation: Simulation): Record<number, number> {
  const rules = [...indexRules(simulation)].filter(([, { requests }]) => requests > 0);
  return Object.fromEntries(rules.map(([number, { requests }]) => [number, requests]));
}

/** Returns how many requests each rule matches, according to the recording. Unfinished requests are not counted. */
function countLoggedRequests(policy: AuditPolicy): Record<number, number> {
  const ended = readWrittenEvents(everything, policy).filter(
    ({ event }) => event.stage !== 'RequestReceived',
  );
  const byRule = Map.groupBy(ended, ({ decision }) => decision.rule + 1);
  return Object.fromEntries(
    [...byRule].map(([number, of]) => [number, new Set(of.map(({ event }) => event.userAgent)).size]),
  );
}
