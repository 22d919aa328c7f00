import * as fc from 'fast-check';
import { NEWEST_TESTED, type KubernetesVersion } from '../../../src/policy/kubernetes-version.ts';
import { readPolicySpec } from '../../../src/policy/content.ts';
import { formatProblemLine } from '../../../src/policy/problem.ts';
import type { AuditPolicy, PolicyRule } from '../../../src/policy/types.ts';
import { aggregateErrors, toProblems, validatePolicy } from '../../../src/policy/validate.ts';
import { predictLoadError } from '../../oracle/load-error.ts';
import { plainPolicy, arbitraryPolicy, buildVocabulary } from '../support/arbitraries/policies.ts';
import { hostileString } from '../support/arbitraries/strings.ts';

const V135: KubernetesVersion = { major: 1, minor: 35 };
const DNS =
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end " +
  "with an alphanumeric character (e.g. 'example.com', regex used for validation is " +
  "'[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";
const SUPPORTED = 'supported values: "None", "Metadata", "Request", "RequestResponse"';
const STAGES = 'allowed stages are RequestReceived,ResponseStarted,ResponseComplete,Panic';
const SLASH = "non-resource URL rules must begin with a '/' character";
const STAR = "non-resource URL wildcards '*' must be the final character of the rule";
const MIXED = 'rules cannot apply to both regular resources and non-resource URLs';

const validateRule = (rule: Partial<PolicyRule>, version = NEWEST_TESTED): string[] =>
  validatePolicy({ rules: [{ level: 'None', ...rule }] }, version).map(({ message }) => message);

describe('upstream error messages', () => {
  test.each<[string, Partial<PolicyRule>, string[]]>([
    ['a missing level', { level: '' }, ['level: Required value']],
    ['a level', { level: 'metadata' }, [`level: Unsupported value: "metadata": ${SUPPORTED}`]],
    [
      'a level prints as JSON',
      { level: '<\x7f>' },
      [`level: Unsupported value: "\\u003c\x7f\\u003e": ${SUPPORTED}`],
    ],
    [
      'a stage prints as %q',
      { omitStages: ['Panic', '<\x7f>'] },
      [`omitStages[1]: Invalid value: "<\\x7f>": ${STAGES}`],
    ],
    ['an empty stage', { omitStages: [''] }, [`omitStages[0]: Invalid value: "": ${STAGES}`]],
    ['valid URLs', { nonResourceURLs: ['*', '/', '/a*', '/*'] }, []],
    ['an empty URL', { nonResourceURLs: [''] }, [`nonResourceURLs[0]: Invalid value: "": ${SLASH}`]],
    [
      'two wildcards',
      { nonResourceURLs: ['**'] },
      [SLASH, STAR].map((text) => `nonResourceURLs[0]: Invalid value: "**": ${text}`),
    ],
    [
      'a wildcard in the middle',
      { nonResourceURLs: ['/', '/a*b'] },
      [`nonResourceURLs[1]: Invalid value: "/a*b": ${STAR}`],
    ],
    [
      'a wildcard before a multi-byte character',
      { nonResourceURLs: ['/*😀'] },
      [`nonResourceURLs[0]: Invalid value: "/*😀": ${STAR}`],
    ],
    ['valid groups', { resources: [{ group: '' }, { group: '*' }, { group: 'a.b-c.d0' }, {}] }, []],
    [
      'a group with a version',
      { resources: [{}, { group: 'apps/v1' }] },
      [`resources.group: Invalid value: "apps/v1": ${DNS}`],
    ],
    [
      'an empty label',
      { resources: [{ group: 'a..b' }] },
      [`resources.group: Invalid value: "a..b": ${DNS}`],
    ],
    [
      'a label that starts with a dash',
      { resources: [{ group: 'a.-b' }] },
      [`resources.group: Invalid value: "a.-b": ${DNS}`],
    ],
    [
      'a label that ends with a dash',
      { resources: [{ group: 'a-.b' }] },
      [`resources.group: Invalid value: "a-.b": ${DNS}`],
    ],
    [
      'a final newline',
      { resources: [{ group: 'a\n' }] },
      [`resources.group: Invalid value: "a\\n": ${DNS}`],
    ],
    ['253 bytes', { resources: [{ group: 'a'.repeat(253) }] }, []],
    [
      '254 bytes',
      { resources: [{ group: 'a'.repeat(254) }] },
      [`resources.group: Invalid value: "${'a'.repeat(254)}": must be no more than 253 characters`],
    ],
    [
      'length counts bytes',
      { resources: [{ group: 'é'.repeat(127) }] },
      [`resources.group: Invalid value: "${'é'.repeat(127)}": must be no more than 253 characters,${DNS}`],
    ],
    [
      'names without resources print as JSON',
      { resources: [{ resourceNames: ['<', 'b'], resources: [] }] },
      [
        'resources.resourceNames: Invalid value: ["\\u003c","b"]: using resourceNames requires at least one resource',
      ],
    ],
    ['names with resources', { resources: [{ resourceNames: ['b'], resources: ['pods'] }] }, []],
    [
      'URLs and resources',
      { nonResourceURLs: ['/'], resources: [{}] },
      [`nonResourceURLs: Invalid value: ["/"]: ${MIXED}`],
    ],
    [
      'URLs and namespaces',
      { nonResourceURLs: ['/'], namespaces: ['a'], resources: [] },
      [`nonResourceURLs: Invalid value: ["/"]: ${MIXED}`],
    ],
    ['URLs and empty lists', { nonResourceURLs: ['/'], namespaces: [], resources: [] }, []],
    [
      'values that upstream does not check',
      { verbs: ['GET'], users: [''], namespaces: ['A b'], omitStages: ['Panic', 'Panic'] },
      [],
    ],
  ])('validation returns the same error messages as upstream: %s', (_, rule, expected) => {
    expect(validateRule(rule)).toEqual(expected.map((message) => `rules[0].${message}`));
  });

  test('validation reports errors in the same order as upstream', () => {
    const rule = { level: 'x', nonResourceURLs: ['y'], resources: [{ group: 'Z' }], omitStages: ['s'] };
    const errors = validatePolicy({ rules: [rule, { level: '' }], omitStages: ['t'] }, NEWEST_TESTED);
    expect(errors.map(({ field }) => field)).toEqual([
      'omitStages[0]',
      'rules[0].level',
      'rules[0].nonResourceURLs[0]',
      'rules[0].resources.group',
      'rules[0].omitStages[0]',
      'rules[0].nonResourceURLs',
      'rules[1].level',
    ]);
  });

  test('a validation error includes the upstream field, type, value and detail, and adds the exact path to the invalid value', () => {
    const policy = { rules: [{ level: 'None', resources: [{}, { group: 'A' }] }] };
    expect(validatePolicy(policy, NEWEST_TESTED)).toEqual([
      {
        field: 'rules[0].resources.group',
        type: 'FieldValueInvalid',
        value: 'A',
        detail: DNS,
        message: `rules[0].resources.group: Invalid value: "A": ${DNS}`,
        path: ['rules', 0, 'resources', 1, 'group'],
      },
    ]);
  });

  test('the wildcard group is rejected before Kubernetes 1.36', () => {
    const rule = { resources: [{ group: '*' }] };
    expect(validateRule(rule, V135)).toEqual([`rules[0].resources.group: Invalid value: "*": ${DNS}`]);
    expect(validateRule(rule, { major: 1, minor: 37 })).toEqual([]);
  });
});

