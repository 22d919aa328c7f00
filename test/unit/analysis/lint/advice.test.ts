import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { type Finding, lintPolicy } from '../../../../src/analysis/lint/lint.ts';
import { LINT_RULES } from '../../../../src/analysis/lint/registry.ts';
import { findSideEffect } from '../../../../src/analysis/lint/safety.ts';
import { type LintRule, SEVERITIES } from '../../../../src/analysis/lint/rule.ts';
import { type Change, insertAt, replaceAt } from '../../../../src/policy/change.ts';
import { readPolicyFile, readPolicySpec } from '../../../../src/policy/content.ts';
import { evaluate } from '../../../../src/policy/evaluate.ts';
import { RESOURCE_VERBS } from '../../../../src/policy/kubernetes-api.ts';
import type { PolicyRule } from '../../../../src/policy/types.ts';
import {
  checkFinding,
  checkAdvice,
  verifyAutomaticFixes,
  generatedSample,
  type Sample,
  loadSamples,
} from '../../../support/advice.ts';
import { compareEvents } from '../../../support/fix-oracle.ts';
import { toExampleFile, toExampleOptions } from './example.ts';
import { lintText } from './lint-text.ts';

/** Following a hint must never make a policy worse. `test:long -- --only advice` covers every profile and many more generated policies. */
const samples = loadSamples();

test.each(samples.map((sample) => [sample.name, sample] as const))(
  'following the lint hints for %s never makes the policy worse',
  (_, sample) => {
    expect(checkAdvice(sample).faults).toEqual([]);
  },
);

test('following the lint hints never makes a randomly generated policy worse', async () => {
  let followed = 0;
  await fc.assert(
    fc.property(generatedSample, (sample) => {
      const result = checkAdvice(sample);
      followed += result.followed;
      expect([...result.faults, ...verifyAutomaticFixes(sample).faults]).toEqual([]);
    }),
    { numRuns: 30 },
  );
  expect(followed).toBeGreaterThan(30);
});

const regressions = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../../corpus/lint/advice-regressions.json'), 'utf8'),
) as Sample[];

test.each(regressions.map((sample) => [sample.name, sample] as const))(
  'following the lint hints has no side effects when %s',
  (_, sample) => {
    expect([...checkAdvice(sample).faults, ...verifyAutomaticFixes(sample).faults]).toEqual([]);
  },
);

const READS = ['get', 'list', 'watch'];
const JANE = { level: 'RequestResponse', users: ['jane'] };

test.each<[string, PolicyRule[]]>([
  [
    'a rule that suppresses bodies shadows a later rule',
    [JANE, { ...JANE, verbs: READS }, { level: 'Metadata' }],
  ],
  [
    'patch is missing only for streams',
    [
      { level: 'Request', verbs: ['create', 'update', 'delete'] },
      JANE,
      { level: 'Metadata', resources: [{ resources: ['secrets', 'nodes/proxy'] }] },
    ],
  ],
  [
    'a new rule replaces an old one',
    [
      { level: 'Request', verbs: ['create', 'update'], resources: [{ resources: ['configmaps'] }] },
      {
        level: 'Request',
        verbs: ['create', 'update'],
        resources: [{ resources: ['pods/exec', 'configmaps'] }],
      },
      { level: 'None' },
    ],
  ],
  [
    'an earlier rule shadows a new rule',
    [
      { level: 'Metadata', verbs: ['get'] },
      { level: 'None', verbs: READS, userGroups: ['system:serviceaccounts', 'system:unauthenticated'] },
      { level: 'None', resources: [{ group: '' }] },
    ],
  ],
])('applying lint fixes repeatedly reaches a stable policy when %s', (name, rules) => {
  expect(checkAdvice({ name, policy: { rules }, options: {} }).faults).toEqual([]);
});

const CATCH_ALL = { level: 'Metadata' };
test.each<[before: Partial<PolicyRule>, after: Partial<PolicyRule>, fault: string, sideEffect: string]>([
  [{}, { verbs: READS }, 'loses an event', 'drops'],
  [{}, { omitStages: ['RequestReceived'] }, 'loses an event', 'omits the stage RequestReceived'],
  [{ level: 'Request' }, {}, 'lowers the level', 'lowers'],
  [{ level: 'Request' }, { level: 'RequestResponse' }, 'records a new body', 'records new bodies'],
  [
    { level: 'Request', omitStages: ['ResponseComplete'] },
    { level: 'Request' },
    'records a new body',
    'records new bodies',
  ],
])(
  'changing a rule from %j to %j is flagged as unsafe by both the test oracle and the check on automatic fixes',
  (old, now, fault, sideEffect) => {
    const [before, after] = [{ rules: [{ ...CATCH_ALL, ...old }] }, { rules: [{ ...CATCH_ALL, ...now }] }];
    expect(compareEvents(before, after)).toEqual([expect.stringContaining(fault)]);
    expect(findSideEffect(before, after)).toContain(sideEffect);
  },
);

