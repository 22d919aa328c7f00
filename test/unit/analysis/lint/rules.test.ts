import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { toExampleFile, toExampleOptions } from './example.ts';
import { type LintRule, type Profile, PROFILES } from '../../../../src/analysis/lint/rule.ts';
import { LINT_RULES } from '../../../../src/analysis/lint/registry.ts';
import { PROBLEMS, type Problem, type ProblemCode } from '../../../../src/policy/problem.ts';
import { lintPolicy } from '../../../../src/analysis/lint/lint.ts';
import { lintText } from './lint-text.ts';

const listFindings = (text: string, rule: LintRule): string[] => {
  const { findings } = lintText(toExampleFile(text), toExampleOptions(rule));
  return findings.filter(({ id }) => id === rule.id).map(({ severity }) => severity);
};
const rulesById = LINT_RULES.map((rule) => [rule.id, rule] as const);

describe('lint rule examples', () => {
  test.each(rulesById)('the bad example for %s triggers that lint rule', (_, rule) => {
    expect(listFindings(rule.docs.bad, rule)).toContain(rule.severity);
  });

  test.each(rulesById)('the good example for %s does not trigger that lint rule', (_, rule) => {
    const severities = listFindings(rule.docs.good, rule);
    expect(severities.filter((severity) => severity !== 'info')).toEqual([]);
    expect(rule.severity === 'info' ? severities : []).toEqual([]);
  });

  test.each(rulesById)('every %s finding has a position and a well-formed message and hint', (_, rule) => {
    const { findings } = lintText(toExampleFile(rule.docs.bad), toExampleOptions(rule));
    for (const { position, message, hint } of findings) {
      expect(position).toBeDefined();
      expect(message).not.toMatch(/[.\n]$/);
      expect(hint).not.toMatch(/^$|[\n]|\.$/);
    }
  });
});

describe('the lint rule registry', () => {
  test('the lint rule registry includes every rule file, and each rule has a unique ID', () => {
    const files = readdirSync(join(import.meta.dirname, '../../../../src/analysis/lint/rules'));
    const ids = LINT_RULES.map(({ id }) => id);
    expect(files.map((name) => name.replace(/-.*/, '')).sort()).toEqual(
      ids.map((id) => id.toLowerCase()).sort(),
    );
    expect(new Set(ids).size).toBe(ids.length);
    expect(ids).toEqual([...ids].sort());
  });

  test('every lint profile has at least one rule, and every rule belongs to at least one profile', () => {
    const used = new Set(LINT_RULES.flatMap(({ profiles }) => profiles));
    expect([...used].sort()).toEqual(Object.keys(PROFILES).sort());
    expect(LINT_RULES.filter(({ profiles }) => profiles.length === 0)).toEqual([]);
  });

  const problem = (code: ProblemCode, path: string): Problem => ({
    code,
    path,
    message: '',
    severity: 'error',
  });
  const cases: [string, Problem][] = [
    ...Object.keys(PROBLEMS)
      // AP009 and AP010 check for capital letters themselves.
      .filter((code) => !['InvalidValue', 'CapitalLetter'].includes(code))
      .map((code): [string, Problem] => [code, problem(code as ProblemCode, 'x')]),
    ['a level', problem('InvalidValue', 'rules[0].level')],
    ['a stage', problem('InvalidValue', 'rules[0].omitStages[1]')],
    ['a stage of the policy', problem('InvalidValue', 'omitStages[0]')],
    ['a URL', problem('InvalidValue', 'rules[0].nonResourceURLs[1]')],
    ['URLs combined with resources', problem('InvalidValue', 'rules[0].nonResourceURLs')],
    ['a group', problem('InvalidValue', 'rules[0].resources[0].group')],
    [
      'any group',
      {
        ...problem('InvalidValue', 'rules[0].resources[0].group'),
        reason: 'WildcardGroup',
      },
    ],
    ['names', problem('InvalidValue', 'rules[0].resources[0].resourceNames')],
  ];
  test.each(cases)('the validation problem %s maps to exactly one lint rule in every profile', (_, one) => {
    for (const profile of Object.keys(PROFILES) as Profile[]) {
      const { findings } = lintPolicy({ problems: [one] }, { profiles: [profile] });
      expect(findings).toHaveLength(1);
    }
  });
});
