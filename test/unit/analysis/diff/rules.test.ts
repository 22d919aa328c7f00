import * as fc from 'fast-check';
import { describeRule, diffPolicyFields, diffRuleFields } from '../../../../src/analysis/diff/fields.ts';
import { diffRules, type RuleEdit } from '../../../../src/analysis/diff/rules.ts';
import { fingerprint } from '../../../../src/policy/hash.ts';
import { normalizeRule } from '../../../../src/policy/render/normalize.ts';
import type { AuditPolicy, PolicyRule } from '../../../../src/policy/types.ts';
import { plainPolicy } from '../../support/arbitraries/policies.ts';

const rule = (users: string, level = 'Metadata', verbs?: string[]): PolicyRule => ({
  level,
  ...(users === '' ? {} : { users: users.split(',') }),
  ...(verbs === undefined ? {} : { verbs }),
});
const [A, B, C, D] = [rule('a'), rule('b'), rule('c'), rule('d')];

describe('diffRules', () => {
  test.each<[string, PolicyRule[], PolicyRule[], RuleEdit[]]>([
    ['nothing', [A, B], [A, B], []],
    ['reordering a list is not an edit', [rule('a,b')], [rule('b,a,b')], []],
    ['a rule is added in the middle', [A, B], [A, C, B], [{ kind: 'added', after: 1 }]],
    ['one less', [A, B, C], [A, C], [{ kind: 'removed', before: 1 }]],
    ['a rule is moved to the top', [A, B, C], [C, A, B], [{ kind: 'moved', before: 2, after: 0 }]],
    ['a rule is moved to the end', [A, B, C], [B, C, A], [{ kind: 'moved', before: 0, after: 2 }]],
    [
      'another level',
      [A, B],
      [A, rule('b', 'None')],
      [
        {
          kind: 'changed',
          before: 1,
          after: 1,
          fields: [{ field: 'level', removed: ['Metadata'], added: ['None'] }],
        },
      ],
    ],
    [
      'a rule is extended next to a new rule',
      [A, rule('b,c'), D],
      [A, rule('z'), rule('b,c,e'), D],
      [
        { kind: 'added', after: 1 },
        {
          kind: 'changed',
          before: 1,
          after: 2,
          fields: [{ field: 'users', removed: [], added: ['e'] }],
        },
      ],
    ],
    [
      'unrelated rules count as removed and added',
      [A, B, C],
      [A, D, C],
      [
        { kind: 'removed', before: 1 },
        { kind: 'added', after: 1 },
      ],
    ],
    [
      'a catch-all rule with a new level counts as edited',
      [A, rule('')],
      [A, rule('', 'Request')],
      [
        {
          kind: 'changed',
          before: 1,
          after: 1,
          fields: [{ field: 'level', removed: ['Metadata'], added: ['Request'] }],
        },
      ],
    ],
    [
      'a rule can be both edited and moved',
      [rule('x,y'), A],
      [A, rule('x,y,z')],
      [
        {
          kind: 'changed',
          before: 0,
          after: 1,
          fields: [{ field: 'users', removed: [], added: ['z'] }],
          isMoved: true,
        },
      ],
    ],
    [
      'a moved rule must be similar enough to count as edited',
      [rule('x,y'), A],
      [A, rule('y,z')],
      [
        { kind: 'removed', before: 0 },
        { kind: 'added', after: 1 },
      ],
    ],
    ['one of two duplicate rules is removed', [A, B, A], [A, B], [{ kind: 'removed', before: 2 }]],
    [
      'all went',
      [A, B],
      [],
      [
        { kind: 'removed', before: 0 },
        { kind: 'removed', before: 1 },
      ],
    ],
  ])('diffRules lists the rule edits between two policies: %s', (_, before, after, expected) => {
    expect(diffRules(before, after)).toEqual(expected);
  });

  test('the rules that the diff does not list as edited are identical and in the same order in both policies', async () => {
    await fc.assert(
      fc.property(plainPolicy, plainPolicy, fc.array(fc.nat(9)), (one, other, picks) => {
        // Reuse some rules from the first policy, so that the policies have rules in common.
        const before = one.rules ?? [];
        const after = [...(other.rules ?? []), ...picks.flatMap((pick) => before[pick] ?? [])];
        const edits = diffRules(before, after);
        const listEdited = (side: 'before' | 'after') =>
          edits.flatMap((edit) => (side in edit ? [(edit as Record<string, unknown>)[side]] : []));
        const listUnedited = (list: readonly PolicyRule[], side: 'before' | 'after') =>
          list.filter((_, index) => !listEdited(side).includes(index)).map(normalizeRule);
        expect(new Set(listEdited('before')).size).toBe(listEdited('before').length);
        expect(new Set(listEdited('after')).size).toBe(listEdited('after').length);
        expect(listUnedited(before, 'before')).toEqual(listUnedited(after, 'after'));
        const wrong = edits.filter((edit) => {
          if (edit.kind === 'changed') return edit.fields.length === 0;
          if (edit.kind !== 'moved') return false;
          return (
            fingerprint({ rules: [before[edit.before]!] }) !== fingerprint({ rules: [after[edit.after]!] })
          );
        });
        expect(wrong).toEqual([]);
      }),
      { numRuns: 500 },
    );
  });

  test('diffRules reports only moves when the rules of a policy are reordered', async () => {
    await fc.assert(
      fc.property(
        fc
          .uniqueArray(fc.nat(50), { maxLength: 12 })
          .chain((ids) => fc.tuple(fc.constant(ids), fc.shuffledSubarray(ids, { minLength: ids.length }))),
        ([ids, shuffled]) => {
          const edits = diffRules(
            ids.map((id) => rule(`u${id}`)),
            shuffled.map((id) => rule(`u${id}`)),
          );
          expect(edits.map(({ kind }) => kind)).toEqual(edits.map(() => 'moved'));
          expect(edits.length).toBeLessThanOrEqual(Math.max(0, ids.length - 1));
        },
      ),
    );
  });

  test('the diff is empty if and only if the fingerprints are equal', async () => {
    await fc.assert(
      fc.property(plainPolicy, plainPolicy, fc.boolean(), (one, other, isSame) => {
        const after = isSame ? structuredClone(one) : other;
        const isQuiet =
          diffRules(one.rules ?? [], after.rules ?? []).length + diffPolicyFields(one, after).length === 0;
        expect(isQuiet).toBe(fingerprint(one) === fingerprint(after));
      }),
      { numRuns: 500 },
    );
  });

  test('diffRules finds all edits in a policy with ten thousand rules', () => {
    const buildRules = (prefix: string) => Array.from({ length: 10_000 }, (_, i) => rule(`${prefix}${i}`));
    expect(diffRules(buildRules('a'), buildRules('b'))).toHaveLength(20_000);
    const buildAlternatingRules = (level: string) =>
      Array.from({ length: 10_000 }, (_, i) => rule(`u${i}`, i % 2 === 0 ? 'None' : level));
    expect(
      diffRules(buildAlternatingRules('Metadata'), buildAlternatingRules('Request')).map(({ kind }) => kind),
    ).toEqual(Array.from({ length: 5000 }, () => 'changed'));
    expect(diffRules(buildRules('a'), buildRules('a').reverse())).toHaveLength(9999);
  });
});