const VERBS = ['rules', 0, 'verbs'];

test.each<[advice: string, id: string, rules: PolicyRule[], change: Change, fault: RegExp]>([
  [
    'add get to the verbs',
    'AP025',
    [{ ...CATCH_ALL, verbs: ['create'] }],
    insertAt([...VERBS, 1], 'get'),
    /also changes .*verb=get/,
  ],
  [
    'record failed logins in a rule before this one',
    'AP050',
    [{ level: 'None', verbs: ['list'] }, CATCH_ALL],
    insertAt(['rules', 0], { ...CATCH_ALL, verbs: ['list'] }),
    /also changes user=jane/,
  ],
  [
    'write create',
    'AP009',
    [{ ...CATCH_ALL, verbs: ['create', 'POST'] }],
    replaceAt([...VERBS, 1], 'create'),
    /repeats a word/,
  ],
  [
    'write all verbs',
    'AP009',
    [{ ...CATCH_ALL, verbs: ['all'] }],
    replaceAt(VERBS, RESOURCE_VERBS),
    /lists all verbs/,
  ],
  [
    'leave userGroups out',
    'AP015',
    [{ ...CATCH_ALL, users: ['backup'], userGroups: ['system:serviceaccounts'] }],
    replaceAt(['rules', 0, 'userGroups']),
    /also changes user=backup/,
  ],
])('the test helper that checks lint hints detects the faulty hint "%s"', (_, id, rules, change, fault) => {
  const options = { profiles: [id === 'AP050' ? ('baseline' as const) : ('allow-list' as const)] };
  const { findings } = lintPolicy(readPolicySpec({ policy: { rules } }), options);
  const finding = { ...findings.find((one) => one.id === id)!, fix: { changes: [change] } };
  expect(checkFinding(finding, { rules }, findings, options).join('\n')).toMatch(fault);
});

describe("a lint rule's good example improves on its bad example", () => {
  const named = LINT_RULES.map((rule) => [rule.id, rule] as const);
  test.each(named)('the good example for lint rule %s improves on the bad example', (_, rule) =>
    expectImprovement(rule),
  );
});

function expectImprovement(rule: LintRule): void {
  const {
    id,
    docs: { bad, good },
  } = rule;
  const options = toExampleOptions(rule);
  const before = lintText(toExampleFile(bad), options).findings;
  const after = lintText(toExampleFile(good), options).findings;
  const own = before.filter((finding) => finding.id === id);
  // Lint reports few findings for an invalid policy, so compare only the findings of this rule.
  const isRefused = readPolicyFile(toExampleFile(bad)).accepted === undefined;
  const comparable = isRefused ? after.filter((finding) => finding.id === id) : after;
  expect(own.flatMap((finding) => listRegressions(before, comparable, finding))).toEqual([]);
  const decisions = own.flatMap(({ witness }) =>
    witness
      ? [
          [bad, good].map((text) => {
            const policy = readPolicyFile(toExampleFile(text)).accepted?.policy ?? {};
            const { level, omitStages } = evaluate(policy, witness.request);
            return [level, ...omitStages].join(' without ');
          }),
        ]
      : [],
  );
  expect(decisions.filter(([then, now]) => then === now)).toEqual([]);
}

/** Returns the ids of findings that remain, or that are new and at least as severe. */
function listRegressions(before: readonly Finding[], after: readonly Finding[], fixed: Finding): string[] {
  const count = (findings: readonly Finding[], { id, severity }: Finding) =>
    findings.filter((one) => one.id === id && one.severity === severity).length;
  const isAsSevere = ({ severity }: Finding) =>
    SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(fixed.severity);
  const added = after.filter((one) => isAsSevere(one) && count(after, one) > count(before, one));
  const isLeft = count(after, fixed) >= count(before, fixed);
  return [...new Set([...(isLeft ? [fixed.id] : []), ...added.map(({ id }) => id)])];
}
