import * as fc from 'fast-check';
import { isVerbSupported } from '../../../../src/policy/kubernetes-api.ts';
import { type RequestAttributes, compilePolicy, compileRule } from '../../../../src/policy/evaluate.ts';
import {
  PolicyPair,
  type OverlapQuery,
  type OverlapResult,
} from '../../../../src/analysis/request-space/pair.ts';
import type { WorkLimits } from '../../../../src/analysis/request-space/solver.ts';
import type { AuditPolicy, PolicyRule } from '../../../../src/policy/types.ts';
import { plainPolicy } from '../../support/arbitraries/policies.ts';
import { listAllRequests, validRequest, smallPolicy } from './small-world.ts';

const rules = (...list: Partial<PolicyRule>[]): AuditPolicy => ({
  rules: list.map((rule) => ({ level: 'Metadata', ...rule })),
});
const overlaps = (a: AuditPolicy, b: AuditPolicy, options: WorkLimits & OverlapQuery = {}) =>
  new PolicyPair(a, b, options).overlaps(options);
const listPairs = ({ found }: OverlapResult) => found.map(({ a, b }) => [a, b]);

/** Returns the pairs of rules that decide these requests, in the order of `overlaps`. Requests that no rule matches come last. */
function listDecidingPairs(
  a: AuditPolicy,
  b: AuditPolicy,
  requests: readonly RequestAttributes[],
): number[][] {
  const [decideA, decideB] = [compilePolicy(a), compilePolicy(b)];
  const seen = new Map<number, number[]>();
  for (const one of requests) {
    const [ruleA, ruleB] = [decideA(one).rule, decideB(one).rule];
    const key = ruleA * 1000 + ruleB;
    if (!seen.has(key)) seen.set(key, [ruleA, ruleB]);
  }
  const rankRule = (rule = -1) => (rule < 0 ? Infinity : rule);
  const compare = (x: number, y: number) => (x === y ? 0 : x - y);
  return [...seen.values()].sort(
    ([a1, b1], [a2, b2]) => compare(rankRule(a1), rankRule(a2)) || compare(rankRule(b1), rankRule(b2)),
  );
}

function expectValidWitnesses(a: AuditPolicy, b: AuditPolicy, found: OverlapResult): void {
  const [decideA, decideB] = [compilePolicy(a), compilePolicy(b)];
  const real = found.found.map(({ request }) => [decideA(request).rule, decideB(request).rule]);
  expect(real).toEqual(listPairs(found));
}

describe('overlapping rules in two policies', () => {
  test.each<[string, AuditPolicy, AuditPolicy, number[][]]>([
    [
      'identical policies pair each rule with itself',
      rules({ users: ['a'] }, { verbs: ['get'] }),
      rules({ users: ['a'] }, { verbs: ['get'] }),
      [
        [0, 0],
        [1, 1],
        [-1, -1],
      ],
    ],
    [
      'two rules in reverse order',
      rules({ users: ['a'] }, { verbs: ['get'] }),
      rules({ verbs: ['get'] }, { users: ['a'] }),
      [
        [0, 0],
        [0, 1],
        [1, 0],
        [-1, -1],
      ],
    ],
    ['no rules on one side', {}, rules({}), [[-1, 0]]],
    ['no rules at all', {}, { rules: [] }, [[-1, -1]]],
    [
      'an unreachable rule overlaps with nothing',
      rules({}, { users: ['a'] }),
      rules({ users: ['a'] }, {}),
      [
        [0, 0],
        [0, 1],
      ],
    ],
    [
      'a user can be in both groups',
      rules({ userGroups: ['dev'] }),
      rules({ userGroups: ['ops'] }),
      [
        [0, 0],
        [0, -1],
        [-1, 0],
        [-1, -1],
      ],
    ],
    [
      'resources and URLs never overlap',
      rules({ nonResourceURLs: ['*'] }),
      rules({ resources: [{ group: '*' }] }),
      [
        [0, -1],
        [-1, 0],
      ],
    ],
    [
      'a narrower rule in one policy splits a rule in the other',
      rules({ resources: [{ resources: ['pods/*'] }] }, {}),
      rules({ resources: [{ resources: ['pods/exec'] }] }, {}),
      [
        [0, 0],
        [0, 1],
        [1, 1],
      ],
    ],
  ])('the overlap search finds the expected pairs of rules: %s', (_, a, b, expected) => {
    const found = overlaps(a, b);
    expect(listPairs(found)).toEqual(expected);
    expect(found.undecided).toEqual([]);
    expectValidWitnesses(a, b, found);
  });

  test('the overlap search finds the same pairs of rules as a brute-force evaluation of every request', async () => {
    const requests = listAllRequests().filter(isVerbSupported);
    await fc.assert(
      fc.property(smallPolicy, smallPolicy, (a, b) => {
        const found = overlaps(a, b);
        expect(found.undecided).toEqual([]);
        expect(listPairs(found)).toEqual(listDecidingPairs(a, b, requests));
        expectValidWitnesses(a, b, found);
      }),
      { numRuns: 150 },
    );
  });

  test('the example request for each overlap reaches both overlapping rules, and the search finds every overlap that random requests reveal', async () => {
    await fc.assert(
      fc.property(
        plainPolicy,
        plainPolicy,
        fc.array(validRequest, { minLength: 20, maxLength: 20 }),
        (a, b, requests) => {
          const found = overlaps(a, b);
          expect(found.undecided).toEqual([]);
          expectValidWitnesses(a, b, found);
          expect(listPairs(found)).toEqual(expect.arrayContaining(listDecidingPairs(a, b, requests)));
        },
      ),
      { numRuns: 500 },
    );
  });

  test('the overlap search returns only the pairs of rules that isRelevant accepts', () => {
    const a = rules({ users: ['a'] }, { verbs: ['get'] }, {});
    const options: number[][] = [];
    const found = overlaps(a, a, {
      isRelevant: (one, other) => {
        options.push([one, other]);
        return one === 1;
      },
    });
    expect(listPairs(found)).toEqual([[1, 1]]);
    expect(options).toContainEqual([0, 2]);
  });

  test('when request patterns are excluded, the overlap search matches a brute-force evaluation of the remaining requests', async () => {
    const any = [{ resources: [{ group: '*' }] }, { isUnauthenticated: true }];
    const none = [{ resources: [{ group: '*', resources: ['*/log'] }] }, { verbs: ['list'], users: ['bob'] }];
    const isOut = none.map((pattern) => compileRule({ level: '', ...pattern }));
    const requests = listAllRequests()
      .filter(isVerbSupported)
      .filter(
        (one) => (one.isResourceRequest || one.user === null) && !isOut.some((matches) => matches(one)),
      );
    await fc.assert(
      fc.property(smallPolicy, smallPolicy, (a, b) => {
        const found = overlaps(a, b, { within: () => ({ any, none }) });
        expect(found.undecided).toEqual([]);
        expect(listPairs(found)).toEqual(listDecidingPairs(a, b, requests));
        expectValidWitnesses(a, b, found);
      }),
      { numRuns: 100 },
    );
  });

  test('when it is restricted to a request pattern, the overlap search matches a brute-force evaluation of the requests in that pattern', async () => {
    const patterns = [
      { resources: [{ group: '*', resources: ['*/log'] }] },
      { nonResourceURLs: ['/api/*'], users: ['alice'] },
    ];
    const isRelevant = patterns.map((pattern) => compileRule({ level: '', ...pattern }));
    const requests = listAllRequests()
      .filter(isVerbSupported)
      .filter((one) => isRelevant.some((matches) => matches(one)));
    await fc.assert(
      fc.property(smallPolicy, smallPolicy, (a, b) => {
        const found = overlaps(a, b, { within: () => ({ any: patterns }) });
        expect(found.undecided).toEqual([]);
        expect(listPairs(found)).toEqual(listDecidingPairs(a, b, requests));
        expectValidWitnesses(a, b, found);
        expect(found.found.every(({ request }) => isRelevant.some((matches) => matches(request)))).toBe(true);
      }),
      { numRuns: 100 },
    );
  });
});