describe('error aggregation', () => {
  test('aggregating validation errors removes duplicate messages', () => {
    const errors = validatePolicy(
      { rules: [{ level: '', resources: [{ group: 'A' }, { group: 'A' }] }] },
      NEWEST_TESTED,
    );
    expect(errors).toHaveLength(3);
    expect(aggregateErrors(errors)).toBe(
      `[rules[0].level: Required value, rules[0].resources.group: Invalid value: "A": ${DNS}]`,
    );
    expect(aggregateErrors(errors.slice(0, 1))).toBe('rules[0].level: Required value');
    expect(aggregateErrors([])).toBe('');
  });
});

describe('kube-apiserver startup errors', () => {
  test.each<[string, AuditPolicy, string | undefined]>([
    ['a valid policy', { rules: [{ level: 'None' }] }, undefined],
    ['no rules', {}, 'loaded illegal policy with 0 rules'],
    ['an empty list of rules', { rules: [] }, 'loaded illegal policy with 0 rules'],
    ['no rules and a bad stage', { omitStages: ['x'] }, `omitStages[0]: Invalid value: "x": ${STAGES}`],
    [
      'a value that rendering changed',
      { rules: [{ level: 'a\u0085b' }] },
      `rules[0].level: Unsupported value: "a b": ${SUPPORTED}`,
    ],
  ])(
    'predictLoadError returns the error that kube-apiserver reports at startup: %s',
    (_, policy, expected) => {
      expect(predictLoadError(policy, NEWEST_TESTED)).toBe(expected);
    },
  );

  test('a policy that cannot be rendered is rejected', () => {
    expect(predictLoadError({ rules: [{ level: 'None', users: ['\x7f'] }] }, NEWEST_TESTED)).toContain(
      'U+007F',
    );
  });

  test('only older Kubernetes versions reject the wildcard API group', () => {
    const policy = { rules: [{ level: 'None', resources: [{ group: '*' }] }] };
    expect(predictLoadError(policy, NEWEST_TESTED)).toBeUndefined();
    expect(predictLoadError(policy, V135)).toContain('rules[0].resources.group');
  });
});

