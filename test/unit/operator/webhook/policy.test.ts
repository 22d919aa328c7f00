import {
  MAX_RULES_WITHOUT_WARNING,
  MAX_LINTED_BYTES,
  MAX_LINTED_VALUES,
  type PolicyInput,
  admitPolicy,
} from '../../../../src/operator/webhook/policy.ts';
import { MAX_VALUES } from '../../../../src/policy/decode/value.ts';
import { create, policyObject, update } from './requests.ts';

const FACTS: PolicyInput = {};
const GOOD = { rules: [{ level: 'Metadata' }] };
const BAD = { rules: [{ level: 'Metdata' }] };
const REQUIRES_1_36 = { rules: [{ level: 'Metadata', resources: [{ group: '*' }] }] };

const validate = (policy: unknown, facts = FACTS) => admitPolicy(create(policyObject(policy)), facts);

describe('a policy that no supported kube-apiserver accepts', () => {
  test("an invalid policy is denied with KCM's exact message, plus a suggestion", () => {
    expect(validate(BAD)).toEqual({
      allowed: false,
      code: 403,
      reason: 'Forbidden',
      message:
        'the ClusterAuditPolicy is invalid: invalid audit policy provided: rules[0].level: Unsupported value: "Metdata": supported values: "None", "Metadata", "Request", "RequestResponse"; rules[0].level: did you mean "Metadata"?',
      warnings: [],
    });
  });

  test('for a policy with thousands of errors, the message shows the first error and notes that there are more', () => {
    const fields = Array.from({ length: MAX_VALUES - 100 }, (_, i) => [`user-${i}`, 1]);
    const { code, message } = validate({ rules: [{ ...Object.fromEntries(fields), level: 'Metdata' }] });
    expect(code).toBe(403);
    expect(message).toMatch(/rule 1: unknown field "user-0", did you mean "users"\?.*; and more\./);
  });

  test('multiple errors are listed in brackets, as in upstream Kubernetes', () => {
    const { message } = validate({ rules: [{ level: 'x' }, { level: '' }] });
    expect(message).toBe(
      'the ClusterAuditPolicy is invalid: invalid audit policy provided: [rules[0].level: Unsupported value: "x": supported values: "None", "Metadata", "Request", "RequestResponse", rules[1].level: Required value]',
    );
  });

  test.each([
    ['a misspelt field', { rules: [{ level: 'None', user: ['a'] }] }, 'did you mean "users"?'],
    ['a field at the wrong nesting level', undefined, 'spec.policy'],
    ['no rules', { rules: [] }, 'loaded illegal policy with 0 rules'],
    ['a rule that is a string', { rules: ['None'] }, 'write level: None'],
    [
      'an unknown stage',
      { rules: [{ level: 'None' }], omitStages: ['requestReceived'] },
      '"RequestReceived"',
    ],
    [
      'too much content for a ConfigMap',
      { rules: [{ level: 'None', users: Array<string>(1100).fill('a'.repeat(1000)) }] },
      'a ConfigMap holds at most 1048576',
    ],
  ])('the webhook denies a policy with %s', (_, policy, part) => {
    const { allowed, code, message } = validate(policy);
    expect({ allowed, code }).toEqual({ allowed: false, code: 403 });
    expect(message).toContain(part);
  });

  test("a typo that KCM would accept is denied, and the message does not have KCM's prefix", () => {
    const { message } = validate({ rules: [{ level: 'None', user: ['a'] }] });
    expect(message).toBe('rule 1: unknown field "user", did you mean "users"?');
  });

  test('a misspelt field and a misspelt level are reported together', () => {
    const { message } = validate({ rules: [{ level: 'Metdata', verb: ['get'] }] });
    expect(message).toContain('rules[0].level: Unsupported value: "Metdata"');
    expect(message).toContain('did you mean "verbs"?');
  });

  test('user input in the denial message is escaped and truncated', () => {
    const { message } = validate({ rules: [{ level: `\u001b[2J\u202e${'x'.repeat(10_000)}` }] });
    expect(message).not.toMatch(/[\u001b\u202e]/);
    expect(message?.length).toBeLessThanOrEqual(4096);
  });
});

