import {
  MAX_STORED_BYTES,
  MAX_RENDERED_BYTES,
  readPolicyFile,
  readPolicySpec,
} from '../../../src/policy/content.ts';
import { formatProblemLine, formatErrors } from '../../../src/policy/problem.ts';
import { buildRulesWithJsonSize, buildRulesWithSize } from '../../support/sized-policy.ts';

const formatProblems = (content: ReturnType<typeof readPolicySpec>) =>
  content.problems.map(formatProblemLine);

describe('reading a policy', () => {
  test('a misspelt level and a misspelt field are reported together', () => {
    const found = formatProblems(
      readPolicySpec({ policy: { rules: [{ level: 'Metdt', verb: ['get'] }, { level: 'None' }] } }),
    );
    expect(found).toHaveLength(2);
    expect(found[0]).toContain('"verbs"');
    expect(found[1]).toContain('"Metadata"');
  });

  test('every problem reported for a policy file has a line number', () => {
    const { problems } = readPolicyFile(
      'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metdt\n  verb: [get]\n',
    );
    expect(problems.map(({ position }) => position?.line)).toEqual([5, 4]);
  });

  test('misspelt stages and values that cannot match any request are reported together with a misspelt field', () => {
    const rules = [
      { level: 'None', user: ['a'], omitStages: ['Panick'] },
      { level: 'None', nonResourceURLs: ['/readyz?verbose'] },
      { level: 'None', resources: [{ group: 'rbac', resources: ['roles'] }] },
    ];
    const { problems } = readPolicySpec({ policy: { rules } });
    expect(problems.map(({ code }) => code)).toEqual([
      'UnknownField',
      'InvalidValue',
      'UnknownGroup',
      'UnmatchedUrl',
    ]);
  });

  test('a misspelt "rules" field is reported once, without an additional error about missing rules', () => {
    const content = readPolicySpec({ policy: { Rules: [{ level: 'None' }] } });
    expect(content.accepted).toBeUndefined();
    expect(formatProblems(content)).toEqual([expect.stringContaining('"rules"')]);
  });

  test.each([
    ['unknown fields', { ...Object.fromEntries(Array.from({ length: 5_000 }, (_, i) => [`k${i}`, 1])) }],
    ['values', { rules: Array(5_000).fill({ level: 'Metdata' }) }],
    ['types', { rules: [{ level: 'None', users: Array(5_000).fill(1) }] }],
  ])(
    'given thousands of errors about %s, validation reports only the first few and notes that there are more',
    (_, policy) => {
      const { problems } = readPolicySpec({ policy });
      expect(problems).toHaveLength(100);
      expect(problems.at(-1)).toMatchObject({ code: 'MoreProblems', severity: 'error' });
      expect(formatErrors(problems)).toMatch(/; and more\.$/);
    },
  );

  test('a policy file with too many rules is rejected with a single error', () => {
    const rules = Array(20_000).fill({ level: 'None' });
    const text = JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules });
    const [problem, ...more] = readPolicyFile(text).problems;
    expect(problem).toMatchObject({ code: 'TooLarge', message: expect.stringContaining('20000') as string });
    expect(more).toEqual([]);
  });

  test('a policy that exceeds the ConfigMap size limit is rejected with an error that states its size and the limit', () => {
    const users = Array.from({ length: 10_000 }, (_, i) => `user-${String(i).padStart(100, '0')}`);
    const { accepted, problems } = readPolicySpec({ policy: { rules: [{ level: 'None', users }] } });
    expect(accepted).toBeUndefined();
    expect(problems[0]?.message).toMatch(/has \d{7} bytes; a ConfigMap holds at most 1048576/);
  });

  test('a policy is rejected if rendering would change one of its strings', () => {
    const { accepted, problems } = readPolicySpec({
      policy: { rules: [{ level: 'None', users: ['a\u0085b'] }] },
    });
    expect(accepted).toBeUndefined();
    expect(problems[0]).toMatchObject({ code: 'CannotRender' });
  });

  test("the result for a valid policy includes the policy's hashes and can be checked against older Kubernetes versions", () => {
    const { accepted } = readPolicySpec({
      policy: { rules: [{ level: 'Metadata', resources: [{ group: '*' }] }] },
    });
    expect(accepted?.sha256.startsWith(accepted.hash)).toBe(true);
    expect(accepted?.checkVersion({ major: 1, minor: 36 })).toEqual([]);
    expect(accepted?.checkVersion({ major: 1, minor: 35 })).toHaveLength(1);
    expect(accepted?.fingerprint()).toMatch(/^[0-9a-f]{64}$/);
  });
});

test('the size limits for the ConfigMap and for a stored policy revision are enforced to the exact byte', () => {
  const checkRules = (rules: unknown) => {
    const { accepted, problems } = readPolicySpec({ policy: { rules } });
    return accepted
      ? 'accepted'
      : problems.map(({ code, message }) => `${code} ${/\d+ bytes( as JSON)?/.exec(message)?.[0] ?? ''}`);
  };
  expect(checkRules(buildRulesWithSize(MAX_RENDERED_BYTES))).toBe('accepted');
  expect(checkRules(buildRulesWithSize(MAX_RENDERED_BYTES + 1))).toEqual(['TooLarge 1048577 bytes']);
  expect(checkRules(buildRulesWithJsonSize(MAX_STORED_BYTES))).toBe('accepted');
  expect(checkRules(buildRulesWithJsonSize(MAX_STORED_BYTES + 1))).toEqual([
    'TooLarge 1556481 bytes as JSON',
  ]);
});