describe('problems reported to the policy author', () => {
  const findProblems = (policy: AuditPolicy, version = NEWEST_TESTED) =>
    toProblems(validatePolicy(policy, version), policy);

  test('validation suggests the correct spelling of a misspelt level', () => {
    expect(findProblems({ rules: [{ level: 'Metdt' }] })).toEqual([
      {
        code: 'InvalidValue',
        detail:
          'Unsupported value: "Metdt": supported values: "None", "Metadata", "Request", "RequestResponse"',
        severity: 'error',
        path: 'rules[0].level',
        message: `rules[0].level: Unsupported value: "Metdt": ${SUPPORTED}`,
        suggestion: 'Metadata',
      },
    ]);
  });

  test('validation suggests a correction for a misspelt stage, but not for a name that does not resemble any stage', () => {
    const policy = {
      rules: [{ level: 'None', omitStages: ['requestReceived', 'xyz'] }],
      omitStages: ['panic'],
    };
    expect(findProblems(policy).map(({ path, suggestion }) => [path, suggestion])).toEqual([
      ['omitStages[0]', 'Panic'],
      ['rules[0].omitStages[0]', 'RequestReceived'],
      ['rules[0].omitStages[1]', undefined],
    ]);
  });

  test('validation explains the mistake when a level is used as a stage, or a stage as a level', () => {
    const problems = findProblems({ rules: [{ level: 'ResponseComplete', omitStages: ['Metadata'] }] });
    expect(problems.map(({ message }) => message)).toEqual([
      expect.stringMatching(/"ResponseComplete" is a stage, not a level\.$/),
      expect.stringMatching(/"Metadata" is a level, not a stage\.$/),
    ]);
    expect(problems.flatMap(({ suggestion }) => suggestion ?? [])).toEqual([]);
  });

  test('validation suggests removing the version from an API group', () => {
    const groups = ['apps/v1', 'core/v1', 'a/b', 'A/v1'];
    const problems = findProblems({
      rules: [{ level: 'None', resources: groups.map((group) => ({ group })) }],
    });
    expect(problems.map(({ suggestion }) => suggestion)).toEqual(['apps', '', undefined, undefined]);
  });

  test('an API group that cannot exist is accepted with a warning', () => {
    const groups = ['core', 'v1', 'rbac', 'app', 'zzz', 'apps', 'extensions', 'x.io', '*', ''];
    const content = readPolicySpec({
      policy: { rules: [{ level: 'None', resources: groups.map((group) => ({ group })) }] },
    });
    expect(content.accepted).toBeDefined();
    expect(content.problems.map(({ severity, suggestion }) => [severity, suggestion])).toEqual([
      ['warning', ''],
      ['warning', ''],
      ['warning', 'rbac.authorization.k8s.io'],
      ['warning', 'apps'],
      ['warning', undefined],
    ]);
    expect(formatProblemLine(content.problems[0]!)).toBe(
      'rule 1, resources[0].group: no API group is called "core", so this matches no request (did you mean ""?)',
    );
  });

  test('validation reports a rule without a level', () => {
    const [problem] = findProblems({ rules: [{ level: '' }] });
    expect(problem?.message).toBe(
      'rules[0].level: Required value: every rule needs one of None, Metadata, Request, RequestResponse',
    );
    expect(problem).not.toHaveProperty('suggestion');
  });

  test('the wildcard group error points to the offending entry', () => {
    const [problem] = findProblems({ rules: [{ level: 'None', resources: [{}, { group: '*' }] }] }, V135);
    expect(problem?.path).toBe('rules[0].resources[1].group');
    expect(problem?.message).toMatch(
      /^rules\[0\]\.resources\.group: Invalid value: "\*": .*in Kubernetes 1\.36 and later/,
    );
  });

  test('validation reports a policy without rules', () => {
    const [problem, ...others] = findProblems({ rules: [] });
    expect(others).toEqual([]);
    expect(problem).toMatchObject({ code: 'NoRules', severity: 'error', path: 'rules' });
    expect(problem?.message).toMatch(/^loaded illegal policy with 0 rules: /);
  });

  test('validation looks up the position of each problem by its exact path', () => {
    const policy = { rules: [{ level: 'None', resources: [{}, { group: 'A' }] }] };
    const asked: unknown[] = [];
    const problems = toProblems(validatePolicy(policy, NEWEST_TESTED), policy, (path, part) => {
      asked.push([path, part]);
      return { line: 7, column: 3 };
    });
    expect(asked).toEqual([[['rules', 0, 'resources', 1, 'group'], 'value']]);
    expect(problems[0]?.position).toEqual({ line: 7, column: 3 });
    expect(toProblems([], {}, () => ({ line: 2, column: 1 }))[0]?.position).toEqual({ line: 2, column: 1 });
  });
});

describe('property-based tests', () => {
  test('validation never throws, and the loader rejects every policy that the validator rejects', async () => {
    await fc.assert(
      fc.property(
        arbitraryPolicy(buildVocabulary(hostileString)),
        fc.constantFrom(V135, NEWEST_TESTED),
        (policy, version) => {
          const errors = validatePolicy(policy, version);
          const isRefused = errors.length > 0 || (policy.rules ?? []).length === 0;
          expect(isRefused && predictLoadError(policy, version) === undefined).toBe(false);
          for (const { field, message } of errors) expect(message.startsWith(`${field}: `)).toBe(true);
        },
      ),
      { numRuns: 200 },
    );
  });

  test('a newer Kubernetes version accepts every policy that an older version accepts', async () => {
    await fc.assert(
      fc.property(plainPolicy, (policy) => {
        fc.pre(predictLoadError(policy, V135) === undefined);
        expect(predictLoadError(policy, NEWEST_TESTED)).toBeUndefined();
      }),
    );
  });
});
