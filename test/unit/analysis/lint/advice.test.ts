import fc from 'fast-check';
import type { Finding } from '../../../../src/analysis/lint/lint.ts';
import { LINT_RULES } from '../../../../src/analysis/lint/registry.ts';
import { type LintRule, SEVERITIES } from '../../../../src/analysis/lint/rule.ts';
import { readPolicyFile } from '../../../../src/policy/content.ts';
import { evaluate } from '../../../../src/policy/evaluate.ts';
import { faultsOfAdvice, generatedSample, writtenSamples } from '../../../support/advice.ts';
import { exampleFile } from './example.ts';
import { lintText } from './lint-text.ts';

/** Advice must never make a policy worse. `test:long -- --only advice` tries every profile, and many more generated policies. */
const samples = writtenSamples();

test.each(samples.map((sample) => [sample.name, sample] as const))('all advice for %s works', (_, sample) => {
  expect(faultsOfAdvice(sample).faults).toEqual([]);
});

test('all advice for generated policies works', () => {
  let followed = 0;
  fc.assert(
    fc.property(generatedSample, (sample) => {
      const result = faultsOfAdvice(sample);
      followed += result.followed;
      expect(result.faults).toEqual([]);
    }),
    { numRuns: 30 },
  );
  expect(followed).toBeGreaterThan(30);
});

describe('the good example of a rule is better than the bad one', () => {
  const named = LINT_RULES.map((rule) => [rule.id, rule] as const);
  test.each(named)('%s', (_, rule) => expectBetter(rule));
});

function expectBetter({ id, profiles, docs: { bad, good, version } }: LintRule): void {
  const options = { profiles: profiles.slice(0, 1), ...(version && { version }) };
  const before = lintText(exampleFile(bad), options).findings;
  const after = lintText(exampleFile(good), options).findings;
  const own = before.filter((finding) => finding.id === id);
  // Lint reports few findings for a policy that validation refuses, so only findings of this rule are compared.
  const isRefused = readPolicyFile(exampleFile(bad)).accepted === undefined;
  const comparable = isRefused ? after.filter((finding) => finding.id === id) : after;
  expect(own.flatMap((finding) => worse(before, comparable, finding))).toEqual([]);
  const decisions = own.flatMap(({ witness }) =>
    witness
      ? [
          [bad, good].map((text) => {
            const policy = readPolicyFile(exampleFile(text)).accepted?.policy ?? {};
            const { level, omitStages } = evaluate(policy, witness.request);
            return [level, ...omitStages].join(' without ');
          }),
        ]
      : [],
  );
  expect(decisions.filter(([then, now]) => then === now)).toEqual([]);
}

/** Returns the ids of findings that remain, or that are new and at least as severe. */
function worse(before: readonly Finding[], after: readonly Finding[], fixed: Finding): string[] {
  const count = (findings: readonly Finding[], { id, severity }: Finding) =>
    findings.filter((one) => one.id === id && one.severity === severity).length;
  const isAsSevere = ({ severity }: Finding) =>
    SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(fixed.severity);
  const added = after.filter((one) => isAsSevere(one) && count(after, one) > count(before, one));
  const isLeft = count(after, fixed) >= count(before, fixed);
  return [...new Set([...(isLeft ? [fixed.id] : []), ...added.map(({ id }) => id)])];
}
