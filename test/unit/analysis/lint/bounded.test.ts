import * as fc from 'fast-check';
import { readPolicyFile, readPolicySpec } from '../../../../src/policy/content.ts';
import { lintPolicy } from '../../../../src/analysis/lint/lint.ts';
import { PROFILES, type Profile } from '../../../../src/analysis/lint/rule.ts';
import { evaluate } from '../../../../src/policy/evaluate.ts';
import { documentText } from '../../support/arbitraries/documents.ts';
import { plainPolicy, arbitraryPolicy, buildVocabulary } from '../../support/arbitraries/policies.ts';
import { hostileString } from '../../support/arbitraries/strings.ts';

const ALL = Object.keys(PROFILES) as Profile[];
/** The ids of findings that mirror a validation problem. For a valid policy, lint also adds its own findings. */
const VALIDATION_IDS = /^AP00[0-7]v?$|^AP045$|^AP05[23]$/;
const lint = (rules: object[], options = {}) =>
  lintPolicy(readPolicySpec({ policy: { rules } }), { profiles: ALL, ...options });
const times = (count: number, rule: (i: number) => object): object[] =>
  Array.from({ length: count }, (_, i) => rule(i));

test("the policy treats each lint finding's example request as the finding describes, and every lint check runs to completion", async () => {
  await fc.assert(
    fc.property(plainPolicy, (policy) => {
      const { findings, undecided } = lintPolicy(readPolicySpec({ policy }), { profiles: ALL });
      expect(undecided).toEqual([]);
      const witnesses = findings.flatMap(({ witness }) => witness ?? []);
      expect(witnesses.map(({ request }) => evaluate(policy, request))).toMatchObject(
        witnesses.map(({ rule, level }) => ({ rule, level })),
      );
    }),
    { numRuns: 200 },
  );
});

test('lint reports each validation problem exactly once', async () => {
  await fc.assert(
    fc.property(documentText, (text) => {
      const content = readPolicyFile(text);
      const { findings } = lintPolicy(content, { profiles: ALL });
      const isRefused = content.accepted === undefined;
      const messages = findings.filter(({ id }) => (isRefused ? id !== 'AP006w' : VALIDATION_IDS.test(id)));
      const formatLocation = ({ path, severity }: { path: string; severity: string }) =>
        `${severity} ${path}`;
      // Unlike lint, kube-apiserver accepts names, groups and URLs that match nothing.
      const problems = content.problems
        // AP009 and AP010 check for capital letters themselves.
        .filter(({ code }) => code !== 'CapitalLetter')
        .map((problem) =>
          ['ImpossibleName', 'UnknownGroup', 'UnmatchedUrl'].includes(problem.code)
            ? { ...problem, severity: 'error' }
            : problem,
        );
      expect(messages.map(formatLocation).sort()).toEqual(problems.map(formatLocation).sort());
    }),
    { numRuns: 300 },
  );
});

test('lint does not throw on a policy with arbitrary strings', async () => {
  await fc.assert(
    fc.property(arbitraryPolicy(buildVocabulary(hostileString)), (policy) => {
      expect(() => lintPolicy(readPolicySpec({ policy }), { profiles: ALL })).not.toThrow();
    }),
    { numRuns: 100 },
  );
});

test.each<[string, object[]]>([
  [
    'users',
    times(3300, (i) => ({ level: i % 2 ? 'None' : 'Metadata', users: [`user-${i}`], verbs: ['get'] })),
  ],
  [
    'parents and subresources',
    times(2800, (i) => ({ level: 'Metadata', resources: [{ resources: [`r${i}/*`, `*/s${i}`] }] })),
  ],
  ['URLs', times(4000, (i) => ({ level: 'None', nonResourceURLs: [`/${'a'.repeat(i % 50)}${i}/*`] }))],
  [
    'secrets',
    times(1800, (i) => ({
      level: i % 2 ? 'Request' : 'Metadata',
      verbs: ['get'],
      userGroups: [`g${i}`],
      resources: [{ resources: ['secrets', 'pods'] }],
    })),
  ],
])(
  'given thousands of rules for %s, lint lists the checks that it could not complete and does not report findings for them',
  (_, rules) => {
    const { findings, undecided } = lint(rules, { space: { maxPerQuestion: 20_000, maxTotal: 100_000 } });
    expect(undecided).toContain('AP011');
    expect(findings.map(({ id }) => id)).toContain('AP042');
    expect(findings.filter(({ id }) => id === 'AP011')).toEqual([]);
  },
);
