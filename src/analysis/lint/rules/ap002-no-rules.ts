import { fromProblems } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP002',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'the policy has no rules',
    why: 'kube-apiserver fails to start with an empty policy, even though the upstream validator accepts it.',
    fix: 'Add a rule. To record nothing, write `- level: None`.',
    bad: `rules: []`,
    good: `rules:
- level: Metadata`,
  },
  check: fromProblems(({ code }) => code === 'NoRules'),
};
