import * as fc from 'fast-check';
import { isDeepStrictEqual } from 'node:util';
import { evaluate } from '../../../src/policy/evaluate.ts';
import { fingerprint } from '../../../src/policy/hash.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import { plainPolicy, request } from '../support/arbitraries/policies.ts';

const rule = {
  level: 'None',
  users: ['a', 'b'],
  resources: [{ group: 'apps' }, { resources: ['pods', 'nodes'] }],
};
const base: AuditPolicy = { rules: [rule, { level: 'Metadata' }], omitStages: ['Panic'] };

test('the fingerprint is 64 hex digits, and is stable across processes and releases', () => {
  expect(fingerprint({ rules: [{ level: 'Metadata' }] })).toBe(
    'cbc3b03c6174e366d965d049d97254e56e4279a603bcbb68a6b7e78db8c4b406',
  );
});

describe('equivalent policies have the same fingerprint', () => {
  test.each<[string, AuditPolicy]>([
    [
      'key order',
      {
        omitStages: ['Panic'],
        rules: [{ resources: rule.resources, users: rule.users, level: 'None' }, { level: 'Metadata' }],
      },
    ],
    ['policy-level false', { ...base, omitManagedFields: false }],
    [
      'empty lists',
      {
        ...base,
        rules: [
          { ...rule, verbs: [], nonResourceURLs: [] },
          { level: 'Metadata', resources: [] },
        ],
      },
    ],
    [
      'the core group',
      {
        ...base,
        rules: [
          {
            ...rule,
            resources: [
              { group: 'apps', resourceNames: [] },
              { group: '', resources: ['pods', 'nodes'] },
            ],
          },
          { level: 'Metadata' },
        ],
      },
    ],
    [
      'order and repetition of users',
      { ...base, rules: [{ ...rule, users: ['b', 'a', 'b'] }, { level: 'Metadata' }] },
    ],
    [
      'order of entries and their resources',
      {
        ...base,
        rules: [
          {
            ...rule,
            resources: [{ resources: ['nodes', 'pods', 'pods'] }, { group: 'apps' }, { group: 'apps' }],
          },
          { level: 'Metadata' },
        ],
      },
    ],
    ['repeated stages', { ...base, omitStages: ['Panic', 'Panic'] }],
  ])('equivalent policies have the same fingerprint: %s', (_, policy) => {
    expect(fingerprint(policy)).toBe(fingerprint(base));
  });

  test('an empty list of rules has the same fingerprint as a missing list', () => {
    expect(fingerprint({ rules: [], omitStages: [] })).toBe(fingerprint({}));
  });
});

describe('policies that behave differently have different fingerprints', () => {
  test.each<[string, AuditPolicy]>([
    ['rule order', { ...base, rules: [{ level: 'Metadata' }, rule] }],
    ['a repeated rule', { ...base, rules: [rule, rule, { level: 'Metadata' }] }],
    [
      'omitManagedFields: false on a rule',
      { ...base, rules: [{ ...rule, omitManagedFields: false }, { level: 'Metadata' }] },
    ],
    [
      'omitManagedFields: true on a rule',
      { ...base, rules: [{ ...rule, omitManagedFields: true }, { level: 'Metadata' }] },
    ],
    ['omitManagedFields: true on the policy', { ...base, omitManagedFields: true }],
    ['another level', { ...base, rules: [{ ...rule, level: 'Request' }, { level: 'Metadata' }] }],
    [
      'users as groups',
      {
        ...base,
        rules: [{ level: 'None', userGroups: rule.users, resources: rule.resources }, { level: 'Metadata' }],
      },
    ],
    [
      'merged entries',
      {
        ...base,
        rules: [
          { ...rule, resources: [{ group: 'apps', resources: ['pods', 'nodes'] }] },
          { level: 'Metadata' },
        ],
      },
    ],
    [
      'an extra entry for the whole core group',
      { ...base, rules: [{ ...rule, resources: [...rule.resources, {}] }, { level: 'Metadata' }] },
    ],
    [
      'names that are split differently',
      { ...base, rules: [{ ...rule, users: ['a,b'] }, { level: 'Metadata' }] },
    ],
    ['the empty user', { ...base, rules: [{ ...rule, users: ['a', 'b', ''] }, { level: 'Metadata' }] }],
    [
      'the stages of a rule',
      { ...base, omitStages: [], rules: [{ ...rule, omitStages: ['Panic'] }, { level: 'Metadata' }] },
    ],
  ])('policies that behave differently have different fingerprints: %s', (_, policy) => {
    expect(fingerprint(policy)).not.toBe(fingerprint(base));
  });

  test('the fingerprint depends on resourceNames, but not on their order', () => {
    const withNames = (resourceNames: string[]) => ({
      rules: [{ level: 'None', resources: [{ resources: ['pods'], resourceNames }] }],
    });
    expect(fingerprint(withNames(['a', 'b']))).toBe(fingerprint(withNames(['b', 'a'])));
    expect(fingerprint(withNames(['a', 'b']))).not.toBe(fingerprint(withNames(['a'])));
  });
});

/** Returns an equivalent policy with reversed keys, and with reversed lists that repeat an item. The order of rules is preserved. */
function respell(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item: unknown) => respell(item));
    return key === 'rules' ? items : [...items.toReversed(), ...items.slice(0, 1)];
  }
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).map(([name, field]): [string, unknown] => [
    name,
    respell(field, name),
  ]);
  return Object.fromEntries(fields.reverse());
}

/** Returns all variants of a policy with one small edit: a removed item or field, two swapped neighbours, or a flipped boolean. */
function edits<T>(value: T): T[] {
  if (typeof value === 'boolean') return [!value as T];
  if (Array.isArray(value)) {
    const items: unknown[] = value;
    return items.flatMap((item, i) => [
      items.toSpliced(i, 1) as T,
      items.toSpliced(i, 2, ...items.slice(i, i + 2).reverse()) as T,
      ...edits(item).map((edited) => items.with(i, edited) as T),
    ]);
  }
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, field]) => [
    ...(key === 'level'
      ? []
      : [Object.fromEntries(Object.entries(value).filter(([name]) => name !== key)) as T]),
    ...edits<unknown>(field).map((edited) => ({ ...value, [key]: edited })),
  ]);
}

describe('property-based tests', () => {
  test('a policy with reordered keys and lists has the same fingerprint', async () => {
    await fc.assert(
      fc.property(plainPolicy, (policy) => {
        expect(fingerprint(respell(policy) as AuditPolicy)).toBe(fingerprint(policy));
      }),
    );
  });

  test('reordering keys and lists preserves all decisions, and any edit that changes a decision changes the fingerprint', async () => {
    await fc.assert(
      fc.property(plainPolicy, fc.array(request, { minLength: 5, maxLength: 20 }), (policy, requests) => {
        const decisions = (of: AuditPolicy) => requests.map((attributes) => evaluate(of, attributes));
        const original = decisions(policy);
        expect(decisions(respell(policy) as AuditPolicy)).toEqual(original);
        const others = edits(policy).filter((edited) => !isDeepStrictEqual(decisions(edited), original));
        expect(others.filter((edited) => fingerprint(edited) === fingerprint(policy))).toEqual([]);
      }),
    );
  });
});
