import { readPolicySpec } from '../../../src/policy/content.ts';
import { lintPolicy } from '../../../src/analysis/lint/lint.ts';
import { PROFILES, type Profile } from '../../../src/analysis/lint/rule.ts';
import { buildLintWarnings } from '../../../src/analysis/lint/warnings.ts';
import { processorMs } from '../../support/processor-time.ts';

const ALL = Object.keys(PROFILES) as Profile[];
const lint = (rules: object[], options = {}) =>
  lintPolicy(readPolicySpec({ policy: { rules } }), { profiles: ALL, ...options });
const times = (count: number, rule: (i: number) => object): object[] =>
  Array.from({ length: count }, (_, i) => rule(i));

test('lint finishes on a rule with thousands of verbs, users and resources', () => {
  const names = Array.from({ length: 6_600 }, (_, i) => `POST-${i}`);
  const { findings } = lint([
    { level: 'Request', verbs: names, users: names, resources: [{ resources: names }] },
  ]);
  // The rule matches nothing, so it gets a few findings that explain why, rather than one per word.
  expect(findings.map(({ id }) => id)).toContain('AP009');
  expect(findings).toHaveLength(6);
});

// Each of these policies took five seconds or more before the work was bounded. Now each takes some hundredths of a second.
test.each<[string, object[]]>([
  [
    'five hundred resources with five hundred subresources',
    times(500, (i) => ({ level: 'Metadata', resources: [{ resources: [`r${i}/*`, `*/s${i}`] }] })),
  ],
  [
    'one name repeated thousands of times, above thousands of other names',
    [
      ...times(250, () => ({ level: 'Request', resources: [{ resources: Array(35).fill('pods') }] })),
      ...times(249, (i) => ({
        level: 'Metadata',
        resources: [{ resources: Array.from({ length: 35 }, (_, j) => `x${i}-${j}`) }],
      })),
    ],
  ],
])('%s: lint takes under 3 seconds', (_, rules) => {
  const before = processorMs();
  lint(rules, { profiles: ['baseline'] });
  expect(processorMs() - before).toBeLessThan(3_000);
});

test('the webhook lints each of six pathological policies in under 500 ms', () => {
  const hard: object[][] = [
    times(800, (i) => ({ level: i % 2 ? 'None' : 'Metadata', users: [`u${i}`], verbs: ['get'] })),
    times(900, (i) => ({ level: 'Metadata', resources: [{ resources: [i % 2 ? `r${i}/*` : `*/s${i}`] }] })),
    times(140, (i) => ({ level: 'Request', nonResourceURLs: [`/${'a'.repeat(1700 - i)}*`] })),
    times(300, (i) => ({
      level: i % 2 ? 'Request' : 'None',
      userGroups: Array.from({ length: 10 }, (_, j) => `g${(i * 7 + j * 13) % 97}`),
    })),
    [{ level: 'Request', resources: [{ resources: Array.from({ length: 4900 }, (_, i) => `pods${i}`) }] }],
    times(490, (i) => ({
      level: i % 2 ? 'Metadata' : 'RequestResponse',
      users: [`u${i}`],
      resources: [{ resources: ['secrets'] }],
    })),
  ];
  for (const rules of hard) {
    const content = readPolicySpec({ policy: { rules } });
    buildLintWarnings(content);
    const before = processorMs();
    buildLintWarnings(content);
    // This normally takes less than a tenth of a second.
    expect(processorMs() - before).toBeLessThan(500);
  }
});