describe('field changes', () => {
  test('the rule diff lists removed and added values per resource', () => {
    const before: PolicyRule = {
      level: 'Request',
      resources: [{ resources: ['secrets', 'pods'] }, { group: 'apps', resources: ['deployments/scale'] }],
      omitManagedFields: true,
    };
    const after: PolicyRule = {
      level: 'Request',
      resources: [
        { resources: ['pods'] },
        { group: 'apps' },
        { resources: ['configmaps'], resourceNames: ['a b', 'c'] },
      ],
      omitStages: ['Panic'],
    };
    expect(diffRuleFields(before, after)).toEqual([
      {
        field: 'resources',
        removed: ['deployments.apps/scale', 'secrets'],
        added: ['all of apps', 'configmaps["a b",c]'],
      },
      { field: 'omitStages', removed: [], added: ['Panic'] },
      { field: 'omitManagedFields', removed: ['true'], added: [] },
    ]);
  });

  test('the rule diff shows whole resources entries when the same resources are grouped differently', () => {
    const together: PolicyRule = { level: 'None', resources: [{ resources: ['a', 'b'] }] };
    const apart: PolicyRule = { level: 'None', resources: [{ resources: ['a'] }, { resources: ['b'] }] };
    expect(diffRuleFields(together, apart)).toEqual([
      {
        field: 'resources',
        removed: ['{"resources":["a","b"]}'],
        added: ['{"resources":["a"]}', '{"resources":["b"]}'],
      },
    ]);
  });

  test('the diff lists changes to top-level policy fields', () => {
    const before: AuditPolicy = { omitStages: ['Panic', 'RequestReceived'] };
    const after: AuditPolicy = { omitStages: ['RequestReceived'], omitManagedFields: true };
    expect(diffPolicyFields(before, after)).toEqual([
      { field: 'omitStages', removed: ['Panic'], added: [] },
      { field: 'omitManagedFields', removed: [], added: ['true'] },
    ]);
    expect(diffPolicyFields({}, { omitManagedFields: false, omitStages: [] })).toEqual([]);
  });

  test('describeRule formats a rule on one line', () => {
    expect(
      describeRule({
        level: 'None',
        verbs: ['watch', 'get'],
        users: ['a b'],
        resources: [{ group: '*', resources: ['pods/*'] }],
      }),
    ).toBe('None users="a b" verbs=get,watch resources=pods.*/*');
    expect(describeRule({ level: 'Metadata' })).toBe('Metadata');
    const users = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
    expect(describeRule({ level: 'None', users })).toBe('None users=a,b,c,d,e,f,… (8)');
  });
});
