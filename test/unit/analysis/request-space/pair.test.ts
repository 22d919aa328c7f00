import * as fc from 'fast-check';
import { compilePolicy } from '../../../../src/policy/evaluate.ts';
import { PolicyPair } from '../../../../src/analysis/request-space/pair.ts';
import type { RequestPattern } from '../../../../src/analysis/request-space/request-condition.ts';
import type { AuditPolicy } from '../../../../src/policy/types.ts';
import { plainPolicy } from '../../support/arbitraries/policies.ts';
import { validRequest } from './small-world.ts';

const ANY_REQUEST: RequestPattern = {};

test('if a random request reaches a rule in each of two policies, the search finds a valid example request for that pair of rules', async () => {
  await fc.assert(
    fc.property(
      plainPolicy,
      plainPolicy,
      fc.array(validRequest, { minLength: 20, maxLength: 20 }),
      (before, after, requests) => {
        const pair = new PolicyPair(before, after);
        const [decideBefore, decideAfter] = [compilePolicy(before), compilePolicy(after)];
        const decided = new Set(requests.map((one) => `${decideBefore(one).rule} ${decideAfter(one).rule}`));
        const listRuleIndices = ({ rules = [] }: AuditPolicy) => [-1, ...rules.keys()];
        const asked = listRuleIndices(before).flatMap((one) =>
          listRuleIndices(after).map((other) => [one, other] as const),
        );
        const wrong = asked.filter(([one, other]) => {
          const found = pair.find(
            { any: [ANY_REQUEST] },
            (first, second) => first === one && second === other,
          );
          if (typeof found !== 'object') return found === 'undecided' || decided.has(`${one} ${other}`);
          const rules = [found.a, found.b];
          const really = [decideBefore(found.request).rule, decideAfter(found.request).rule];
          return ![rules, really].every(([first, second]) => first === one && second === other);
        });
        expect(wrong).toEqual([]);
      },
    ),
    { numRuns: 200 },
  );
});

test('a search across two policies with nine thousand rules each gives up and reports the result as undecided', () => {
  const rules = Array.from({ length: 9000 }, (_, i) => ({
    level: 'None',
    users: [`user-${i}`],
    verbs: ['get'],
  }));
  expect(new PolicyPair({ rules }, { rules }).find({ any: [ANY_REQUEST] }, () => false)).toBe('undecided');
});

test('searching for overlapping rules counts towards the work limit even if no overlap is found', () => {
  const rules = Array.from({ length: 30 }, (_, i) => ({
    level: 'Metadata',
    verbs: ['get'],
    resources: [{ group: `group-${i}` }],
  }));
  const search = (maxTotal: number) =>
    new PolicyPair({ rules }, { rules }, { maxTotal }).find(
      { any: [{ verbs: ['list'] }] },
      (a, b) => a !== -1 || b !== -1,
    );
  expect(search(100_000)).toBeUndefined();
  expect(search(20)).toBe('undecided');
});
