import { fromProblems, isInvalid } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP007',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'resourceNames without resources',
    why: 'kube-apiserver fails to start if a rule has resourceNames but no resources.',
    fix: 'List the resources that these names belong to.',
    bad: `rules:
- level: None
  resources: [{resourceNames: [controller-leader]}]
- level: Metadata`,
    good: `rules:
- level: None
  resources: [{resources: [configmaps], resourceNames: [controller-leader]}]
- level: Metadata`,
  },
  check: fromProblems((problem) => isInvalid(problem, 'resourceNames')),
};