describe('the work limit', () => {
  const groups = rules(...Array.from({ length: 50 }, (_, i) => ({ userGroups: [`g${i}`] })));
  const reversed = { rules: [...(groups.rules ?? [])].reverse() };

  test.each([
    ['one query', { maxPerQuestion: 500 }, { a: 35, b: 49 }],
    ['all queries', { maxTotal: 200_000 }, { a: 49 }],
  ])(
    'with a work limit for %s, the overlap search either finds each pair of rules or reports it as undecided',
    (_, bound, expected) => {
      const found = overlaps(groups, reversed, bound);
      const isUndecided = (a: number, b: number) =>
        found.undecided.some((open) => open.a === a && (open.b ?? b) === b);
      const whole = overlaps(groups, reversed);
      const missing = listPairs(whole).filter(
        ([a = -1, b = -1]) => !found.found.some((one) => one.a === a && one.b === b) && !isUndecided(a, b),
      );
      expect(whole).toMatchObject({ undecided: [], found: { length: 1276 } });
      expect(found.undecided).toContainEqual(expected);
      expect(found.found.length).toBeGreaterThan(0);
      expect(missing).toEqual([]);
      expectValidWitnesses(groups, reversed, found);
    },
  );

  test('the overlap search stays within the work limit for a rule with a thousand resources and subresources', () => {
    const large = rules({
      resources: [
        {
          resources: Array.from({ length: 1100 }, (_, i) => [`r${i}/*`, `*/s${i}`]).flat(),
        },
      ],
    });
    const found = overlaps(large, rules({}));
    expect(found.undecided).toEqual([]);
    expect(listPairs(found)).toEqual([
      [0, 0],
      [-1, 0],
    ]);
  });

  test('the overlap search stays within the work limit for two policies with a hundred rules each', () => {
    const buildLargePolicy = (level: string) =>
      rules(
        ...Array.from({ length: 99 }, (_, i) => ({
          level,
          userGroups: [`g${i}`, `h${i}`],
          verbs: ['get', 'list'],
          resources: [{ resources: [`r${i}`] }],
        })),
        {},
      );
    const found = overlaps(buildLargePolicy('Metadata'), buildLargePolicy('Request'));
    expect(found.undecided).toEqual([]);
    expect(listPairs(found)).toEqual(Array.from({ length: 100 }, (_, i) => [i, i]));
  });

  test('the overlap search terminates for two policies with ten thousand rules each', () => {
    const huge = rules(...Array.from({ length: 10_000 }, (_, i) => ({ users: [`u${i % 7}`] })));
    const found = overlaps(huge, huge, { isRelevant: () => false });
    expect(found.found).toEqual([]);
  });
});
