import * as fc from 'fast-check';
import {
  type ChangeWitness,
  compareDetections,
  compileCoverageCheck,
  checkCoverage,
} from '../../../../src/analysis/detections/coverage.ts';
import { FALCO_DETECTIONS } from '../../../../src/analysis/detections/falco.ts';
import { compileDetection } from '../../../../src/analysis/detections/detection.ts';
import { compilePolicy } from '../../../../src/policy/evaluate.ts';
import { describeRequest } from '../../../../src/analysis/request-space/describe.ts';
import type { AuditPolicy, PolicyRule } from '../../../../src/policy/types.ts';
import { listAllRequests, smallPolicy } from './every-request.ts';
import { sampleOrFull } from '../../../support/sample-size.ts';

const rules = (...list: Partial<PolicyRule>[]): AuditPolicy => ({
  rules: list.map((rule) => ({ level: 'Metadata', ...rule })),
});
const formatWitness = (found: ChangeWitness | undefined | 'undecided'): string =>
  typeof found === 'object'
    ? `${describeRequest(found.request)}: ${found.before.level} by ${found.before.rule}, ${found.after.level} by ${found.after.rule}`
    : (found ?? 'none');

/** The zero-based rules that decide a request in each of two policies, or -1 if no rule matches. */
type Rules = readonly [before: number, after: number, isUnauthenticated: boolean];

const SERVICES = { resources: [{ resources: ['services'] }] };

test.each<[string, AuditPolicy, AuditPolicy, string, object]>([
  [
    'nothing changes',
    rules({}),
    rules({}),
    'K8s Service Deleted',
    { before: 'sees', after: 'sees', lost: 'none', gained: 'none' },
  ],
  [
    'goes blind',
    rules({}),
    rules({ level: 'None', ...SERVICES }, {}),
    'K8s Service Created',
    {
      before: 'sees',
      after: 'blind',
      lost: 'user=jane verb=create services namespace=default: Metadata by 0, None by 0',
      gained: 'none',
    },
  ],
  [
    'a detection works once bodies are recorded',
    rules({}),
    rules({ level: 'Request', ...SERVICES }, {}),
    'Create NodePort Service',
    {
      before: 'blind',
      after: 'sees',
      lost: 'none',
      gained: 'user=jane verb=create services namespace=default: Metadata by 0, Request by 0',
    },
  ],
  [
    'a detection loses some requests and gains others',
    rules({ ...SERVICES, namespaces: ['red'] }),
    rules({ ...SERVICES, namespaces: ['blue'] }),
    'K8s Service Created',
    {
      before: 'partly',
      after: 'partly',
      lost: 'user=jane verb=create services namespace=red: Metadata by 0, None by -1',
      gained: 'user=jane verb=create services namespace=blue: None by -1, Metadata by 0',
    },
  ],
  [
    'a detection loses failed logins',
    rules({}),
    rules({ userGroups: ['system:authenticated', 'system:unauthenticated'] }),
    'port-forward',
    {
      before: 'sees',
      after: 'partly',
      lost: 'no user (401) verb=create pods/portforward namespace=default name=example: Metadata by 0, None by -1',
      gained: 'none',
    },
  ],
  [
    'a detection goes blind when its stage is omitted',
    rules({}),
    { ...rules({}), omitStages: ['ResponseStarted'] },
    'Attach/Exec Pod',
    {
      before: 'sees',
      after: 'blind',
      lost: 'user=jane verb=create pods/exec namespace=default name=example: Metadata by 0, Metadata by 0',
      gained: 'none',
    },
  ],
])(
  'compareDetections reports how a policy change affects a detection: %s',
  (_, before, after, name, expected) => {
    const [change] = compareDetections(
      before,
      after,
      FALCO_DETECTIONS.filter((one) => one.name === name),
    );
    expect({
      ...change,
      detection: undefined,
      lost: formatWitness(change?.lost),
      gained: formatWitness(change?.gained),
    }).toEqual(expected);
  },
);

test('compareDetections gives the same result as a brute-force evaluation of every request', async () => {
  const all = listAllRequests();
  const tried = FALCO_DETECTIONS.filter((one) =>
    one.requests.every((ask) => all.some(compileDetection({ ...one, requests: [ask] }))),
  ).map((detection) => [detection, all.filter(compileDetection(detection))] as const);
  await fc.assert(
    fc.property(smallPolicy, smallPolicy, (before, after) => {
      const [decideBefore, decideAfter] = [compilePolicy(before), compilePolicy(after)];
      const decided = new Map(
        all.map((one) => [one, [decideBefore(one).rule, decideAfter(one).rule, one.user === null] as const]),
      );
      const changes = new Map(
        compareDetections(before, after, FALCO_DETECTIONS).map((one) => [one.detection, one]),
      );
      const [coverageBefore, coverageAfter] = [before, after].map((one) =>
        checkCoverage(one, FALCO_DETECTIONS),
      );
      expect([...changes.values()].map((one) => one.before)).toEqual(
        coverageBefore!.map(({ coverage }) => coverage),
      );
      expect([...changes.values()].map((one) => one.after)).toEqual(
        coverageAfter!.map(({ coverage }) => coverage),
      );
      for (const [detection, requests] of tried) {
        const [isSeen, isSeenAfter] = [
          compileCoverageCheck(before, detection),
          compileCoverageCheck(after, detection),
        ];
        const isLost = ([one, other, isUnauthenticated]: Rules) =>
          isSeen(one, isUnauthenticated) && !isSeenAfter(other, isUnauthenticated);
        const isGained = ([one, other, isUnauthenticated]: Rules) =>
          !isSeen(one, isUnauthenticated) && isSeenAfter(other, isUnauthenticated);
        const change = changes.get(detection)!;
        const found = { lost: typeof change.lost, gained: typeof change.gained };
        const pairs = requests.map((one) => decided.get(one)!);
        expect([detection.name, found]).toEqual([
          detection.name,
          {
            lost: pairs.some(isLost) ? 'object' : 'undefined',
            gained: pairs.some(isGained) ? 'object' : 'undefined',
          },
        ]);
        for (const [witness, isIt] of [[change.lost, isLost] as const, [change.gained, isGained] as const]) {
          if (typeof witness !== 'object') continue;
          const { request } = witness;
          expect(compileDetection(detection)(request)).toBe(true);
          expect([decideBefore(request), decideAfter(request)]).toMatchObject([
            witness.before,
            witness.after,
          ]);
          expect(isIt([witness.before.rule, witness.after.rule, request.user === null])).toBe(true);
        }
      }
    }),
    { numRuns: sampleOrFull(20, 40) },
  );
});