describe('allowed requests', () => {
  test('the webhook allows a valid policy without a warning', () =>
    expect(validate(GOOD)).toEqual({ allowed: true, warnings: [] }));

  test('the webhook allows a terminating object regardless of its content', () => {
    const terminating = { deletionTimestamp: '2026-01-01T00:00:00Z', generation: 2 };
    expect(admitPolicy(update(policyObject(GOOD), policyObject(BAD, terminating)), FACTS).allowed).toBe(true);
  });

  test('the webhook allows an update that does not change the spec', () => {
    const before = policyObject(BAD);
    expect(admitPolicy(update(before, policyObject(BAD, { labels: { a: 'b' } })), FACTS).allowed).toBe(true);
    expect(admitPolicy(update(before, policyObject(BAD, { generation: 2 })), FACTS).allowed).toBe(false);
  });

  test('a policy with a copy-pasted "kind" field is allowed with a warning', () => {
    const { allowed, warnings } = validate({ kind: 'Policy', ...GOOD });
    expect(allowed).toBe(true);
    expect(warnings).toEqual([expect.stringContaining('kind is ignored')]);
  });
});

test('the response lists the Kubernetes versions that reject a policy, if there are any', () => {
  expect(validate(REQUIRES_1_36).rejections?.map(({ version }) => version.minor)).toEqual([34, 35]);
  expect(validate(GOOD)).not.toHaveProperty('rejections');
});

