import * as fc from 'fast-check';
import { recordsNothing } from '../../../../../src/analysis/lint/enforcement/contradiction.ts';
import { findGaps } from '../../../../../src/analysis/lint/enforcement/search.ts';
import { evaluate } from '../../../../../src/policy/evaluate.ts';
import { type AuditPolicy, levelRank, type PolicyRule } from '../../../../../src/policy/types.ts';
import { isHarmful } from './harm.ts';

const EVERYTHING = { level: 'Metadata' };
const listIds = (...rules: PolicyRule[]) => findGaps({ rules }).gaps.map(({ id }) => id);

test('the ids that users have stored stay the same', () => {
  expect({
    nothing: listIds({ level: 'None' }),
    account: listIds({ level: 'None', users: ['backup'] }, EVERYTHING),
    allowList: listIds({ level: 'Metadata', userGroups: ['dev'], namespaces: ['shop'] }),
    bodies: listIds({ level: 'RequestResponse' }),
  }).toEqual({
    nothing: ['drops-everything-549ca539'],
    account: ['drops-6d5989ab'],
    allowList: ['drops-e56d3d76'],
    bodies: [
      'records-secrets-50fc0cd5',
      'records-serviceaccounts-token-ce639ad1',
      'records-tokenreviews-241a87c0',
    ],
  });
});

test('an id survives edits that do not touch its requests', () => {
  const gap = { level: 'None', users: ['a', 'b'], resources: [{ resources: ['secrets'] }] };
  const ids = listIds(gap, EVERYTHING);
  expect(ids).toHaveLength(1);
  expect(
    listIds(
      { level: 'None', nonResourceURLs: ['/healthz'] },
      { level: 'Metadata', users: ['c'] },
      { ...gap, users: ['b', 'a'], resources: [{ group: '', resources: ['events', 'secrets'] }] },
      EVERYTHING,
    ),
  ).toEqual(ids);
});

test('a search that reaches its work limit says so', () => {
  const rules = [{ level: 'None', users: ['a'] }, EVERYTHING];
  expect(findGaps({ rules }, { bounds: { maxTotal: 1 } })).toEqual({ gaps: [], isUndecided: true });
});

describe('for random edits', () => {
  const some = <T>(...values: T[]) => fc.oneof(fc.constant([]), fc.subarray(values));
  const rule = fc.record({
    level: fc.constantFrom('None', 'Metadata', 'Request', 'RequestResponse'),
    users: some('jane', 'joe'),
    userGroups: some('dev', 'system:masters', 'system:serviceaccounts'),
    verbs: some('get', 'list', 'create', 'update'),
    namespaces: some('shop', ''),
    resources: some(
      { resources: ['secrets'] },
      { resources: ['secrets', 'pods/exec'], resourceNames: ['x'] },
      { resources: ['pods/*'] },
      { group: 'rbac.authorization.k8s.io' },
    ),
  });
  const edit = fc
    .tuple(
      fc.array(rule, { minLength: 1, maxLength: 4 }),
      fc.array(rule, { maxLength: 1 }),
      fc.nat(4),
      fc.nat(1),
      fc.boolean(),
    )
    .map(([rules, added, place, removed, isReversed]): [AuditPolicy, AuditPolicy] => [
      { rules: [...rules, EVERYTHING] },
      {
        rules: [...(isReversed ? rules.toReversed() : rules), EVERYTHING].toSpliced(place, removed, ...added),
      },
    ]);

  test('new harm has a gap whose id the earlier policy did not have', async () => {
    await fc.assert(
      fc.property(edit, ([before, after]) => {
        fc.pre(isHarmful(before, after));
        const accepted = findGaps(before).gaps.map(({ id }) => id);
        expect(findGaps(after, { before }).gaps.filter(({ id }) => !accepted.includes(id))).not.toEqual([]);
      }),
      { numRuns: 200 },
    );
  });

  test('the example of each new gap is decided by its rule, and fares worse than before', async () => {
    await fc.assert(
      fc.property(edit, ([before, after]) => {
        fc.pre(!recordsNothing(after));
        for (const { kind, request, rule } of findGaps(after, { before }).gaps) {
          const [old, now] = [evaluate(before, request), evaluate(after, request)];
          expect(now.rule).toBe(rule);
          expect(Math.sign(levelRank(now.level) - levelRank(old.level))).toBe(kind === 'dropped' ? -1 : 1);
        }
      }),
      { numRuns: 200 },
    );
  });
});