describe("a rule that has no conditions because KCM's CRD pruned a misspelt field", () => {
  const pruned = {
    rules: [{ level: 'Request', verbs: ['delete'] }, { level: 'None' }, { level: 'Metadata' }],
  };

  test('if pruning leaves a rule without conditions, a warning explains the cause, even with linting disabled', () =>
    expect(validate(pruned, { hasKcmSchema: true }).warnings).toEqual([
      expect.stringMatching(/^policy: rule 2 has no conditions.* --validate=false, KCM's CRD silently drops/),
    ]));

  test("a rule without conditions does not produce a warning if it is the last rule, or if this project's CRD is installed", () => {
    expect(validate(GOOD, { hasKcmSchema: true }).warnings).toEqual([]);
    expect(validate(pruned).warnings).toEqual([]);
  });
});

describe('a huge policy', () => {
  test.each([
    ['rules', { rules: Array(100_000).fill({ level: 'None' }) }],
    ['empty rules', { rules: Array(600_000).fill(null) }],
    ['users', { rules: [{ level: 'None', users: Array(MAX_VALUES).fill('a') }] }],
    ['fields', Object.fromEntries(Array.from({ length: 250_000 }, (_, i) => [`k${i}`, 1]))],
  ])('a policy with too many %s is denied, and the message states the limit', (_, policy) => {
    expect(validate(policy)).toMatchObject({
      allowed: false,
      message: expect.stringContaining(`more than ${MAX_VALUES} fields and list entries`) as string,
    });
  });

  test('a policy that has many rules but is within the size limit is allowed with a warning', () => {
    const rules = Array.from({ length: MAX_RULES_WITHOUT_WARNING + 1 }, () => ({ level: 'None' }));
    expect(validate({ rules }).warnings).toEqual([
      expect.stringContaining(`policy: ${MAX_RULES_WITHOUT_WARNING + 1} rules slow down`),
    ]);
    expect(validate({ rules: rules.slice(1) }).warnings).toEqual([]);
  });

  test('a policy with thousands of errors is denied with one short message', () => {
    const { allowed, message } = validate({ rules: Array(9_000).fill({ levl: 'None' }) });
    expect(allowed).toBe(false);
    expect(message?.length).toBeLessThanOrEqual(4096);
    expect(message).toMatch(/; and more\.$/);
  });
});

describe('lint findings', () => {
  const LINT: PolicyInput = { ...FACTS, lint: { profiles: ['baseline'] } };
  const SHADOWED = { rules: [{ level: 'Metadata' }, { level: 'Request', verbs: ['get'] }] };
  const users = (count: number) => Array.from({ length: count }, (_, i) => `user-${i}`);

  test('lint findings are returned as warnings, with the same wording as in the lint command', () => {
    const { allowed, warnings } = validate(SHADOWED, LINT);
    expect(allowed).toBe(true);
    expect(warnings).toContainEqual(
      'AP011 rule 1: rule 2 never matches, because this rule already matches every request',
    );
    expect(warnings.join()).not.toContain('AP009');
  });

  test('a nonexistent API group produces one warning, even with linting enabled', () => {
    const rules = [
      { level: 'None', resources: [{ group: 'core', resources: ['pods'] }] },
      { level: 'Metadata' },
    ];
    const { allowed, warnings } = validate({ rules }, LINT);
    expect(allowed).toBe(true);
    expect(warnings.filter((one) => one.includes('"core"'))).toEqual([
      'rule 1, resources[0].group: no API group is called "core", so this matches no request (did you mean ""?)',
    ]);
  });

  test('each name that can never match a request produces a warning, up to a limit of ten', () => {
    const rules = (verbs: string[]) => ({ rules: [{ level: 'None', verbs }, { level: 'Metadata' }] });
    expect(validate(rules(['“get”']), LINT).warnings.filter((one) => one.includes('“get”'))).toEqual([
      'rule 1, verbs[0]: no verb is called "“get”", because of the typographic quote “ (U+201C) (did you mean "get"?)',
    ]);
    const { warnings } = validate(rules(Array<string>(12).fill('“get”')));
    expect(warnings).toHaveLength(11);
    expect(warnings[10]).toBe('and 2 more. Run kubectl audit-policy lint to see all');
  });

  test.each([{ verbs: ['GET'] }, { resources: [{ resources: ['Pods'] }] }])(
    'a wrongly capitalized verb or resource produces one warning, even with linting enabled: %j',
    (rule) => {
      const policy = { rules: [{ level: 'None', ...rule }, { level: 'Metadata' }] };
      const isAboutCase = (warning: string) => /GET|Pods/.test(warning);
      expect(validate(policy).warnings).toEqual([expect.stringContaining('because of the capital letter')]);
      expect(validate(policy, LINT).warnings.filter(isAboutCase)).toEqual(validate(policy).warnings);
    },
  );

  test('lint findings are reported only if linting is enabled', () =>
    expect(validate(SHADOWED).warnings).toEqual([]));

  test("at most five lint warnings are appended to the webhook's own warnings", () => {
    const bad = {
      kind: 'Policy',
      rules: [...Array<object>(20).fill({ level: 'Request', verbs: ['edit'] }), { level: 'Metadata' }],
    };
    const { warnings } = validate(bad, LINT);
    expect(warnings).toHaveLength(6);
    expect(warnings[0]).toContain('kind is ignored');
    expect(warnings.slice(1).every((warning) => warning.length <= 256)).toBe(true);
    expect(warnings[5]).toMatch(/^and \d+ more\. Run kubectl audit-policy lint to see all$/);
  });

  test('a finding that validation already reported is not repeated', () => {
    expect(validate({ kind: 'Policy', ...GOOD }, LINT).warnings.join()).not.toContain('AP001');
  });

  test('lint findings depend on the lint profile', () => {
    const cis = { ...LINT, lint: { profiles: ['cis'] } } satisfies PolicyInput;
    const bodies = { rules: [{ level: 'Request', resources: [{ resources: ['configmaps'] }] }] };
    expect(validate(bodies, cis).warnings.join()).toContain('AP021');
    expect(validate(bodies, LINT).warnings.join()).not.toContain('AP021');
  });

  test('linting is skipped when only labels change or the object is being deleted', () => {
    const before = policyObject(SHADOWED);
    const same = update(before, policyObject(SHADOWED, { labels: { a: 'b' } }));
    expect(admitPolicy(same, LINT).warnings).toEqual([]);
    const terminating = policyObject(SHADOWED, { deletionTimestamp: 'x', generation: 2 });
    expect(admitPolicy(update(before, terminating), LINT).warnings).toEqual([]);
    const edited = update(before, policyObject(SHADOWED, { generation: 2 }));
    expect(admitPolicy(edited, LINT).warnings).not.toEqual([]);
  });

  test.each([
    ['entries', users(MAX_LINTED_VALUES)],
    ['bytes', Array<string>(300).fill('a'.repeat(1000))],
  ])('linting is skipped with a warning if a policy has too many %s', (_, many) => {
    expect(
      validate({ rules: [{ level: 'Request', verbs: ['edit', 'get'], users: many }] }, LINT).warnings,
    ).toEqual([
      expect.stringContaining(
        `lint: skipped, because the policy has more than ${MAX_LINTED_VALUES} fields and list entries, or ${MAX_LINTED_BYTES} bytes`,
      ),
    ]);
  });

  test('the last warning lists the checks that were skipped to save time', () => {
    const rules = Array.from({ length: 1_000 }, (_, i) => ({
      level: i % 2 ? 'None' : 'Metadata',
      users: [`u-${i}`],
    }));
    const { warnings } = validate({ rules }, LINT);
    expect(warnings.at(-1)).toMatch(/^not checked, because it would delay the request: .*AP011/);
    expect(warnings.length).toBeLessThanOrEqual(5);
  });
});
